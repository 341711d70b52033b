package vsr

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// What goes below the log is the prepare that the log names, and none of the same op: one that
// was superseded would be executed (R11).
func TestASupersededPrepareDoesNotGoBelowTheLog(t *testing.T) {
	t.Parallel()
	chain := chainOf(4)
	dead := *chain[1]
	dead.Header.UserID++
	dead.Seal()
	r := rebooted(t, Recovered{})
	adopts(r, chain[2].Header.ID(), logOf(chain[3:]), 4)
	arrive := func(p *wire.Prepare) {
		r.Step(Receive{Message: &wire.RepairPrepare{View: 3, Replica: 2, Prepare: *p}})
	}
	arrive(&dead)
	arrive(chain[2])
	require.Equal(t, chain[1].Header.ID(), r.log.base, "op 3 names its parent")
	arrive(chain[1])
	require.Equal(t, logOf(chain[1:]), r.log.headers)
}

// R9, R11: an answer has room for one body. It is the one that the log above the hole names, or the
// same question would get the same answer for ever.
func TestAHoleIsServedFromItsTop(t *testing.T) {
	t.Parallel()
	r, first := backupWith(t)
	r.config.Limits.RepairOps = 1
	top := prepareAfter(2, first.Header.Checksum)
	receiveAndStore(r, top)
	out := r.Step(Receive{Message: &wire.RequestPrepares{
		Replica: 2, FromOp: 1, ToOp: 2, Wanted: []wire.Checksum{wire.AnyPrepare, top.Header.Checksum},
	}})
	require.Equal(t, []Read{{IDs: []wire.PrepareID{top.Header.ID()}, To: 2}}, out.Reads)
}

// R12, R17: the header stays, the op is not one that never came, and nothing waits for its body.
func TestAHoleKeepsAHeaderWhoseBodyFindsNoRoom(t *testing.T) {
	t.Parallel()
	_, p := backupWith(t)
	r := running(t, 2)
	r.log.base, r.commitMax = p.Header.ID(), 1
	require.Len(t, r.Step(Receive{Message: &wire.RepairPrepare{Prepare: *p}}).StorePrepares, 1)
	r.Step(FillRefused{ID: p.Header.ID()})
	require.Equal(t, StopMissingBody, r.Stop())
	require.Equal(t, wire.Bits{false}, r.newVote().Nack)
	require.NotNil(t, r.Step(LeaveView{}).StoreSuperblock)
}

// A new node may fetch hundreds of thousands of ops, one message each, while its log also grows.
func TestClosingAHoleCopiesEachHeaderOnlyAFewTimes(t *testing.T) {
	t.Parallel()
	const ops = 1000
	chain := chainOf(2 * ops)
	r := rebooted(t, Recovered{})
	adopts(r, chain[ops-2].Header.ID(), logOf(chain[ops-1:ops]), ops)
	copied := 0
	for i := range ops - 1 {
		before := r.log.at(ops)
		below := chain[ops-2-i]
		r.Step(Receive{Message: &wire.RepairPrepare{View: 3, Replica: 2, Prepare: *below}})
		r.log.headers = append(r.log.headers, chain[ops+i].Header)
		if r.log.at(ops) != before {
			copied += len(r.log.headers)
		}
	}
	require.Equal(t, logOf(chain[:2*ops-1]), r.log.headers)
	require.Less(t, copied, 20*ops)
}

// The link delivers some ops in each tick, in order. It must stay busy, and carry few ops twice.
func TestAHoleIsFetchedInWholeWindowsAtEachBandwidth(t *testing.T) {
	t.Parallel()
	const ops, window = 3000, 256
	chain := chainOf(ops + 1)
	for _, opsPerTick := range []int{1, 5, 20, 100, window, 10 * window} {
		r := rebooted(t, Recovered{})
		r.config.Limits.RepairOps = window
		adopts(r, chain[ops-1].Header.ID(), logOf(chain[ops:]), ops+1)
		deliver := func(op wire.Op) {
			m := &wire.RepairPrepare{View: 3, Replica: 2, Prepare: *chain[op-1]}
			for _, fill := range slices.Clone(r.Step(Receive{Message: m}).StorePrepares) {
				r.Step(PrepareStored{ID: fill.Prepare.Header.ID()})
			}
		}
		deliver(ops + 1)
		r.timers.repair.soon()
		var link []wire.Op
		ticks, sent := 0, 0
		for ; r.hasHole() && ticks < 10*ops; ticks++ {
			r.heardFromPrimary()
			for _, m := range sentIn[*wire.RequestPrepares](r.Step(Tick{})) {
				for op := m.ToOp; op >= m.FromOp; op-- {
					link, sent = append(link, op), sent+1
				}
			}
			for n := min(opsPerTick, len(link)); n > 0; n-- {
				deliver(link[0])
				link = link[1:]
			}
			require.EqualValues(t, r.log.base.Op, r.Holdings().Missing)
		}
		require.Less(t, sent, ops*5/4, "%d ops a tick", opsPerTick)
		require.LessOrEqual(t, ticks, ops*5/4/min(opsPerTick, window), "%d ops a tick", opsPerTick)
	}
}

// The first answers of a window are lost, and the later ones fill the buffer.
func TestAFullBufferStillTakesTheTopOfAHole(t *testing.T) {
	t.Parallel()
	const top = 3 * RepairWindow
	chain := chainOf(top + 1)
	for lost := 1; lost < top; lost++ {
		r := rebooted(t, Recovered{})
		adopts(r, chain[top-1].Header.ID(), logOf(chain[top:]), top+1)
		for _, answer := range [][]*wire.Prepare{chain[:top-lost], chain[:top]} {
			for _, p := range slices.Backward(answer) {
				r.Step(Receive{Message: &wire.RepairPrepare{View: 3, Replica: 2, Prepare: *p}})
				require.LessOrEqual(t, len(r.below), RepairWindow)
			}
		}
		require.False(t, r.hasHole(), "%d were lost", lost)
	}
}

// A primary-elect has fetched most of a hole when its view change ends. It then adopts a log as a
// backup, and has that hole again.
func TestABackupReadsAHoleFromItsOwnJournalAsFastAsFromAPeer(t *testing.T) {
	t.Parallel()
	const ops, lacking, window = 3000, 100, 256
	chain := chainOf(ops + 1)
	r := rebooted(t, Recovered{Stored: idsOf(chain[lacking:])})
	r.config.Limits.RepairOps = window
	adopts(r, chain[ops-1].Header.ID(), logOf(chain[ops:]), ops+1)
	r.timers.repair.soon()
	var request *wire.RequestPrepares
	for ticks := 0; request == nil; ticks++ {
		require.LessOrEqual(t, ticks, ops*5/4/window)
		out := r.Step(Tick{})
		for request = asked(t, out); len(out.Reads) > 0; {
			answer := PreparesRead{To: out.Reads[0].To}
			for _, id := range out.Reads[0].IDs {
				answer.Prepares = append(answer.Prepares, chain[id.Op-1])
			}
			out = r.Step(answer)
		}
	}
	require.EqualValues(t, lacking, request.ToOp)
}
