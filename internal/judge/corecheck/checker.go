package corecheck

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/traces"
)

// This file takes the events of a trace one by one. Suppose that replica 1 records that it has
// acknowledged op 7. The checker then does the following:
//
//  1. It finds the specification's state of the event's group, and the prepare that the checksum
//     names.
//  2. It translates the event into the step Acknowledge of that replica and prepare (steps.go).
//  3. It has model/core take that step. If the replica has not stored op 7, the guard is false, and
//     the event is rejected.
//  4. It compares the replica's state in the specification with the one in the event (compare.go).
//  5. It checks the invariants.
//
// Only steps of model/core change the state of a replica, and each starts from the result of the
// one before. The accepted events are therefore a behaviour of Core, whatever the code has
// recorded. A wrong translation can only choose a step that is refused, or one whose result differs
// from the event.
//
// The constants are the exception, because a trace has no list of them. The checker takes the
// voters of an epoch from the first event that names them, and holds all later events to those. It
// also allows every feature level, unless its caller knows better (setting.go).

// Checker takes the events of one trace in their order. It is not safe for concurrent use.
type Checker struct {
	// Margin is how many ops the checker remembers around each replica's checkpoint and log.
	Margin core.Op
	// Cases, if it is not nil, counts the disjuncts that the steps take; see [core.Cases].
	Cases map[string]int
	// OnStep, if it is not nil, gets each step that the model takes, and the state after it.
	OnStep func(group string, s *core.State, step *core.Step)
	// struck is set once the trace has had a fault.
	struck bool
	// exact is set if that first fault had choices, so that each fault names what it can destroy.
	exact bool
	// hasCopies is set once the trace has had an old copy.
	hasCopies bool
	// inventsReports is set for a trace that does not record the reports to an old copy (reports.go).
	inventsReports bool
	// questions has each question of an old copy. Its value is false once the asker's disk has been
	// replaced again.
	questions map[question]bool
	// founders are the voters of epoch 0, or none if the header does not know them.
	founders core.Replicas
	// groups has each group that has had an event, by its ID.
	groups map[string]*group
	// nodes has what the groups of each node have in common.
	nodes [core.ReplicasMax]node
	// step is that of the present event. Reusing it saves an allocation for each event.
	step core.Step
}

// node is one process and its disk, which all its replicas share.
type node struct {
	// incarnation identifies the present boot of the process.
	incarnation string
	// faults have struck since that boot began. A group that boots later in it may not find them.
	faults core.Faults
}

// group is the specification's state for one group, with the names that the trace uses in it.
type group struct {
	*core.State
	// entries has each prepare by its checksum.
	entries map[string]*core.Entry
	// boots has the present boot of each replica.
	boots [core.ReplicasMax]boot
	// unknown is a checksum in the present event that no ClientRequest has introduced.
	unknown string
	// checker has this group, and says who observes its steps.
	checker *Checker
	// late has the faults that have struck only this group since each node's process began.
	late [core.ReplicasMax]lateFaults
	// id names the group in the trace.
	id string
	// created is set once a replica has booted in the first view of a new group.
	created bool
	// kept counts the prepares and views that the last call of forget has left.
	kept int
	// hasForgotten is set once a prepare was dropped from entries.
	hasForgotten bool
}

// boot has the names by which messages refer to one boot of a replica.
type boot struct {
	// incarnation identifies the boot.
	incarnation string
	// earlier are the incarnations of the replica's last earlier boots, at most bootsKept.
	earlier []string
	// wiped is set if the boot began as that of a wiped replica.
	wiped bool
	// isDurable is set once the host has reported the write of the pending change.
	isDurable bool
	// round is the last round of confirmations that the replica has begun for reads.
	round uint64
	// sealRound is the last round of questions that the replica has begun for a seal. If it is 0,
	// the boot may vote without a seal.
	sealRound uint64
	// waiting has the round that each read waits for, in the view that the replica led last.
	waiting []uint64
}

// New returns a checker for a trace whose epoch 0 has so many voters, at most seven.
func New(replicas int) *Checker {
	return &Checker{
		Margin: defaultMargin, founders: 1<<replicas - 1, groups: map[string]*group{},
		questions: map[question]bool{},
	}
}

// ForTrace is [New] for a trace that may have an earlier version of the format.
func ForTrace(header traces.Header) *Checker {
	c := New(header.Replicas)
	c.inventsReports = header.Version < traces.VersionReports
	return c
}

// Groups returns how many groups have had an event.
func (c *Checker) Groups() int { return len(c.groups) }

// State returns the specification's state of the replica of an event, as a trace shows it.
func (c *Checker) State(e *traces.Event) traces.ReplicaState {
	if g := c.groups[e.Group]; g != nil && e.Replica >= 0 && e.Replica < core.ReplicasMax {
		return Project(g.State, e.Replica)
	}
	return traces.ReplicaState{}
}

// Add returns why the specification does not allow the next event, or "". After a rejection the
// checker must get no further event.
func (c *Checker) Add(e *traces.Event) string {
	wrong, _ := c.Try(e)
	return wrong
}

// Try is [Checker.Add] for an event that may have come too early. If the specification does not
// enable the event, taken is false. The checker can then get other events, and this one again.
func (c *Checker) Try(e *traces.Event) (wrong string, taken bool) {
	switch {
	case !namesOnlyNodes(e):
		return fmt.Sprintf("the event names a replica outside 0 to %d", core.ReplicasMax-1), false
	case e.Action == traces.EventFault:
		return c.inject(e), true
	case e.Action == traces.EventAskForViews && !c.inventsReports:
		wrong = c.ask(e)
		return wrong, wrong == ""
	case e.Action == traces.EventReportView && !c.inventsReports:
		wrong = c.report(e)
		return wrong, wrong == ""
	case e.Choices == nil:
		return "the event has no choices, which each event from version 3 on must record", false
	}
	g := c.group(e)
	if wrong := g.learnConstants(e); wrong != "" {
		return wrong, false
	}
	if wrong := g.take(e, &c.step); wrong != "" {
		return wrong, false
	}
	if isBoot(e) {
		c.booted(g, e)
	}
	wrong = g.check(e, &c.step)
	if g.Copies {
		g.inventReports()
	}
	g.forget(c.Margin)
	return wrong, true
}

// isBoot reports whether an event is the first of a replica since its process started.
func isBoot(e *traces.Event) bool {
	return e.Action == "Create" || e.Action == traces.ActionRestart
}

// namesOnlyNodes reports whether each replica number of an event can index the checker's arrays.
func namesOnlyNodes(e *traces.Event) bool {
	for _, replica := range [...]*int{&e.Replica, e.Args.From, e.Args.To} {
		if replica != nil && (*replica < 0 || *replica >= core.ReplicasMax) {
			return false
		}
	}
	return true
}

// group returns the group of an event. A group's first event is a boot, which has its constants.
func (c *Checker) group(e *traces.Event) *group {
	g := c.groups[e.Group]
	if g == nil {
		config := &core.Config{
			Replicated: e.Choices.Replicated, Born: e.Choices.Born, Exact: c.exact,
			Seals: true, Upgrades: true, HiddenDamage: true, FormerCheckpoints: true,
			Copies: c.hasCopies, FewerReports: c.inventsReports,
			FirstSpan: uint32(members.EpochNumber(1).First()), Span: members.Span,
			Voters: map[core.View]core.Replicas{0: c.founders},
		}
		g = &group{
			State: core.New(config), entries: map[string]*core.Entry{}, id: e.Group, checker: c,
		}
		c.groups[e.Group] = g
	}
	return g
}

// booted records a boot, and keeps the faults that it cannot have seen. A process reads its WAL
// once, as it starts, and may boot a group from that reading much later.
func (c *Checker) booted(g *group, e *traces.Event) {
	n, last := &c.nodes[e.Replica], &g.boots[e.Replica]
	recent := last.earlier[max(len(last.earlier)+1-bootsKept, 0):]
	*last = boot{
		incarnation: e.After.Incarnation, wiped: e.Choices.Wiped,
		earlier: append(slices.Clip(recent), last.incarnation),
	}
	g.created = g.created || e.Action == "Create"
	if n.incarnation != e.After.Incarnation {
		*n = node{incarnation: e.After.Incarnation}
	}
	g.damageAll(e.Replica, n.faults)
	if late := &g.late[e.Replica]; late.incarnation == n.incarnation {
		g.damage(e.Replica, late.faults, late.named)
	}
}

// learnConstants binds the voters of an epoch when an event first names them. All later events must
// agree with those, and with the group's policy and first view.
func (g *group) learnConstants(e *traces.Event) string {
	// A node forgets retired epochs, and reports 0 for a group that began in one.
	if isBoot(e) && g.Born == 0 && !g.created {
		g.Born = e.Choices.Born
	}
	otherBirth := e.Choices.Born != g.Born && e.Choices.Born != 0
	if isBoot(e) && (e.Choices.Replicated != g.Replicated || otherBirth) {
		return "the replica boots with another policy or first view than the group has"
	}
	if e.Epoch != nil {
		if wrong := g.learnVoters(e.After.View, e.Epoch.Voters); wrong != "" {
			return wrong
		}
	}
	return g.learnVoters(e.Args.View, e.Choices.Voters)
}

// learnVoters records the voters of a view's epoch, or returns how they differ from those on
// record. An empty list says nothing.
func (g *group) learnVoters(view core.View, list []int) string {
	switch known, voters := g.VotersOf(view), replicasOf(list); {
	case voters == 0, voters == known:
	case known == 0:
		g.Voters[g.First(view)] = voters
	default:
		return fmt.Sprintf("view %d has the voters %v, and earlier had %v", view, list, known.Members())
	}
	return ""
}

// replicasOf returns the set of the valid replica numbers in a list.
func replicasOf(list []int) (set core.Replicas) {
	for _, replica := range list {
		if replica >= 0 && replica < core.ReplicasMax {
			set |= core.Only(replica)
		}
	}
	return set
}

// take takes the step of an event if it is enabled, and otherwise changes nothing but step.
func (g *group) take(e *traces.Event, step *core.Step) (wrong string) {
	g.unknown = ""
	if wrong := g.checkIncarnation(e); wrong != "" {
		return wrong
	}
	*step, wrong = g.stepOf(e)
	switch {
	case wrong != "":
		return wrong
	case g.unknown != "":
		return g.describeUnknown()
	case step.Kind == 0:
		return ""
	case step.Kind == g.Replicas[e.Replica].Pending.Kind && !g.boots[e.Replica].isDurable:
		return "the change of view takes effect before its write has completed"
	}
	if refusal := g.apply(step); refusal != "" {
		return fmt.Sprintf("%s is not enabled: %s", step.Kind, refusal)
	}
	return ""
}

// apply takes a step of the trace, and counts its disjuncts if the caller has asked for that.
func (g *group) apply(step *core.Step) (refusal core.Refusal) {
	var taken []string
	if g.checker.Cases == nil {
		refusal = g.Apply(step)
	} else {
		taken, refusal = g.ApplyAndClassify(step)
	}
	for _, name := range taken {
		g.checker.Cases[name]++
	}
	if refusal == "" && g.checker.OnStep != nil {
		g.checker.OnStep(g.id, g.State, new(*step))
	}
	return refusal
}

// check compares the state after a step with its event, and checks the invariants.
func (g *group) check(e *traces.Event, step *core.Step) string {
	b := &g.boots[e.Replica]
	b.isDurable = (b.isDurable || e.Action == "StoreView") && g.Replicas[e.Replica].Pending.Kind != 0
	if step.Kind == core.BeginSeal {
		b.sealRound = e.Choices.Round
	}
	if step.Kind == 0 {
		return cmp.Or(g.compareState(e), g.checkAdmission(e), g.beginRound(e))
	}
	if wrong := cmp.Or(g.compareOutcome(e, step), g.compareState(e)); wrong != "" {
		return fmt.Sprintf("%s is enabled, but %s", step.Kind, wrong)
	}
	if broken := g.ViolationsAfter(step); broken != nil {
		return fmt.Sprintf("%s violates %s: %s", step.Kind, broken[0].Invariant, broken[0].Reason)
	}
	return ""
}

// beginRound counts a round of confirmations, if the event begins one. Spec ConfirmReads has no
// rounds, so their numbers only tell which reads had arrived when a confirmation was asked for.
func (g *group) beginRound(e *traces.Event) string {
	if b := &g.boots[e.Replica]; e.Action == "BeginRound" {
		b.round++
		if e.Choices.Round != b.round {
			return fmt.Sprintf("differs: round want %d, got %d", b.round, e.Choices.Round)
		}
	}
	return ""
}

// checkIncarnation requires a new incarnation at each boot, and at no other event (R4).
//
// A replica tells the answers to its own probes from those to an earlier boot by the incarnation.
// If two boots shared one, a late answer could make the second adopt an old view.
func (g *group) checkIncarnation(e *traces.Event) string {
	last, now := g.boots[e.Replica].incarnation, e.After.Incarnation
	switch {
	case now == "":
		return "the event has no incarnation"
	case isBoot(e) && (now == last || slices.Contains(g.boots[e.Replica].earlier, now)):
		return "a boot has the incarnation of an earlier boot"
	case !isBoot(e) && now != last:
		return "the incarnation changes without a boot"
	}
	return ""
}

// entry returns the prepare of a checksum. The empty checksum stands for the empty log.
//
// For an unknown checksum it returns nil too, and notes it in g.unknown, for which the caller
// rejects the event.
func (g *group) entry(checksum string) *core.Entry {
	e := g.entries[checksum]
	if e == nil && checksum != "" {
		g.unknown = checksum
	}
	return e
}

// set returns the prepares of some checksums. It notes an unknown one as [group.entry] does.
func (g *group) set(checksums []string) core.Set {
	entries := slices.Grow([]*core.Entry(nil), len(checksums))
	for _, checksum := range checksums {
		if e := g.entry(checksum); e != nil {
			entries = append(entries, e)
		}
	}
	return core.SetOf(entries)
}
