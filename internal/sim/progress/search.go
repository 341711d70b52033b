package progress

import (
	"context"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/sim"
)

// Result is what a search has found.
type Result struct {
	// States counts the states that were judged, and ReplicaStates those of single replicas.
	States, ReplicaStates int
	// Rescued counts the distinct quorums that have gone on, and Excused those that need not.
	Rescued, Excused int
	// Untaken names the steps of the scope that no path has taken.
	Untaken []string
	// Failure is nil if no state is dead.
	Failure *Failure
}

// Failure is a dead state, or the panic of a core.
type Failure struct {
	// Steps are a shortest way to the state. If a core panics in a step, that is the last one.
	Steps []string
	// Reason says in one line what has gone wrong.
	Reason string
	// Stuck has the state of each member of a quorum that does not go on. It is empty after a panic.
	Stuck string
}

// nodesMax bounds the replicas of a scope.
const nodesMax = 5

// localID numbers the states of single replicas. The first is 1.
type localID uint32

// local is the state of a single replica.
type local struct {
	member   *sim.Member
	standing vsr.Standing
}

// state is a state of the search.
type state struct {
	// at has the state of each replica.
	at [nodesMax]localID
	// used counts the bounded steps of each kind on the way here.
	used [kinds]uint8
	// victims are the replicas whose disks those steps have damaged.
	victims members.Nodes
}

// visit is a state, with the step from the visit at which the search first reached it.
type visit struct {
	state
	parent int
	step   step
}

// move is a step with the states of its replicas, which determine its result.
type move struct {
	step
	from [2]localID
}

// trial determines the result of a rescue.
type trial struct {
	// at has the state of each member of the quorum, and 0 for the other replicas.
	at [nodesMax]localID
	// victims are those members that have been damaged.
	victims members.Nodes
	// stage is how far the change of voters has come.
	stage stage
}

// stage is a stage of a change of voters.
type stage uint8

const (
	// changing needs a quorum of each epoch. A scope without a change is always in this stage.
	changing stage = iota
	// settled follows once a replica knows of a commit of the new voters, which then suffice.
	settled
	// retired is like settled, but the member list no longer has the old voters.
	retired
)

// search is the state of [Search].
type search struct {
	Result
	scope Scope
	// base has the cluster's settings. Its replicas never act.
	base *sim.Cluster
	// locals has the state of each localID, and ids has the localID of each key.
	locals []local
	ids    map[string]localID
	// moves has the result of each move so far, and trials each trial so far.
	moves  map[move][2]localID
	trials map[trial]bool
	// visits has the states in the order of their discovery, and seen has the same states.
	visits []visit
	seen   map[state]bool
	// taking is the step that is being computed, or nil during a rescue.
	taking *step
	// taken has the kinds of step that have led to a new state.
	taken [kinds]bool
	// hasSettled is set once the new voters have committed an op in some state.
	hasSettled bool
}

// Search gives a rescue to each quorum of each state of a scope, until one fails. The cores have
// the given defects.
//
// Errors: that of the context, if it ends first.
func Search(ctx context.Context, scope Scope, defects vsr.Defects) (result Result, err error) {
	x := &search{
		scope: scope, base: scope.boot(defects), locals: make([]local, 1), ids: map[string]localID{},
		moves: map[move][2]localID{}, trials: map[trial]bool{}, seen: map[state]bool{},
	}
	defer func() {
		if reason := recover(); reason != nil {
			x.fail(fmt.Sprint("a core panics: ", reason), "")
		}
		x.ReplicaStates, x.Untaken = len(x.ids), x.untaken()
		result = x.Result
	}()
	var first state
	for r := range x.base.Replicas() {
		first.at[r] = x.intern(x.base.Member(r))
	}
	x.add(first, step{})
	for ; x.States < len(x.visits) && ctx.Err() == nil; x.States++ {
		now := x.visits[x.States].state
		x.judge(&now)
		if x.Failure != nil {
			break
		}
		x.expand(&now)
	}
	return x.Result, ctx.Err()
}

// fail records a failure at the current visit.
func (x *search) fail(reason, stuck string) {
	x.Failure = &Failure{Reason: reason, Stuck: stuck}
	if x.taking != nil {
		x.Failure.Steps = []string{x.taking.String()}
	}
	for i := x.States; i > 0; i = x.visits[i].parent {
		x.Failure.Steps = append(x.Failure.Steps, x.visits[i].step.String())
	}
	slices.Reverse(x.Failure.Steps)
}

func (x *search) untaken() (names []string) {
	for k, bound := range x.scope.bounds() {
		if bound > 0 && !x.taken[k] {
			names = append(names, kindNames[k])
		}
	}
	if x.scope.Next != 0 && !x.hasSettled {
		names = append(names, kindNames[change])
	}
	return names
}

// intern returns the number of a replica's state. Nothing may step the replica afterwards.
func (x *search) intern(m *sim.Member) localID {
	m.Core().ForgetTime()
	key, err := m.AppendKey(nil, x.scope.PowerLosses > 0)
	must(err)
	id, found := x.ids[string(key)]
	if !found {
		id = localID(len(x.locals))
		x.ids[string(key)], x.locals = id, append(x.locals, local{m, m.Core().Standing()})
	}
	return id
}

// fork returns a cluster in which copies of the replicas in some states may act.
func (x *search) fork(ids ...localID) *sim.Cluster {
	var all []*sim.Member
	for _, id := range ids {
		if id != 0 {
			all = append(all, x.locals[id].member)
		}
	}
	return x.base.With(new(*x.base.Server()), all...)
}

// add notes a successor of the current visit.
func (x *search) add(next state, s step) {
	if !x.seen[next] {
		x.seen[next], x.taken[s.kind] = true, true
		x.visits = append(x.visits, visit{next, x.States, s})
	}
}

// take takes a step from a state, unless the scope forbids it. It reports whether a replica
// changes.
func (x *search) take(from *state, s step) bool {
	next := *from
	if s.kind > change {
		next.used[s.kind]++
	}
	next.victims.AddIf(s.kind >= corrupt, s.replica)
	if int(next.used[s.kind]) > x.scope.bounds()[s.kind] || next.victims.Count() > x.scope.victims() {
		return false
	}
	m := move{step: s, from: [2]localID{from.at[s.replica]}}
	if s.kind == talk {
		m.from[1] = from.at[s.peer]
	}
	to, found := x.moves[m]
	if !found {
		to = x.compute(m)
		x.moves[m] = to
	}
	next.at[s.replica] = to[0]
	if s.kind == talk {
		next.at[s.peer] = to[1]
	}
	if next.at != from.at {
		x.add(next, s)
	}
	return next.at != from.at
}

func (x *search) compute(m move) (to [2]localID) {
	c := x.fork(m.from[:]...)
	x.taking = &m.step
	if m.kind == talk {
		m.talk(c)
		to[1] = x.intern(c.Member(int(m.peer)))
	} else {
		m.takeAlone(c)
	}
	to[0], x.taking = x.intern(c.Member(int(m.replica))), nil
	return to
}

// expand adds the successors of a state.
func (x *search) expand(from *state) {
	nodes := x.base.Server().Members.Nodes()
	for r := range nodes.All {
		for peer := range (nodes &^ members.Below(int(r)+1)).All {
			for _, lost := range losses {
				if !x.take(from, step{kind: talk, replica: r, peer: peer, lost: lost}) && lost == 0 {
					break // These two have nothing to tell each other.
				}
			}
		}
		x.expandRequests(from, r)
		for _, k := range []kind{leave, restart, losePower, wipe} {
			x.take(from, step{kind: k, replica: r})
		}
		now := x.locals[from.at[r]].standing
		if now.CommitMin > now.Checkpoint {
			x.take(from, step{kind: checkpoint, replica: r})
		}
		for op := now.Checkpoint + 1; op <= now.Head; op++ {
			x.take(from, step{kind: corrupt, replica: r, op: uint8(op)})
			x.take(from, step{kind: loseTail, replica: r, op: uint8(op)})
		}
	}
}

// expandRequests adds the successors in which a primary gets a write or the change of voters.
func (x *search) expandRequests(from *state, r wire.ReplicaID) {
	coreOf := func(replica int) *vsr.Replica { return x.locals[from.at[replica]].member.Core() }
	now := x.locals[from.at[r]].standing
	if !now.Leads || coreOf(int(r)).Ended() {
		return
	}
	x.take(from, step{kind: write, replica: r})
	if x.scope.Next != 0 && members.EpochOf(now.View) == 0 {
		for primary := range Successors(x.base.Server().Members, now, coreOf).All {
			x.take(from, step{kind: change, replica: r, peer: primary})
		}
	}
}

// judge gives a rescue to each set of replicas that suffices in a state.
func (x *search) judge(now *state) {
	stages := []stage{changing}
	if slices.ContainsFunc(now.at[:x.base.Replicas()], x.knowsOfNewCommit) {
		stages, x.hasSettled = []stage{settled, retired}, true
	}
	for _, stage := range stages {
		list := x.base.Server().Members
		if stage == retired {
			list = Retired(list)
		}
		epochs := list.Epochs
		if stage == settled {
			epochs = epochs[1:]
		}
		all := list.Nodes()
		for quorum := all; quorum > 0 && x.Failure == nil; quorum = (quorum - 1) & all {
			if Suffices(quorum, epochs) {
				plan := Plan{Manner{Detector: true}, quorum, epochs, now.victims & quorum}
				x.rescue(now, stage, list, plan)
			}
		}
	}
}

func (x *search) knowsOfNewCommit(id localID) bool {
	l := &x.locals[id]
	return members.EpochOf(l.standing.View) > 0 && l.member.Core().Settled()
}

// rescue runs a rescue with a member list, unless its members have had it in the same states.
func (x *search) rescue(now *state, stage stage, list *members.List, plan Plan) {
	t := trial{victims: plan.Victims, stage: stage}
	for r := range plan.Quorum.All {
		t.at[r] = now.at[r]
	}
	if x.trials[t] {
		return
	}
	x.trials[t] = true
	c := x.fork(t.at[:]...)
	for r := range plan.Quorum.All {
		c.Core(int(r)).ResumeTime()
	}
	if stage == retired {
		c.SetMembers(list, plan.Quorum)
	}
	s := newRescue(c, plan)
	switch passes, excuse := s.Run(); {
	case !passes && stage == retired:
		x.fail(nodesText(plan.Quorum)+" cannot go on alone once the old voters are removed", s.String())
	case !passes:
		x.fail(nodesText(plan.Quorum)+" cannot go on alone", s.String())
	case excuse != "":
		x.Excused++
	default:
		x.Rescued++
	}
}
