package membershipdrive

import (
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/models/membership"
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
	membership.Cluster
	group      *group
	invariants []explore.Property[membership.State]
	// past has each state of each node. since has the last of them at each boot of another node.
	past  [membership.NodesMax][]membership.Node
	since [membership.NodesMax][membership.NodesMax]int
	// abstained has the nodes that have sent a blank vote for each view.
	abstained [membership.ViewsMax]membership.NodeSet
	// stopped is set once the run has left what the model can express.
	stopped bool
}

func newStepChecker(g *group) *stepChecker {
	const unbounded = 255
	r := &membership.Rules{Config: membership.Config{
		N: len(
			g.hosts,
		),
		MaxEpoch:   len(g.voters) - 1,
		Plan:       g.plan,
		Span:       membership.ViewsMax / len(g.voters),
		MaxRequest: membership.OpsMax,
		MaxTimeout: unbounded,
	}}
	s := &stepChecker{
		Cluster:    membership.Cluster{Rules: r, State: r.Initial()[0]},
		group:      g,
		invariants: r.Invariants(),
	}
	for i, n := range s.Node {
		s.past[i] = []membership.Node{n}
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
	args = append(args, strings.Join(s.Format(s.State), "\n"), s.group)
	s.group.failf(format+"\n%s\n%s", args...)
}

func (s *stepChecker) viewOf(v wire.View) uint8 {
	if members.Used(v) >= uint64(s.Span) {
		s.stop("an epoch has too many views")
		return 0
	}
	return s.First(uint8(members.EpochOf(v))) + uint8(members.Used(v))
}

func (s *stepChecker) headerOf(h *wire.PrepareHeader) membership.Header {
	mapped := membership.Header{View: s.viewOf(h.View)}
	if named, is := members.Change(h); is {
		mapped.To = s.viewOf(named)
	}
	return mapped
}

// nodeOf maps a disk to the variables of a node.
func (s *stepChecker) nodeOf(r uint8, d *disk) membership.Node {
	if d.wiped {
		return membership.Node{Status: membership.Wiped}
	}
	n := membership.Node{View: s.viewOf(d.view), LogView: s.viewOf(d.logView), Trusted: !d.untrusted}
	headers := s.group.headers(d.head)
	if op := d.snapshot.Op; op > d.head.Op || op > 0 && headers[op-1].ID() != d.snapshot {
		headers = s.group.headers(d.snapshot)
	}
	if len(headers) > membership.OpsMax {
		s.stop("a log is too long")
		return n
	}
	for i := range headers {
		id := headers[i].ID()
		n.Log = n.Log.With(s.headerOf(&headers[i]))
		has := id.Op <= d.snapshot.Op || d.bodies[id]
		if has && int(n.Held) == i {
			n.Held++
		}
		if (has || id.Op <= d.base.Op || slices.Contains(d.doubtful, id)) && int(n.Claimed) == i {
			n.Claimed++
		}
	}
	n.Checkpoint = uint8(d.snapshot.Op)
	switch {
	case d.recovering, members.Opens(d.view) && s.VotersOf(n.View).Has(r):
		// The second is a voter that crashed between the opening log and the view that it names.
		n.Status = membership.Recovering
	case n.LogView < n.View:
		n.Status = membership.ViewChange
	default:
		n.Status = membership.Normal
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
	s.Replaced, s.Damaged = s.group.replaced, s.group.replaced
	s.set(uint8(h.id), s.nodeOf(uint8(h.id), &h.durable))
}

func (s *stepChecker) sent(h *host, m wire.Message) {
	if _, is := m.(*wire.DoViewChange); is && h.core.Wiped() {
		s.group.counts["abstention"]++
		s.abstained[s.viewOf(m.InView())] |= 1 << h.id
	}
}

// set gives a node new variables, and checks the invariants.
func (s *stepChecker) set(r uint8, n membership.Node) {
	s.Node[r], s.past[r] = n, append(s.past[r], n)
	if n.Status == membership.Normal {
		s.Acknowledge(r)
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
func (s *stepChecker) allows(
	from membership.State,
	a membership.Action,
	matches func(*membership.Cluster) bool,
) (to *membership.Cluster) {
	(&membership.Cluster{Rules: s.Rules, State: from}).Try(
		a,
		func(effect func(t *membership.Cluster)) {
			next := &membership.Cluster{Rules: s.Rules, State: from}
			effect(next)
			if to == nil && matches(next) {
				to = next
				s.group.counts[a.Name()]++
			}
		},
	)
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
	if leads && wire.Op(s.Node[r].Held) < now.Head {
		s.failf("node %d leads without all bodies, which the model cannot", r)
	}
	for leads && wire.Op(s.View[s.Node[r].View].Commit) < now.CommitMax {
		next := s.allows(
			s.State,
			membership.Action{Kind: membership.Commit, Node: r},
			func(*membership.Cluster) bool { return true },
		)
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
	for _, v := range s.View {
		op = max(op, wire.Op(v.Commit))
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
	retire := membership.Action{Kind: membership.Retire, Second: s.Epochs() - 1}
	if !s.stopped && s.allows(s.State, retire, func(*membership.Cluster) bool { return true }) == nil {
		s.failf("a core is settled in the last epoch, but the model cannot retire the others")
	}
}

func isPrefix(a, b membership.Log) bool { return membership.Same(a, b, a.Head) }

func sameRole(a, b membership.Node) bool {
	return a.Status == b.Status && a.View == b.View && a.LogView == b.LogView &&
		a.Trusted == b.Trusted
}

func (s *stepChecker) checkStep(h *host) {
	if s.stopped {
		return
	}
	r, d := uint8(h.id), &h.issued
	before := s.Node[r]
	if members.Opens(d.logView) && before.LogView != s.viewOf(d.logView) {
		// A voter's next write is the view that the change names. The model takes both at once.
		named, _ := members.Change(&s.group.prepares[d.head].Header)
		if s.VotersOf(s.viewOf(named)).Has(r) {
			d.storeView(named)
		}
	}
	after := s.nodeOf(r, d)
	switch {
	case s.stopped, after == before:
		return
	case !sameRole(before, after):
		s.checkRole(r, after)
	case before.Log == after.Log:
	case s.Leads(r):
		s.checkPrepares(r, after.Log)
	case !isPrefix(before.Log, after.Log):
		s.failf("node %d changes its log to %v within a view", r, after.Log)
	}
	if after.Status != membership.Wiped && !isPrefix(after.Log, s.View[after.LogView].Log) {
		s.failf("node %d has the log %v, which is not that of its log view", r, after.Log)
	}
	s.set(r, after)
}

func (s *stepChecker) checkPrepares(p uint8, l membership.Log) {
	for op := s.Node[p].Log.Head + 1; op <= l.Head; op++ {
		var next *membership.Cluster
		for _, kind := range []membership.ActionKind{
			membership.Request, membership.NoOp, membership.Change,
		} {
			if next == nil {
				next = s.allows(s.State, action(kind, p, l.At(op).To), func(t *membership.Cluster) bool {
					return t.Node[p].Log == l.Prefix(op)
				})
			}
		}
		if next == nil {
			s.failf("no action lets node %d prepare op %d of %v", p, op, l)
		}
		s.State, s.Count = next.State, membership.Counts{}
	}
}

// checkRole finds the action that gives a node its new role, and takes over what that action does
// to the views.
func (s *stepChecker) checkRole(r uint8, after membership.Node) {
	matches := func(t *membership.Cluster) bool {
		n := t.Node[r]
		if t.Leads(r) {
			return sameRole(n, after) && n.Log == after.Log
		}
		return sameRole(n, after) && isPrefix(n.Log, after.Log) && n.Claimed <= after.Claimed
	}
	for _, a := range s.candidates(r, after) {
		next := s.allows(s.State, a, matches)
		if next == nil {
			next = s.allows(s.witness(a, after), a, matches)
		}
		if next != nil {
			s.View = next.View
			return
		}
	}
	s.failf(
		"no action takes node %d to %s, view %d, log view %d, log %v, held %d, claimed %d",
		r,
		membership.StatusNames.Of(
			after.Status,
		),
		after.View,
		after.LogView,
		after.Log,
		after.Held,
		after.Claimed,
	)
}

func (s *stepChecker) candidates(r uint8, after membership.Node) []membership.Action {
	v, p := after.View, s.Primary(after.View)
	var all []membership.Action
	for known := range s.Views() {
		all = append(all, action(membership.Enter, r, known))
	}
	for voters := range uint8(1) << s.N {
		all = append(all, action(membership.StartView, r, voters))
	}
	return append(
		all,
		action(membership.Tell, r, s.Epoch(v)),
		action(membership.JoinLate, r, s.Epoch(v)),
		action(
			membership.Timeout,
			r,
			0,
		),
		action(membership.Join, r, v),
		action(membership.Adopt, r, v),
		action(membership.Recover, r, p),
		action(membership.Rejoin, r, p),
	)
}

// witness returns the state with the other nodes as they were when they sent their messages.
func (s *stepChecker) witness(a membership.Action, after membership.Node) membership.State {
	state, v := s.State, after.View
	for other := range s.Nodes() {
		if other == a.Node {
			continue
		}
		n, past := &state.Node[other], s.past[other]
		sender := func(old membership.Node) bool {
			return old.View == v && old.Status == membership.ViewChange
		}
		if a.Kind == membership.Recover ||
			a.Kind == membership.Rejoin { // Only answers to this boot count.
			past = past[s.since[a.Node][other]:]
			sender = func(old membership.Node) bool {
				answers := old.Status == membership.Normal && isPrefix(old.Log, after.Log)
				return old.View == v && old.Status != membership.Wiped && (answers || other != s.Primary(v))
			}
		}
		switch i := slices.IndexFunc(past, sender); {
		case a.Kind == membership.StartView && s.abstained[v].Has(other):
			*n = membership.Node{Status: membership.Wiped}
		case a.Kind == membership.StartView: // checkCommits looks at the bodies.
			*n = membership.Node{Status: membership.Normal, Log: after.Log, Held: after.Log.Head}
		case i >= 0:
			*n = past[i]
			n.Log = after.Log
		}
	}
	return state
}

func action(kind membership.ActionKind, node, second uint8) membership.Action {
	return membership.Action{Kind: kind, Node: node, Second: second}
}
