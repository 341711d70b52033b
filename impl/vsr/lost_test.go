package vsr

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// backupWith returns backup r1 of view 0 whose log has op 1, stored and committed.
func backupWith(t *testing.T) (*Replica, *wire.Prepare) {
	t.Helper()
	r := running(t, 1)
	p := prepareAfter(1, wire.Checksum{})
	receiveAndStore(r, p)
	return r, p
}

// The host cannot execute what it cannot read: the op is handed out again once it is repaired.
func TestAnOpLostBeforeItsExecutionIsExecutedAfterItsRepair(t *testing.T) {
	t.Parallel()
	r, p := backupWith(t)
	id := p.Header.ID()
	out := r.Step(Receive{Message: &wire.Commit{Commit: 1}})
	require.Equal(t, []wire.PrepareID{id}, out.Executes)
	r.Step(NotExecuted{ID: id})
	require.Equal(t, StopMissingBody, r.State().Stop)
	r.Step(Receive{Message: &wire.RepairPrepare{Prepare: *p}})
	out = r.Step(PrepareStored{ID: id})
	require.Equal(t, []wire.PrepareID{id}, out.Executes)
	r.Step(Executed{ID: id})
	require.Equal(t, wire.Op(1), r.State().CommitMin)
}

// parked returns r1, about to be the primary of view 1 with a fetched op that only r0's log
// has: the state record of its start is being stored.
func parked(t *testing.T) (*Replica, *wire.Prepare) {
	t.Helper()
	r := running(t, 1)
	p := prepareAfter(1, wire.Checksum{})
	r.Step(Receive{Message: &wire.StartViewChange{View: 1, Replica: 0}})
	r.Step(SuperblockStored{Superblock: Superblock{View: 1}})
	r.Step(Receive{Message: voteWith(0, []*wire.Prepare{p}, wire.Bits{true})})
	r.Step(Expire{Timer: TimerNone})
	r.Step(Expire{Timer: TimerNone})
	out := r.Step(Receive{Message: &wire.RepairPrepare{View: 1, Prepare: *p}})
	require.Len(t, out.StorePrepares, 1)
	r.Step(PrepareStored{ID: p.Header.ID()})
	out = r.Step(Expire{Timer: TimerNone})
	require.NotNil(t, out.StoreState)
	return r, p
}

// What is lost while the start of the view is being stored is lost by its primary: it starts,
// and repairs the op. Merge!Rot after BecomePrimary.
func TestABodyLostWhileAViewIsStartedIsRepairedByItsPrimary(t *testing.T) {
	t.Parallel()
	r, p := parked(t)
	id := p.Header.ID()
	r.Step(PrepareLost{ID: id})
	finishAdoption(r, 1)
	require.Equal(t, StatusNormal, r.State().Status)
	require.Equal(t, []wire.Op{1}, r.State().Hollow)
	out := r.Step(Expire{Timer: TimerRepair})
	require.Len(t, out.Messages, 1)
	require.IsType(t, &wire.RequestPrepares{}, out.Messages[0].Message)
	r.Step(Receive{Message: &wire.RepairPrepare{Prepare: *p}})
	r.Step(PrepareStored{ID: id})
	require.Empty(t, r.State().Hollow)
}

// A solo replica has nobody to repair from (R14).
func TestASoloReplicaThatHasLostABodyRefusesToBoot(t *testing.T) {
	t.Parallel()
	h := header(1, 1)
	_, err := tryBoot(Config{ReplicaCount: 1},
		Recovered{Headers: []wire.PrepareHeader{h}, Faulty: []wire.PrepareID{h.ID()}})
	require.EqualError(t, err, "recover replica 0: body of op 1: unreadable, and a solo replica "+
		"has no peer to repair it from: restore its data from a backup")
}

// What a merge counts as held is what Merge!HeldOf counts, or the core keeps what the model
// drops: an op that the new primary's own vote nacks.
func TestASupersededBodyInTheJournalIsNotHeldForAMerge(t *testing.T) {
	t.Parallel()
	superseded, own := header(1, 0), header(1, 1)
	r := &Replica{log: log{headers: []wire.PrepareHeader{own}}}
	r.bodies.add(superseded.ID())
	r.bodies.add(own.ID())
	require.True(t, r.heldForMerge(own.ID()))
	require.False(t, r.heldForMerge(superseded.ID()))
	r.merged = &merged{log: log{headers: []wire.PrepareHeader{superseded}}}
	require.True(t, r.heldForMerge(superseded.ID()), "fetched, or as good as that")
	r.bodies.remove(superseded.ID())
	require.False(t, r.heldForMerge(superseded.ID()))
}

// R10: only a merge can drop an op of which nobody has the body, and backups that hear their
// primary begin none.
func TestAPrimaryLeavesItsViewIfNobodyHasTheBodyThatItLost(t *testing.T) {
	t.Parallel()
	for name, committed := range map[string]bool{"it leaves": false, "not if it is committed": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, p := parked(t)
			id := p.Header.ID()
			finishAdoption(r, 1)
			if committed {
				r.Step(Receive{Message: &wire.PrepareOK{View: 1, Op: 1, PrepareChecksum: id.Checksum}})
			}
			r.Step(PrepareLost{ID: id})
			asked, left := map[wire.ReplicaID]bool{}, false
			for tick := 0; tick < 20_000 && !left; tick++ {
				out := r.Step(Tick{})
				left = out.StoreSuperblock != nil
				for _, e := range out.Messages {
					asked[e.To] = asked[e.To] || e.Message.Command() == wire.CommandRequestPrepares
				}
			}
			require.Equal(t, !committed, left)
			require.Equal(t, map[wire.ReplicaID]bool{0: true, 2: true}, asked)
		})
	}
}

// R9: a request is for one window, and what is asked for first may never come.
func TestRepairAsksFirstForWhatTheCommitWalkNeeds(t *testing.T) {
	t.Parallel()
	for name, rotten := range map[string]wire.Op{"rot above it": 3, "rot of what is executed": 1} {
		r := running(t, 1)
		r.log, r.commitMin = log{headers: chainIn(0, 0, 0)}, 1
		r.bodies.add(r.log.identity(1))
		r.bodies.add(r.log.identity(3))
		r.unstored = r.bodies.unstoredOf(r.log.headers)
		r.onPrepareLost(r.log.identity(rotten))
		for _, want := range []wire.Op{2, rotten} {
			op, _ := r.firstMissing()
			require.Equal(t, want, op, name)
			r.bodies.add(r.log.identity(op))
			r.updateUnstored(r.log.identity(op))
		}
	}
}

// Backup r2 hears that op 1 is committed, and never gets it. A power loss takes it from the others.
func TestACommitNumberEndsWithTheOpsThatAPowerLossHasTaken(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		// views has the view of each op in the log of view 1.
		views []wire.View
		want  wire.Op
	}{
		"the op has survived":         {views: []wire.View{0}, want: 1},
		"the new log ends below it":   {want: 0},
		"a new op has got its number": {views: []wire.View{1}, want: 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := running(t, 2)
			r.config.Policy = PolicyReplicated
			r.Step(Receive{Message: &wire.Commit{Commit: 1}})
			require.Equal(t, wire.Op(1), r.Standing().CommitMax)
			r.Step(Receive{Message: &wire.StartViewChange{View: 1, Replica: 1}})
			r.Step(SuperblockStored{Superblock: Superblock{View: 1}})

			start := &wire.StartView{View: 1, Replica: 1}
			for _, view := range tc.views {
				p := &wire.Prepare{Header: wire.PrepareHeader{Op: 1, View: view, Operation: 240}}
				p.Seal()
				start.Headers = append(start.Headers, p.Header)
			}
			r.Step(Receive{Message: start})
			finishAdoption(r, 1)
			require.Equal(t, StatusNormal, r.Standing().Status)
			require.Equal(t, tc.want, r.Standing().CommitMax)
		})
	}
}
