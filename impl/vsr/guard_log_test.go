package vsr

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// violation returns the message of the panic of f, or "<nil>".
func violation(f func()) (message string) {
	defer func() { message = fmt.Sprint(recover()) }()
	f()
	return ""
}

// Each case differs from a correct completion in one respect.
func TestACompletionThatWasNotAskedForPanics(t *testing.T) {
	t.Parallel()
	other := wire.PrepareID{Op: 2, Checksum: wire.Checksum{Lo: 1}}
	id := chainOf(3)[2].Header.ID() // The target of fetching.
	idle := func(r *Replica) { r.handed = id }
	executing := func(r *Replica) { r.executing, r.handed = true, id }
	executed := func(r *Replica) { r.executing, r.handed, r.executed = true, id, &Executed{} }
	installing := func(r *Replica) { r.transfer.stage = stageInstalling }
	in := func(phase transitionPhase) func(*Replica) {
		return func(r *Replica) { r.transition = &transition{phase: phase, view: 4} }
	}
	for i, tc := range []struct {
		change func(*Replica)
		input  Input
	}{
		{idle, Executed{ID: id}},
		{executing, Executed{ID: other}},
		{idle, NotExecuted{ID: id}},
		{executing, NotExecuted{ID: other}},
		{executed, NotExecuted{ID: id}},
		{idle, CheckpointInstalled{ID: id}},
		{installing, CheckpointInstalled{ID: other}},
		{idle, CheckpointRefused{ID: id}},
		{installing, CheckpointRefused{ID: other}},
		{idle, StateStored{LogView: 4}},
		{in(phaseDraining), StateStored{LogView: 4}},
		{in(phaseStoringState), StateStored{LogView: 5}},
		{idle, SuperblockStored{Superblock{4, 3}}},
		{in(phaseDraining), SuperblockStored{Superblock{4, 3}}},
		{in(phaseStoringSuperblock), SuperblockStored{Superblock{4, 4}}},
	} {
		r, _ := fetching(t)
		tc.change(r)
		assert.Contains(t, violation(func() { r.Step(tc.input) }), "was asked for", "case %d", i)
	}
}

func TestACheckpointOfAnOpThatWasNotExecutedPanics(t *testing.T) {
	t.Parallel()
	r, chain := behind(t)
	r.handed = chain[1].Header.ID()
	assert.Contains(t, violation(func() { r.Step(Checkpointed{ID: r.handed}) }), "of an executed op")
	r.commitMin, r.applied = 2, r.handed
	forged := Checkpointed{ID: wire.PrepareID{Op: 1}}
	assert.Contains(t, violation(func() { r.Step(forged) }), "of an executed op")
}

func TestEachInvariantOfTheCoreIsChecked(t *testing.T) {
	t.Parallel()
	for i, change := range []func(*Replica){
		func(r *Replica) { r.logView++ },
		func(r *Replica) { r.view++ },
		func(r *Replica) { r.checkpoint.Op = 1 },
		func(r *Replica) { r.checkpoint.Op, r.log.base.Op = 2, 2 },
		func(r *Replica) { r.log.base.Op = 5 },
		func(r *Replica) { r.commitMin = 5 },
		func(r *Replica) { r.commitMin, r.commitMax = 7, 7 },
		func(r *Replica) { r.queue.push(aRequest()) },
	} {
		r, _ := behind(t)
		change(r)
		assert.Contains(t, violation(r.checkInvariants), "violates", "backup, case %d", i)
	}
	for i, change := range []func(*Replica){
		func(r *Replica) { r.pipeline = nil },
		func(r *Replica) { r.bodies.remove(r.pipeline[0].id) },
		func(r *Replica) { r.log.headers[0].Checksum.Lo++ },
	} {
		r, _ := inheritor(t)
		change(r.Replica)
		assert.Contains(t, violation(r.checkInvariants), "violates", "primary, case %d", i)
	}
}

// Op 1 is stored, op 2 is corrupt, and ops 3 and 4 are missing. The state record lists all but
// op 4 as possibly acknowledged, and a prepare outside the log too.
func TestABootSortsMissingBodies(t *testing.T) {
	t.Parallel()
	chain := chainOf(5)
	ids := idsOf(chain)
	for untrusted, want := range map[bool][]wire.PrepareID{false: ids[2:3], true: ids[2:4]} {
		r := rebooted(t, Recovered{
			Headers: logOf(chain[:4]), Stored: ids[:1], Faulty: ids[:2], Untrusted: untrusted,
			Doubtful: []wire.PrepareID{ids[0], ids[1], ids[2], ids[4]},
		})
		assert.Equal(t, ids[1:2], r.missing.faulty)
		assert.Equal(t, want, r.missing.maybeAcked)
		assert.True(t, r.Doubts())
		// An adoption keeps those. Only an untrusted log may also have acknowledged the new op 5.
		if untrusted {
			want = ids[2:]
		}
		assert.Equal(t, want, r.maybeAckedIn(log{headers: logOf(chain)}))
		r.missing.found(ids[1])
		assert.Empty(t, r.missing.faulty)
		assert.Contains(t, r.missing.maybeAcked, ids[2])
	}
	assert.False(t, running(t, 1).Doubts())
	r := rebooted(t, Recovered{Base: ids[0], Faulty: ids[:1]})
	assert.Empty(t, r.missing.faulty, "the checkpoint covers it")
}

func TestARefusedFillOfACommittedOpIsNeverNacked(t *testing.T) {
	t.Parallel()
	r, chain := behind(t)
	ids := idsOf(chain)
	r.bodies.remove(ids[4])
	r.missing.lost(ids[1])
	stranger := wire.PrepareID{Op: 3}
	for _, id := range []wire.PrepareID{ids[0], ids[1], ids[3], ids[3], ids[4], stranger} {
		r.Step(FillRefused{ID: id})
	}
	assert.Equal(t, ids[3:4], r.missing.maybeAcked)
}

func TestReplayExtendsTheLogOnlyWithItsNextOp(t *testing.T) {
	t.Parallel()
	chain := chainOf(2)
	next, wrongOp, wrongParent := chain[1].Header, chain[1].Header, chain[1].Header
	wrongOp.Op, wrongParent.Parent = 3, wire.Checksum{}
	s := Recovered{Headers: logOf(chain[:1])}
	assert.False(t, s.Extend(1, &next), "of another log view")
	assert.False(t, s.Extend(0, &wrongOp))
	assert.False(t, s.Extend(0, &wrongParent))
	assert.True(t, s.Extend(0, &next))
}

func TestABodyIsStoredOnce(t *testing.T) {
	t.Parallel()
	repair := func(r *Replica, p *wire.Prepare) int {
		m := &wire.RepairPrepare{View: r.view, Replica: 2, Prepare: *p}
		out := r.Step(Receive{Message: m})
		assert.Empty(t, out.Messages)
		return len(out.StorePrepares)
	}
	backup, chain := behind(t)
	assert.Equal(t, []int{1, 0, 1},
		[]int{repair(backup, chain[1]), repair(backup, chain[1]), repair(backup, chain[2])})

	primary, id := inheritor(t)
	assert.Zero(t, repair(primary.Replica, chain[0]), "the primary has this body")
	primary.Step(PrepareLost{ID: id})
	assert.Equal(t, []int{1, 0},
		[]int{repair(primary.Replica, chain[0]), repair(primary.Replica, chain[0])})
}

func TestRepairReachesTheLastCommittedOp(t *testing.T) {
	t.Parallel()
	r, _ := backupWith(t)
	assert.False(t, r.lacksPrepares())
	r.Step(Receive{Message: &wire.Commit{Commit: 2}})
	op, lacks := r.firstMissing()
	assert.True(t, lacks)
	assert.Equal(t, wire.Op(2), op)
}

func TestACheckpointIsOfferedOnlyForAReleasedOp(t *testing.T) {
	t.Parallel()
	base := chainOf(2)[1].Header.ID()
	for from, want := range map[wire.Op]bool{2: true, 3: false} {
		r := rebooted(t, Recovered{Base: base})
		out := r.Step(Receive{Message: &wire.RequestPrepares{
			FromOp: from, ToOp: from, Wanted: []wire.Checksum{wire.AnyPrepare},
		}})
		assert.Equal(t, want, len(out.Messages)+len(out.ReadChunks) > 0, from)
		assert.Empty(t, out.Reads)
	}
}

func TestAPrimaryTakesABackupsCommitNumberOnlyWithinItsLog(t *testing.T) {
	t.Parallel()
	for commit, want := range map[wire.Op]wire.Op{0: 0, 1: 1, 2: 0} {
		r, _ := inheritor(t)
		r.Step(Receive{Message: &wire.Commit{View: 1, Commit: commit}})
		assert.Equal(t, want, r.commitMax, commit)
		assert.Equal(t, want == 0, r.Refused(RefuseStatus) == 1, commit)
	}
}

func TestOnlyAPrepareOfTheViewIsAHeartbeat(t *testing.T) {
	t.Parallel()
	r, chain := behind(t)
	r.timers.heartbeat.left = 5
	r.Step(Receive{Message: chain[1]})
	assert.Equal(t, 5, r.timers.heartbeat.left)
}

func TestOnlyABackupAcknowledgesAndOnlyItsOwnLog(t *testing.T) {
	t.Parallel()
	primary, id := inheritor(t)
	backup, _ := behind(t)
	stranger := wire.PrepareID{Op: 2}
	backup.bodies.add(stranger)
	for r, id := range map[*Replica]wire.PrepareID{primary.Replica: id, backup: stranger} {
		r.out.reset()
		r.sendPrepareOK(id)
		assert.Empty(t, r.out.Messages)
	}
	require.Nil(t, primary.acknowledgements(wire.PrepareID{Op: 2}), "just above the pipeline")
}

func TestAHoleTakesOnlyItsOwnOpsAndStoresEachOnce(t *testing.T) {
	t.Parallel()
	r, chain := lacking(t)
	r.commitMin, r.applied = 1, chain[0].Header.ID()
	assert.False(t, r.takeBelow(chain[0]), "op 1 is executed")
	r.takeBelow(chain[1])
	r.takeBelow(chain[1])
	assert.Len(t, r.below, 1)
	r.bodies.add(chain[1].Header.ID())
	r.takeBelow(chain[2])
	assert.False(t, r.hasHole())
	assert.Equal(t, idsOf(chain[2:3]), r.filling)
}

func TestACheckpointForgetsTheLostBodiesThatItCovers(t *testing.T) {
	t.Parallel()
	ids := idsOf(chainOf(3))
	m := missing{faulty: idsOf(chainOf(3))}
	m.release(2)
	assert.Equal(t, ids[2:], m.faulty)
}

func TestANewBaseWaitsForTheStateRecordOfAView(t *testing.T) {
	t.Parallel()
	for phase, want := range map[transitionPhase]bool{phaseDraining: true, phaseStoringState: false} {
		r, chain := behind(t)
		r.transition = &transition{phase: phase, view: 4}
		out := r.Step(Checkpointed{ID: chain[0].Header.ID()})
		assert.Equal(t, want, out.StoreState != nil, phase)
	}
}

func TestALogOfAnotherChainIsNotCutAtTheCheckpoint(t *testing.T) {
	t.Parallel()
	r := rebooted(t, Recovered{Base: chainOf(1)[0].Header.ID()})
	other := log{headers: []wire.PrepareHeader{header(1, 2), header(2, 2)}}
	assert.Equal(t, other, r.fitted(other))
}

func TestAStoredBodyIsNeverPossiblyLost(t *testing.T) {
	t.Parallel()
	r, chain := behind(t)
	r.missing.lost(chain[1].Header.ID())
	assert.Equal(t, idsOf(chain[2:4]), r.maybeAckedIn(r.log))
	stranger := wire.PrepareID{Op: 2}
	r.bodies.add(stranger)
	r.Step(PrepareLost{ID: stranger})
	assert.False(t, r.missing.isFaulty(stranger), "it is in no log")
}

func TestOnlyAnUntrustedVoteExtendsTheCanonicalLog(t *testing.T) {
	t.Parallel()
	chain := chainOf(2)
	top := voteWith(0, chain[:1], wire.Bits{true})
	older := voteWith(2, chain, wire.Bits{true, true})
	top.LogView, older.Commit = 1, 2
	votes := votesOf(3, PolicyPersisted, top, older)
	assert.Equal(t, wire.Op(1), votes.canonical().head())
	older.Untrusted = true
	assert.Equal(t, wire.Op(2), votes.canonical().head())
}

func TestARequestOfTheLargestSizeIsTaken(t *testing.T) {
	t.Parallel()
	r, m := running(t, 0), aRequest()
	m.Body = make([]byte, 8)
	r.config.Limits.RequestBytes = 8
	assert.Len(t, r.Step(Receive{Message: m}).StorePrepares, 1)
}

func TestOnlyMembersOfAnEnumHaveNames(t *testing.T) {
	t.Parallel()
	for _, first := range []fmt.Stringer{Admission(1), StopReason(1), Outcome(1), Refusal(1)} {
		assert.NotEqual(t, "invalid", first.String())
	}
	for _, beyond := range []fmt.Stringer{
		Admission(len(admissionNames)), StopReason(len(stopNames)), Outcome(len(outcomeNames)),
		refusalCount,
	} {
		assert.Equal(t, "invalid", beyond.String())
	}
}
