package vsr

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// The backup has op 1. A stalled primary repeats that op forever, which must not keep its view.
func TestOnlyTheBytesOfThePrimarysNextOpAreAHeartbeat(t *testing.T) {
	t.Parallel()
	prepare := func(op wire.Op) wire.Preview {
		return wire.Preview{Command: wire.CommandPrepare, Op: op}
	}
	for name, tc := range map[string]struct {
		in     Arriving
		counts bool
	}{
		"the next op":     {Arriving{0, prepare(2)}, true},
		"a full link":     {Arriving{0, wire.Preview{}}, true},
		"an old op":       {Arriving{0, prepare(1)}, false},
		"a later op":      {Arriving{0, prepare(3)}, false},
		"a backup's op":   {Arriving{2, prepare(2)}, false},
		"a backup's link": {Arriving{2, wire.Preview{}}, false},
		"a repair":        {Arriving{0, wire.Preview{Command: wire.CommandRepairPrepare}}, false},
		"a chunk":         {Arriving{0, wire.Preview{Command: wire.CommandCheckpointChunk}}, false},
	} {
		primary := newVoter(t, 0, 3, formatted)
		request := &wire.Request{Client: wire.ClientID{Lo: 1}, Number: 1, Operation: 200}
		v := newVoter(t, 1, 3, formatted)
		v.Step(Receive{Message: primary.Step(Receive{Message: request}).StorePrepares[0].Prepare})
		for range timeoutTicks {
			v.Step(tc.in)
			v.Step(Tick{})
		}
		assert.Equal(t, tc.counts, !v.wantsViewChange(), name)
	}
}

// A sender that repeats a chunk forever must not keep the transfer from the next peer.
func TestOnlyTheNextChunkRenewsTheTimeOfATransfer(t *testing.T) {
	t.Parallel()
	for offset, counts := range map[uint64]bool{0: false, 2: true} {
		r, ids := fetching(t)
		r.timers.transfer.backoff(r)
		r.Step(chunkOf(ids[3], offset))
		assert.Equal(t, counts, r.timers.transfer.attempts == 0, "offset %d", offset)
	}
}

// Of five replicas, the primary and one backup have an op. That backup's repeated acknowledgement
// commits nothing, so the primary must go on backing off.
func TestOnlyAnAcknowledgementThatCommitsEndsThePrimarysBackoff(t *testing.T) {
	t.Parallel()
	for second, counts := range map[wire.ReplicaID]bool{1: false, 2: true} {
		primary := newVoter(t, 0, 5, formatted)
		request := &wire.Request{Client: wire.ClientID{Lo: 1}, Number: 1, Operation: 200}
		id := primary.Step(Receive{Message: request}).StorePrepares[0].Prepare.Header.ID()
		primary.Step(PrepareStored{ID: id})
		acknowledge := func(from wire.ReplicaID) {
			primary.Step(Receive{Message: &wire.PrepareOK{
				Replica: from, Op: id.Op, PrepareChecksum: id.Checksum,
			}})
		}
		acknowledge(1)
		primary.timers.prepare.backoff(primary.Replica)
		acknowledge(second)
		assert.Equal(t, counts, primary.timers.prepare.attempts == 0, "replica %d", second)
	}
}

// A steady load brings later ops all the time, which must not delay the repair of an earlier one.
func TestOnlyTheBytesOfTheFirstMissingOpPostponeItsRepair(t *testing.T) {
	t.Parallel()
	for distance, counts := range map[int]bool{-1: false, 0: true, 1: false} {
		r, _ := behind(t)
		missing, lacks := r.firstMissing()
		require.True(t, lacks)
		r.timers.repair.left = 1
		r.Step(Arriving{2, wire.Preview{
			Command: wire.CommandPrepare, Op: wire.Op(int(missing) + distance),
		}})
		assert.Equal(t, counts, r.timers.repair.left > 1, "%d ops later", distance)
	}
}

// A sender that dies in the middle of a chunk must not keep the transfer from the next peer.
func TestTheBytesOfAChunkKeepItsSenderForOnlyOneTimeout(t *testing.T) {
	t.Parallel()
	r, _ := fetching(t)
	r.timers.transfer.backoff(r)
	r.Step(Arriving{2, wire.Preview{Command: wire.CommandCheckpointChunk}})
	for _, want := range []wire.ReplicaID{2, 2, 0} { // Each sender is asked twice.
		r.repeatTransfer()
		assert.Equal(t, want, r.transfer.sender)
	}
}
