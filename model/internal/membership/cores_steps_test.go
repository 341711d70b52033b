package membership

import (
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/members"
	"github.com/viewstamp/viewstamp/model/explore"
)

// stepChecker compares each step of a core with the model.
//
// It maps the writes that a core has issued to the variables of its node, and keeps the variables
// of the views itself. If a step changes a node's status, view or log view, or extends a primary's
// log, an action of the model must do the same from the mapped state. Each commit must be one of
// the model. The model's invariants must hold after each change.
//
// This is weaker than a refinement in three ways:
//   - A core acts on old messages, where the model reads another node's present state. The action
//     may therefore see the other nodes as they once were in the view that it leads to.
//   - A core learns headers before their bodies. Such a step needs only to keep the log a growing
//     prefix of its view's log.
//   - A crash is no step of a core. The node's variables become those of its durable disk.
type stepChecker struct {
	cluster
	group      *group
	invariants []explore.Property[State]
	// past has each state of each node. since has the last of them at each boot of another node.
	past  [nodesMax][]node
	since [nodesMax][nodesMax]int
	// abstained has the nodes that have sent a blank vote for each view.
	abstained [viewsMax]nodeSet
	// stopped is set once the run has left what the model can express.
	stopped bool
}

func newStepChecker(g *group) *stepChecker {
	const unbounded = 255
	r := &rules{Config: Config{
		N: len(g.hosts), MaxEpoch: len(g.voters) - 1, Plan: g.plan, Span: viewsMax / len(g.voters),
		MaxRequest: opsMax, MaxTimeout: unbounded,
	}}
	s := &stepChecker{cluster: cluster{r, r.initial()[0]}, group: g, invariants: r.invariants()}
	for i, n := range s.node {
		s.past[i] = []node{n}
	}
	return s
}

func (s *stepChecker) stop(reason string) {
	if !s.stopped {
		s.stopped = true
		s.group.counts["run compared until "+reason]++
	}
}

func (s *stepChecker) failf(format string, args ...any) {
	args = append(args, strings.Join(s.format(s.State), "\n"), s.group)
	s.group.failf(format+"\n%s\n%s", args...)
}

func (s *stepChecker) viewOf(v wire.View) uint8 {
	if members.Used(v) >= uint64(s.Span) {
		s.stop("an epoch has too many views")
		return 0
	}
	return s.first(uint8(members.EpochOf(v))) + uint8(members.Used(v))
}

func (s *stepChecker) headerOf(h *wire.PrepareHeader) header {
	mapped := header{view: s.viewOf(h.View)}
	if named, is := members.Change(h); is {
		mapped.to = s.viewOf(named)
	}
	return mapped
}

// nodeOf maps a disk to the variables of a node.
func (s *stepChecker) nodeOf(r uint8, d *disk) node {
	if d.wiped {
		return node{status: wiped}
	}
	n := node{view: s.viewOf(d.view), logView: s.viewOf(d.logView), trusted: !d.untrusted}
	headers := s.group.headers(d.head)
	if op := d.snapshot.Op; op > d.head.Op || op > 0 && headers[op-1].ID() != d.snapshot {
		headers = s.group.headers(d.snapshot)
	}
	if len(headers) > opsMax {
		s.stop("a log is too long")
		return n
	}
	for i := range headers {
		id := headers[i].ID()
		n.log = n.log.with(s.headerOf(&headers[i]))
		has := id.Op <= d.snapshot.Op || d.bodies[id]
		if has && int(n.held) == i {
			n.held++
		}
		if (has || id.Op <= d.base.Op || slices.Contains(d.doubtful, id)) && int(n.claimed) == i {
			n.claimed++
		}
	}
	n.checkpoint = uint8(d.snapshot.Op)
	switch {
	case d.recovering, members.Opens(d.view) && s.votersOf(n.view).has(r):
		// The second is a voter that crashed between the opening log and the view that it names.
		n.status = recovering
	case n.logView < n.view:
		n.status = viewChange
	default:
		n.status = normal
	}
	return n
}

func (s *stepChecker) booted(h *host) {
	for i := range s.past {
		s.since[h.id][i] = len(s.past[i]) - 1
	}
}

func (s *stepChecker) crashed(h *host) {
	if s.stopped {
		return
	}
	s.replaced, s.damaged = s.group.replaced, s.group.replaced
	s.set(uint8(h.id), s.nodeOf(uint8(h.id), &h.durable))
}

func (s *stepChecker) sent(h *host, m wire.Message) {
	if _, is := m.(*wire.DoViewChange); is && h.core.Wiped() {
		s.group.counts["abstention"]++
		s.abstained[s.viewOf(m.InView())] |= 1 << h.id
	}
}

// set gives a node new variables, and checks the invariants.
func (s *stepChecker) set(r uint8, n node) {
	s.node[r], s.past[r] = n, append(s.past[r], n)
	if n.status == normal {
		s.acknowledge(r)
	}
	s.checkInvariants()
}

func (s *stepChecker) checkInvariants() {
	for _, invariant := range s.invariants {
		if err := invariant.Check(s.State); err != nil {
			s.failf("%s does not hold: %v", invariant.Name, err)
		}
	}
}

// allows returns the state after an action from a given state, if one of its steps has a property.
func (s *stepChecker) allows(from State, a Action, matches func(*cluster) bool) (to *cluster) {
	(&cluster{s.rules, from}).try(a, func(effect func(t *cluster)) {
		next := &cluster{s.rules, from}
		effect(next)
		if to == nil && matches(next) {
			to = next
			s.group.counts[a.Name()]++
		}
	})
	return to
}

// checkCommits takes the model's Commit for each op that a primary has committed. No core may know
// of a commit beyond those.
func (s *stepChecker) checkCommits(h *host) {
	if s.stopped {
		return
	}
	now, r := h.core.Standing(), uint8(h.id)
	leads := now.Leads && now.View == h.issued.view
	// A primary-elect that needs a checkpoint stores the merged log before it fetches the bodies.
	if leads && wire.Op(s.node[r].held) < now.Head {
		s.failf("node %d leads without all bodies, which the model cannot", r)
	}
	for leads && wire.Op(s.view[s.node[r].view].commit) < now.CommitMax {
		next := s.allows(s.State, Action{Kind: Commit, Node: r}, func(*cluster) bool { return true })
		if next == nil {
			break // An earlier view may have committed the op.
		}
		s.State = next.State
		s.checkInvariants()
	}
	if now.CommitMax > s.committed() {
		s.failf("node %d has committed op %d, which the model cannot", r, now.CommitMax)
	}
}

func (s *stepChecker) committed() (op wire.Op) {
	for _, v := range s.view {
		op = max(op, wire.Op(v.commit))
	}
	return op
}

func (s *stepChecker) checkExecution(h *host, id wire.PrepareID) {
	_, isChange := members.Change(&s.group.prepares[id].Header)
	if !s.stopped && isChange && s.committed() == id.Op {
		s.failf("node %d executes a change before the op after it has committed", h.id)
	}
}

func (s *stepChecker) checkRetirement() {
	retire := Action{Kind: Retire, Second: s.epochs() - 1}
	if !s.stopped && s.allows(s.State, retire, func(*cluster) bool { return true }) == nil {
		s.failf("a core is settled in the last epoch, but the model cannot retire the others")
	}
}

func isPrefix(a, b log) bool { return same(a, b, a.head) }

func sameRole(a, b node) bool {
	return a.status == b.status && a.view == b.view && a.logView == b.logView &&
		a.trusted == b.trusted
}

func (s *stepChecker) checkStep(h *host) {
	if s.stopped {
		return
	}
	r, d := uint8(h.id), &h.issued
	before := s.node[r]
	if members.Opens(d.logView) && before.logView != s.viewOf(d.logView) {
		// A voter's next write is the view that the change names. The model takes both at once.
		named, _ := members.Change(&s.group.prepares[d.head].Header)
		if s.votersOf(s.viewOf(named)).has(r) {
			d.storeView(named)
		}
	}
	after := s.nodeOf(r, d)
	switch {
	case s.stopped, after == before:
		return
	case !sameRole(before, after):
		s.checkRole(r, after)
	case before.log == after.log:
	case s.leads(r):
		s.checkPrepares(r, after.log)
	case !isPrefix(before.log, after.log):
		s.failf("node %d changes its log to %v within a view", r, after.log)
	}
	if after.status != wiped && !isPrefix(after.log, s.view[after.logView].log) {
		s.failf("node %d has the log %v, which is not that of its log view", r, after.log)
	}
	s.set(r, after)
}

func (s *stepChecker) checkPrepares(p uint8, l log) {
	for op := s.node[p].log.head + 1; op <= l.head; op++ {
		var next *cluster
		for _, kind := range []ActionKind{Request, NoOp, Change} {
			if next == nil {
				next = s.allows(s.State, Action{kind, p, l.at(op).to}, func(t *cluster) bool {
					return t.node[p].log == l.prefix(op)
				})
			}
		}
		if next == nil {
			s.failf("no action lets node %d prepare op %d of %v", p, op, l)
		}
		s.State, s.count = next.State, counts{}
	}
}

// checkRole finds the action that gives a node its new role, and takes over what that action does
// to the views.
func (s *stepChecker) checkRole(r uint8, after node) {
	matches := func(t *cluster) bool {
		n := t.node[r]
		if t.leads(r) {
			return sameRole(n, after) && n.log == after.log
		}
		return sameRole(n, after) && isPrefix(n.log, after.log) && n.claimed <= after.claimed
	}
	for _, a := range s.candidates(r, after) {
		next := s.allows(s.State, a, matches)
		if next == nil {
			next = s.allows(s.witness(a, after), a, matches)
		}
		if next != nil {
			s.view = next.view
			return
		}
	}
	s.failf("no action takes node %d to %s, view %d, log view %d, log %v, held %d, claimed %d", r,
		statusNames.Of(after.status), after.view, after.logView, after.log, after.held, after.claimed)
}

func (s *stepChecker) candidates(r uint8, after node) []Action {
	v, p := after.view, s.primary(after.view)
	var all []Action
	for known := range s.views() {
		all = append(all, Action{Enter, r, known})
	}
	for voters := range uint8(1) << s.N {
		all = append(all, Action{StartView, r, voters})
	}
	return append(all, Action{Tell, r, s.epoch(v)}, Action{JoinLate, r, s.epoch(v)},
		Action{Timeout, r, 0}, Action{Join, r, v}, Action{Adopt, r, v}, Action{Recover, r, p},
		Action{Rejoin, r, p})
}

// witness returns the state with the other nodes as they were when they sent their messages.
func (s *stepChecker) witness(a Action, after node) State {
	state, v := s.State, after.view
	for other := range s.nodes() {
		if other == a.Node {
			continue
		}
		n, past := &state.node[other], s.past[other]
		sender := func(old node) bool { return old.view == v && old.status == viewChange }
		if a.Kind == Recover || a.Kind == Rejoin { // Only answers to this boot count.
			past = past[s.since[a.Node][other]:]
			sender = func(old node) bool {
				answers := old.status == normal && isPrefix(old.log, after.log)
				return old.view == v && old.status != wiped && (answers || other != s.primary(v))
			}
		}
		switch i := slices.IndexFunc(past, sender); {
		case a.Kind == StartView && s.abstained[v].has(other):
			*n = node{status: wiped}
		case a.Kind == StartView: // checkCommits looks at the bodies.
			*n = node{status: normal, log: after.log, held: after.log.head}
		case i >= 0:
			*n = past[i]
			n.log = after.log
		}
	}
	return state
}
