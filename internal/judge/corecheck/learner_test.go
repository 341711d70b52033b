package corecheck_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/coreconfig"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/traces"
)

type delivery struct {
	to int
	in vsr.Input
}

// group has the voters 0 to 2 and the learner 3, under the policy replicated.
type group struct {
	t        *testing.T
	cores    [4]*vsr.Replica
	boots    uint64
	queue    []delivery
	drop     func(to int, m wire.Message) bool
	judge    *corecheck.Checker
	rejected bool
	events   []traces.Event
	written  [4][]wire.PrepareHeader
}

func (g *group) validate(e traces.Event) {
	if g.rejected {
		return
	}
	g.events = append(g.events, e)
	if wrong := g.judge.Add(&e); wrong != "" {
		g.rejected = true
		g.t.Errorf("Core rejects %s of replica %d: %s", e.Action, e.Replica, wrong)
	}
}

func (g *group) report(r int, events []vsr.Event) {
	for _, e := range events {
		if e.Action != vsr.EventRefuse {
			event := record.Event(r, e)
			event.Group = "0"
			g.validate(event)
		}
	}
}

func (g *group) boot(r int, found vsr.Recovered) {
	list := members.Founders("c", make([]members.Address, 3))
	list.Members = append(list.Members, members.Member{Node: 3})
	g.boots++
	core, err := vsr.New(coreconfig.Server(vsr.Config{
		Replica: wire.ReplicaID(r), Members: list, Policy: vsr.PolicyReplicated,
		Timers: vsr.DefaultTimers(), Incarnation: wire.Incarnation{Lo: g.boots},
		RecordEvents: true, RecordChoices: true,
	}), found)
	require.NoError(g.t, err)
	g.cores[r] = core
	g.report(r, core.BootEvents())
	g.input(r, vsr.EnablePreVote{})
}

// input runs until nothing is in flight. Writes complete at once, and repair gets no answer.
func (g *group) input(r int, in vsr.Input) {
	for g.queue = append(g.queue, delivery{r, in}); len(g.queue) > 0; g.queue = g.queue[1:] {
		r := g.queue[0].to
		if g.cores[r] == nil {
			continue
		}
		out := g.cores[r].Step(g.queue[0].in)
		g.report(r, out.Events)
		push := func(to int, in vsr.Input) { g.queue = append(g.queue, delivery{to, in}) }
		for _, p := range out.StorePrepares {
			g.written[r] = append(g.written[r], p.Prepare.Header)
			push(r, vsr.PrepareStored{ID: p.Prepare.Header.ID()})
		}
		if out.StoreState != nil {
			push(r, vsr.StateStored{LogView: out.StoreState.LogView})
		}
		if out.StoreSuperblock != nil {
			push(r, vsr.SuperblockStored{Superblock: *out.StoreSuperblock})
		}
		for _, id := range out.Executes {
			push(r, vsr.Executed{ID: id})
		}
		for _, e := range out.Messages {
			if g.drop == nil || !g.drop(int(e.To), e.Message) {
				push(int(e.To), vsr.Receive{Message: e.Message})
			}
		}
	}
}

func (g *group) tick(n int) {
	for range n {
		for r := range g.cores {
			g.input(r, vsr.Tick{})
		}
	}
}

// request sends a request whose prepare reaches only the given replicas.
func (g *group) request(primary int, number wire.RequestNumber, reach ...int) {
	g.drop = func(to int, m wire.Message) bool {
		return m.Command() == wire.CommandPrepare && !slices.Contains(reach, to) ||
			m.Command() == wire.CommandPrepareOK && number == 2
	}
	g.input(primary, vsr.Receive{Message: &wire.Request{
		Client: wire.ClientID{Lo: 1}, Session: 1, Number: number, Operation: 240,
	}})
}

func TestASurvivorForgetsACommitThatAPowerLossHasTaken(t *testing.T) {
	t.Parallel()
	for name, survivor := range map[string]int{"voter": 2, "learner": 3} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := &group{t: t, judge: corecheck.New(3)}
			for r := range max(3, survivor+1) {
				g.boot(r, vsr.Recovered{Formatted: true})
			}
			g.tick(300)

			// Replicas 0 and 1 commit op 1. Only the survivor hears of that, and it never gets the op.
			g.request(0, 1, 1)
			g.drop = func(to int, m wire.Message) bool {
				return to != survivor || m.Command() != wire.CommandCommit
			}
			g.tick(100)
			require.EqualValues(t, 1, g.cores[survivor].State().CommitMax)
			require.Zero(t, g.cores[survivor].State().OpHead)

			// Replicas 0 and 1 lose power, and with it op 1. A new view starts with an empty log.
			g.drop, g.cores[0], g.cores[1] = nil, nil, nil
			for r := range 2 {
				g.validate(record.Fault(r, traces.FaultCache))
				g.boot(r, vsr.Recovered{Untrusted: true})
			}
			g.tick(20000)
			now := g.cores[survivor].Standing()
			primary := int(now.Primary)
			require.True(t, now.View > 0 && g.cores[primary].Standing().Leads, "no new view: %+v", now)

			// A new op 1 reaches only the survivor, and no acknowledgement arrives.
			g.request(primary, 2, survivor)
			committed, executed := g.cores[primary].State().CommitMax, g.cores[survivor].State().CommitMin
			require.LessOrEqual(t, executed, committed)
		})
	}
}
