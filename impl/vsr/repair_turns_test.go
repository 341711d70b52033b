package vsr

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// primaryWithOps returns a primary that has committed the given number of ops, and has one more.
// Its repair asks for two ops at a time.
func primaryWithOps(t *testing.T, committed wire.Op) *Replica {
	t.Helper()
	r := running(t, 0)
	r.config.Limits.RepairOps = 2
	for op := wire.Op(1); op <= committed+1; op++ {
		out := r.Step(Receive{Message: &wire.Request{
			Client: wire.ClientID{Lo: uint64(op)}, Session: 1, Number: 1, Operation: 240,
		}})
		id := out.StorePrepares[0].Prepare.Header.ID()
		r.Step(PrepareStored{ID: id})
		if op <= committed {
			r.Step(Receive{Message: &wire.PrepareOK{Replica: 1, Op: op, PrepareChecksum: id.Checksum}})
			r.Step(Executed{ID: id})
		}
	}
	require.Equal(t, committed, r.State().CommitMin)
	return r
}

// nextRequests returns the first op of each request for prepares, until the replica has sent so
// many or leaves its view. No peer answers.
func nextRequests(r *Replica, count int) (from []wire.Op) {
	for tick := 0; len(from) < count && r.transition == nil && tick < 100_000; tick++ {
		for _, m := range sentIn[*wire.RequestPrepares](r.Step(Tick{})) {
			from = append(from, m.FromOp)
		}
	}
	return from
}

func TestRepairAsksEachPeerForEachLostBodyInTurn(t *testing.T) {
	t.Parallel()
	r := primaryWithOps(t, 9)
	for _, op := range []wire.Op{9, 1, 5} {
		r.Step(PrepareLost{ID: r.log.identity(op)})
	}
	assert.Equal(t, []wire.Op{1, 1, 5, 5, 9, 9, 1, 1}, nextRequests(r, 8))
}

func TestAPrimaryStarvesOnlyAfterItHasAskedForItsUncommittedOp(t *testing.T) {
	t.Parallel()
	r := primaryWithOps(t, 9)
	r.Step(PrepareLost{ID: r.log.identity(1)})
	require.Equal(t, []wire.Op{1, 1, 1, 1, 1}, nextRequests(r, 5))
	r.Step(PrepareLost{ID: r.log.identity(10)})
	assert.Equal(t, []wire.Op{10, 10, 10, 10}, nextRequests(r, 9))
	assert.NotNil(t, r.transition, "the primary leaves its view")
}
