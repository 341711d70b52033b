package corecheck_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/traces"
)

// Correct cores never reach a rejection, so these tests alter a correct run. They require the
// message, because another check may reject the same event by chance.

type event = traces.Event

// run is a sequence of events of a group with three voters.
type run []event

// committedTwice returns a group whose three voters have stored two committed ops.
func committedTwice(t *testing.T) *group {
	t.Helper()
	g := newVoters(t)
	g.request(0, 1, 1, 2)
	g.request(0, 3, 1, 2) // Request 2 would get no acknowledgement.
	g.drop = nil
	return g
}

// everythingTwice returns a run with two ops, two reads and two view changes. Replica 0 then loses
// its disk twice, and each time it rejoins view 2, whose primary is replica 2.
func everythingTwice(t *testing.T) run {
	t.Helper()
	g := committedTwice(t)
	g.input(0, vsr.ReadRequest{ID: 1, Level: vsr.ReadLinearizable})
	g.input(0, vsr.ReadRequest{ID: 2, Level: vsr.ReadLinearizable})
	g.changeViewTwice()
	for range 2 {
		g.validate(record.Fault(0, traces.FaultDisk))
		g.boot(0, vsr.Recovered{Untrusted: true, Wiped: true})
		g.tick(100)
	}
	return g.events
}

// first returns the index of the first event of an action, or -1.
func (r run) first(action string) int {
	return slices.IndexFunc(r, func(e event) bool { return e.Action == action })
}

// last returns the index of the last event of an action, or -1.
func (r run) last(action string) int {
	for at, e := range slices.Backward(r) {
		if e.Action == action {
			return at
		}
	}
	return -1
}

// with returns a copy of the run with more events at its end.
func (r run) with(events ...event) run { return slices.Concat(r, events) }

// altered returns a copy of the run in which the event at an index is changed.
func (r run) altered(at int, change func(*event)) run {
	r = slices.Clone(r)
	if r[at].Choices != nil {
		r[at].Choices = new(*r[at].Choices)
	}
	change(&r[at])
	return r
}

// feed returns the index of the event that a checker rejects and why, or -1 and "".
func (r run) feed(c *corecheck.Checker) (at int, wrong string) {
	for at := range r {
		if wrong := c.Add(&r[at]); wrong != "" {
			return at, wrong
		}
	}
	return -1, ""
}

func (r run) requireAccepted(t *testing.T) {
	t.Helper()
	at, wrong := r.feed(corecheck.New(3))
	require.Empty(t, wrong, "event %d", at)
}

func (r run) assertRejectedAt(t *testing.T, at int, want string) {
	t.Helper()
	got, wrong := r.feed(corecheck.New(3))
	assert.Contains(t, wrong, want)
	assert.Equal(t, at, got, wrong)
}

func (r run) assertEndRejected(t *testing.T, want string) {
	t.Helper()
	r.assertRejectedAt(t, len(r)-1, want)
}

// like returns an event of another action, which leaves the replica in the same state as e.
func like(e event, action string, args traces.Args) event {
	c := e.Choices
	e.Action, e.Args = action, args
	e.Choices = &traces.Choices{Base: c.Base, Checkpoint: c.Checkpoint, Wiped: c.Wiped}
	return e
}

func TestTheLastEventOfAnActionIsRejectedIfItIsAltered(t *testing.T) {
	t.Parallel()
	r := everythingTwice(t)
	r.requireAccepted(t)
	op1 := r[r.first(traces.ActionClientRequest)].Args.Checksum
	bootOf1 := r[1].After.Incarnation
	const (
		request, restart = traces.ActionClientRequest, traces.ActionRestart
		vote, outside    = traces.ActionSendDoViewChange, "names a replica outside 0 to 6"
		noAsker          = "does not name the replica and the boot that have asked"
		noAnnouncer      = "does not name the replica and the boot that have announced"
	)
	for _, c := range []struct {
		action string
		change func(*event)
		want   string
	}{
		{"Read", func(e *event) { e.Replica = -1 }, outside},
		{"BeginSeal", func(e *event) { e.Args.From = new(7) }, outside},
		{"ConfirmSeal", func(e *event) { e.Args.To = new(7) }, outside},
		{"Read", func(e *event) { e.Choices = nil }, "has no choices"},
		{"Admit", func(e *event) { e.Action = "Ignore" }, "has no such action"},
		{restart, func(e *event) { e.After.Incarnation = "" }, "has no incarnation"},
		{traces.EventFault, func(e *event) { e.Args.Reason = "fire" }, `the fault "fire" is none of`},

		{restart, func(e *event) { e.Choices.Replicated = false }, "another policy or first view"},
		{restart, func(e *event) { e.Choices.Born = 1 }, "another policy or first view"},
		{"Create", func(e *event) { e.Choices.Born = 1 }, "another policy or first view"},
		{"BeginAdopt", func(e *event) { e.Choices.Voters = []int{0, 2} }, "has the voters [0 2]"},
		{"Seal", func(e *event) { e.Epoch = &traces.Epoch{Voters: []int{2}} }, "has the voters [2]"},

		{request, func(e *event) { e.Args.Checksum = "" }, "the new prepare has no checksum"},
		{request, func(e *event) { e.Args.Checksum = op1 }, "that of an earlier prepare"},
		{request, func(e *event) { e.Choices.Parent = "" }, "not the primary's last prepare"},
		{"Admit", func(e *event) { e.Args.Class = "gap" }, "refused as a gap"},
		{"Admit", func(e *event) { e.Args.Class = "duplicate" }, "refused as a duplicate"},
		{"Acknowledge", func(e *event) { e.Args.Checksum = "f" }, "no primary has sent the prepare"},
		{"Acknowledge", func(e *event) { e.Choices.Base++ }, "base want 0, got 1"},
		{"Acknowledge", func(e *event) { e.Choices.Checkpoint++ }, "checkpoint want 0, got 1"},
		{"Acknowledge", func(e *event) { e.Choices.Wiped = true }, "wiped want false"},
		{"Acknowledge", func(e *event) { e.After.InDoubt = true }, "in_doubt want false"},
		{"Acknowledge", func(e *event) { e.After.HeadChecksum = op1 }, "head_checksum want op 2"},

		{vote, func(e *event) { e.Choices.Head = op1 }, "the vote's head"},
		{vote, func(e *event) { e.Choices.Stored = []string{op1} }, "the vote's stored"},
		{vote, func(e *event) { e.Choices.Faulty = []string{op1} }, "the vote's faulty"},
		{vote, func(e *event) { e.Choices.Nacked = []string{op1} }, "the vote's nacked"},
		{vote, func(e *event) { e.Choices.Detached = []string{op1} }, "the vote's detached"},
		{traces.ActionMergeVotes, func(e *event) { e.Choices.Open = []uint64{2} }, "open want []"},

		{"BeginSeal", func(e *event) { e.Args.From = nil }, noAnnouncer},
		{"BeginSeal", func(e *event) { e.Args.Incarnation = "" }, noAnnouncer},
		{"BeginSeal", func(e *event) { e.Choices.Round-- }, "does not have the next number"},
		{"BeginSeal", func(e *event) { e.Args.Incarnation = "f" }, "has that incarnation"},
		{"BeginSeal", func(e *event) { e.Args.View++ }, "that boot has not announced the view"},
		{"ConfirmSeal", func(e *event) { e.Args.To = nil }, noAsker},
		{"ConfirmSeal", func(e *event) { e.Args.Incarnation = "" }, noAsker},
		{"ConfirmSeal", func(e *event) { e.Args.Incarnation = "f" }, "has asked that question"},
		{"ConfirmSeal", func(e *event) { e.Choices.Round++ }, "has asked that question"},

		{"ReceiveProbe", func(e *event) { e.Args.From = nil }, noAsker},
		{"ReceiveProbe", func(e *event) { e.Args.Incarnation = "" }, noAsker},
		{"ReceiveProbe", func(e *event) { e.Args.Incarnation = "f" }, "has that incarnation"},
		{"ReceiveProbe", func(e *event) { e.Args.View-- }, "answers for view 1, and is in view 2"},
		{"ConfirmView", func(e *event) { e.Args.To = nil }, noAsker},
		{"ConfirmView", func(e *event) { e.Args.View++ }, "answers for view 3, and is in view 2"},
		{"ConfirmView", func(e *event) {
			e.Args.To, e.Args.Incarnation = new(1), bootOf1
		}, "only the primary of the view or a wiped replica asks"},
		{"ConfirmView", func(e *event) {
			e.Args.To, e.Args.Incarnation = new(2), r[2].After.Incarnation
		}, "the primary has not begun that round"},
	} {
		t.Run(c.action+": "+c.want, func(t *testing.T) {
			t.Parallel()
			at := r.last(c.action)
			r.altered(at, c.change).assertRejectedAt(t, at, c.want)
		})
	}
}

func TestAPrepareMayBeRefusedIfTheReplicaDoesNotNeedIt(t *testing.T) {
	t.Parallel()
	r := run(committedTwice(t).events)
	e := r[r.last("Acknowledge")]
	r = r[:r.last("Acknowledge")+1]
	r.with(
		like(e, "Admit", traces.Args{Class: "gap", Op: 4, Checksum: "f"}),
		like(e, "Admit", traces.Args{Class: "duplicate", Op: 2, Checksum: e.Args.Checksum}),
	).requireAccepted(t)
}

// The event is allowed, because a message may arrive late. It must not count for the present boot.
func TestAnAnswerToAnEarlierBootDoesNotLetAWipedReplicaRejoin(t *testing.T) {
	t.Parallel()
	r := everythingTwice(t)
	old := r[r.first(traces.ActionRestart)].After.Incarnation
	earlier := func(e *event) { e.Args.Incarnation = old }
	r.altered(r.last("ReceiveProbe"), earlier).
		assertRejectedAt(t, r.last("ConfirmView"), "the wiped replica was not offered that view")
	r.altered(r.last("ConfirmView"), earlier).
		assertRejectedAt(t, r.last("BeginAdopt"), "too few voters have confirmed the view")
}

func TestOnlyALocalReadNeedsNoConfirmation(t *testing.T) {
	t.Parallel()
	r := everythingTwice(t)
	r = r[:r.last("ReceiveRead")+1].with(r[r.last("Read")])
	r.assertEndRejected(t, "no replication quorum has confirmed the view")
	r.altered(len(r)-1, func(e *event) { e.Choices.Linearizable = false }).requireAccepted(t)
}

// Replica 0 loses its disk when all have announced view 2, and none has sealed it.
func TestAnAbstentionThatClaimsASealNeedsOne(t *testing.T) {
	t.Parallel()
	all := everythingTwice(t)
	boot := all[all.last(traces.ActionRestart)]
	r := all[:all.last("BeginSeal")+1].with(record.Fault(0, traces.FaultDisk), boot)
	r.with(like(boot, "Abstain", traces.Args{View: 2})).requireAccepted(t)
	r.with(like(boot, "Abstain", traces.Args{View: 2, Incarnation: boot.After.Incarnation})).
		assertEndRejected(t, "no replica has sealed the view")
}

// Replica 0 announces view 2, and then gets a new disk. A question and an answer name its old boot.
func TestASealMayNameAnEarlierBoot(t *testing.T) {
	t.Parallel()
	all := everythingTwice(t)
	question, old := all[all.last("BeginSeal")], all[0].After.Incarnation
	question.Args.From, question.Args.Incarnation = new(0), old
	answer := like(question, "ConfirmSeal", traces.Args{View: 2, To: new(0), Incarnation: old})
	answer.Choices.Round = 1
	all[:all.last("BeginSeal")].with(
		record.Fault(0, traces.FaultDisk), all[all.last(traces.ActionRestart)], question, answer,
	).requireAccepted(t)
}

func TestTheFirstEventThatNamesTheVotersOfAnEpochBindsThem(t *testing.T) {
	t.Parallel()
	r := run(committedTwice(t).events)
	naming := func(voters ...int) event {
		e := like(r[len(r)-1], "Refuse", traces.Args{View: uint32(members.EpochNumber(1).First())})
		e.Choices.Voters = voters
		return e
	}
	r = r.with(naming(0, 1, 3), naming(0, 1, 3))
	r.requireAccepted(t)
	r.with(naming(0, 1, 2)).assertEndRejected(t, "has the voters [0 1 2], and earlier had [0 1 3]")
}

// A backup knows that op 1 is committed. It fetches the primary's checkpoint in place of executing.
func TestAReplicaInstallsOnlyTheCheckpointThatItHasFetched(t *testing.T) {
	t.Parallel()
	r := run(committedTwice(t).events)
	op1, op2 := r[r.first(traces.ActionPrimaryStore)].Args, r[r.last(traces.ActionPrimaryStore)].Args
	checkpoint := like(r[r.last(traces.ActionPrimaryStore)], traces.EventTakeCheckpoint, op1)
	checkpoint.Choices.Base, checkpoint.Choices.Checkpoint = 1, 1
	r = r[:r.first(traces.ActionReceiveCommit)+1]
	backup := r[len(r)-1]
	r = r.with(checkpoint, like(backup, traces.EventStartTransfer, op1))
	r.with(like(backup, traces.EventResumeTransfer, op1), like(backup, "BeginInstall", op1)).
		requireAccepted(t)
	r.with(like(backup, "BeginInstall", op2)).assertEndRejected(t, "op want 1, got 2")
	r.with(like(backup, traces.EventResumeTransfer, op2)).
		assertEndRejected(t, "no replica has had that checkpoint")
}

// No enabled step of Core violates an invariant. So the test damages the model's state, as a defect
// in one of its steps would.
func TestAStepThatViolatesAnInvariantIsRejected(t *testing.T) {
	t.Parallel()
	r, c := run(committedTwice(t).events), corecheck.New(3)
	c.OnStep = func(_ string, s *core.State, step *core.Step) {
		if step.Kind == core.Commit && s.Committed.Len() == 2 {
			s.Replicas[1].Stored, s.Replicas[2].Stored = nil, nil
		}
	}
	at, wrong := r.feed(c)
	assert.Equal(t, r.last(traces.ActionPrimaryCommit), at)
	assert.Contains(t, wrong, "violates Durable: only the voters [0] keep the committed op 2")
}
