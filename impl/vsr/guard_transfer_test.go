package vsr

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// fetching returns the backup of behind, which fetches the checkpoint of op 3 from replica 2. It
// has stored 2 of its 4 bytes. ids[op] is the identity of an op.
func fetching(t *testing.T) (r *Replica, ids []wire.PrepareID) {
	t.Helper()
	r, chain := behind(t)
	ids = append([]wire.PrepareID{{}}, idsOf(chain)...)
	r.Step(offerOf(2, ids[3]))
	r.Step(chunkOf(ids[3], 0))
	r.Step(ChunkStored{Checkpoint: ids[3], Offset: 2})
	require.Equal(t, uint64(2), r.transfer.stored)
	return r, ids
}

func TestOnlyTheNextChunkOfTheTargetIsStored(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		change     func(*Replica)
		op, offset int
		want       Refusal
	}{
		"the next":              {func(*Replica) {}, 3, 2, 0},
		"of another checkpoint": {func(*Replica) {}, 4, 2, RefuseUnsolicited},
		"of a dropped fetch":    {(*Replica).dropTransfer, 3, 2, RefuseUnsolicited},
		"already stored":        {func(*Replica) {}, 3, 0, RefuseRepeated},
		"during a write":        {func(r *Replica) { r.transfer.storing = true }, 3, 2, RefuseRepeated},
	} {
		r, ids := fetching(t)
		tc.change(r)
		out := r.Step(chunkOf(ids[tc.op], uint64(tc.offset)))
		assert.Equal(t, tc.want == 0, out.StoreChunk != nil, name)
		assert.Equal(t, tc.want != 0, r.Refused(tc.want) == 1, name)
	}
}

func TestAChunkOfAnotherSnapshotRestartsTheFetch(t *testing.T) {
	t.Parallel()
	r, ids := fetching(t)
	r.transfer.snapshot = wire.Checksum{Lo: 8}
	_, offsets := asks(r.Step(chunkOf(ids[3], 0)))
	assert.Equal(t, []uint64{0}, offsets)
}

func TestOnlyTheWriteInFlightAdvancesTheFetch(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		storing, dropped bool
		op               int
		offset, want     uint64
		asks             bool
	}{
		"a middle chunk":     {true, false, 3, 3, 3, true},
		"the last chunk":     {true, false, 3, 4, 4, false},
		"a dropped fetch":    {true, true, 3, 3, 3, false},
		"another checkpoint": {true, false, 4, 3, 2, false},
		"no write in flight": {false, false, 3, 3, 2, false},
	} {
		r, ids := fetching(t)
		r.transfer.storing = tc.storing
		if tc.dropped {
			r.dropTransfer()
		}
		out := r.Step(ChunkStored{Checkpoint: ids[tc.op], Offset: tc.offset})
		assert.Equal(t, tc.want, r.transfer.stored, name)
		assert.Equal(t, tc.asks, len(questions(out)) > 0, name)
	}
}

func TestOnlyTheSendersOfferChangesAFetch(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		from       wire.ReplicaID
		op, target int
		sender     wire.ReplicaID
	}{
		"the target again":            {2, 3, 3, 2},
		"a newer one, from another":   {0, 4, 3, 2},
		"a newer one":                 {2, 4, 4, 2},
		"a newer one, not committed":  {2, 5, 3, 0},
		"an older one, from a sender": {2, 2, 3, 0},
	} {
		r, ids := fetching(t)
		r.Step(offerOf(tc.from, ids[tc.op]))
		assert.Equal(t, ids[tc.target], r.transfer.target, name)
		assert.Equal(t, tc.sender, r.transfer.sender, name)
	}
}

func TestAnOfferWithinTheLogAsksForNoHeaders(t *testing.T) {
	t.Parallel()
	r, chain := behind(t)
	assert.Empty(t, r.Step(offerOf(0, chain[5].Header.ID())).Messages)
}

func TestACheckpointIsNeededOnlyForAMissingOpThatIsNotExecuted(t *testing.T) {
	t.Parallel()
	r, chain := behind(t)
	assert.False(t, r.acceptable(chain[0].Header.ID()), "op 1 is executed")
	assert.False(t, r.needs(1))
	assert.True(t, r.needs(2))
	for _, id := range idsOf(chain) {
		r.bodies.add(id)
		r.updateUnstored(id)
	}
	r.Step(PrepareLost{ID: chain[0].Header.ID()})
	assert.False(t, r.needs(4), "only an executed op is missing")
}

func TestADroppedFetchResumesBehindWhatItStored(t *testing.T) {
	t.Parallel()
	for stored, want := range map[uint64]struct {
		resumed uint64
		offsets []uint64
	}{0: {0, []uint64{0}}, 2: {1, []uint64{2}}, 4: {1, nil}} {
		r, ids := fetching(t)
		r.dropTransfer()
		r.transfer.stored = stored
		_, offsets := asks(r.Step(offerOf(2, ids[3])))
		assert.Equal(t, want.offsets, offsets, stored)
		assert.Equal(t, want.resumed, r.Transfers().Resumed, stored)
	}
}

func TestEachSenderIsAskedTwiceBeforeAFetchIsAbandoned(t *testing.T) {
	t.Parallel()
	for attempts, want := range map[int][]wire.ReplicaID{0: {2}, 1: {0}, 5: {0}, 7: nil} {
		r, _ := fetching(t)
		r.out.reset()
		r.timers.transfer.attempts = attempts
		r.repeatTransfer()
		to, _ := asks(r.out)
		assert.Equal(t, want, to, attempts)
		assert.Equal(t, want != nil, r.transferring(), attempts)
	}
}

func TestAnInstallWaitsForWritesAndForTheStateMachine(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		change func(*Replica)
		want   bool
	}{
		"idle":           {func(*Replica) {}, true},
		"entering views": {func(r *Replica) { r.Step(LeaveView{}) }, false},
		"executing":      {func(r *Replica) { r.executing = true }, false},
		"executed":       {func(r *Replica) { r.executing, r.executed = true, &Executed{} }, true},
	} {
		r, _ := fetching(t)
		tc.change(r)
		r.transfer.stored = 4
		r.advanceTransfer()
		assert.Equal(t, tc.want, r.installing(), name)
	}
}

// An install moves the base of the log, so a primary-elect stores its merged log first.
func TestAPrimaryElectAdoptsItsLogBeforeItFetches(t *testing.T) {
	t.Parallel()
	chain := chainOf(2)
	vote := voteWith(0, chain, wire.Bits{true, true})
	vote.Commit = 2
	r := electing(t, vote)
	offer := Receive{Message: &wire.CheckpointChunk{View: 1, Checkpoint: chain[1].Header.ID()}}
	out := r.Step(offer)
	require.NotNil(t, out.StoreState)
	require.Empty(t, questions(out))
	assert.Len(t, r.Footing().Log, 1, "the merged log is not durable yet")
	finishAdoption(r, 1)
	assert.Len(t, questions(r.Step(offer)), 1)
	assert.Equal(t, append([]wire.PrepareID{{}}, idsOf(chain)...), r.Footing().Log)
	assert.Equal(t, []int{0, 1}, r.Footing().Voters)
}

func TestATransferAfterAnAbandonedOneKeepsOnlyTheBytesOfItsOwnCheckpoint(t *testing.T) {
	t.Parallel()
	for op, want := range map[int]uint64{3: 2, 4: 0} {
		r, ids := fetching(t)
		r.abandonTransfer()
		_, offsets := asks(r.Step(offerOf(2, ids[op])))
		assert.Equal(t, []uint64{want}, offsets, "the checkpoint of op %d", op)
	}
}

func TestADroppedFetchReturnsToASenderThatWasDelivering(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		timeouts, offered int
		target            int
		sender            wire.ReplicaID
		offset            uint64
	}{
		"an older offer":                  {0, 2, 3, 2, 2},
		"an offer of the target":          {0, 3, 3, 2, 2},
		"a newer offer":                   {0, 4, 4, 0, 0},
		"an older offer, after a timeout": {1, 2, 3, 2, 2},
		"an older offer, after silence":   {2, 2, 2, 0, 0},
	} {
		r, ids := fetching(t)
		for range tc.timeouts {
			r.repeatTransfer()
		}
		r.dropTransfer()
		to, offsets := asks(r.Step(offerOf(0, ids[tc.offered])))
		assert.Equal(t, ids[tc.target], r.transfer.target, name)
		assert.Equal(t, []wire.ReplicaID{tc.sender}, to, name)
		assert.Equal(t, []uint64{tc.offset}, offsets, name)
	}
}
