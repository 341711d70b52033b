package replica_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// Besides the state machine, a host takes the client table, the member list and the time of the
// last op from a checkpoint. Only a primary acts on some of those, so the host that has restored
// them must lead the rest of the log.

// history is a cluster that runs a fixed list of requests, and what its last process has seen.
type history struct {
	*cluster
	// heard is the version of the last member list that the host has reported.
	heard uint64
	// restored is the op of the last checkpoint that the host has reported.
	restored wire.Op
	// timestamp is that of the last op that any host has executed first.
	timestamp uint64
	// executed is that op.
	executed wire.Op
}

func newHistory(t *testing.T) *history {
	t.Helper()
	h := &history{cluster: checkpointing(t, 1)}
	h.config = func(c *replica.Config) {
		c.Sessions.Capacity, c.CheckpointOps, c.OnMembers = 2, 1000, func(*members.List) {}
		c.OnExecute = func(header *wire.PrepareHeader, _ []clienttable.Answer) {
			if header.Op > h.executed {
				require.Greater(t, header.Timestamp, h.timestamp, "op %d", header.Op)
				h.executed, h.timestamp = header.Op, header.Timestamp
			}
		}
		if c.Replica == 2 {
			h.heard = 0
			c.OnMembers = func(list *members.List) { h.heard = list.Version }
			c.OnRestore = func(id wire.PrepareID) { h.restored = id.Op }
		}
	}
	h.now = 1 << 50
	h.boot()
	return h
}

// requestsOfHistory take one op each. The third client evicts the second, which was used less
// recently than the first. One list comes too late to succeed.
func requestsOfHistory() []*wire.Request {
	list := func(version uint64, cluster string) *wire.Request {
		l := members.Founders(cluster, []members.Address{{Mesh: "a:1"}, {Mesh: "b:1"}, {Mesh: "c:1"}})
		l.Version = version
		return &wire.Request{Operation: members.OperationList, Body: l.Encode()}
	}
	return []*wire.Request{
		registration(0, 1), registration(0, 2), write(0, 1, 1, 1, 10), list(1, "first"),
		registration(0, 3), list(1, "late"), write(0, 1, 2, 1, 20), list(2, "second"),
		write(0, 1, 3, 2, 30),
	}
}

// seenAt is what the last process has after an op.
type seenAt struct {
	state   wire.Checksum
	members *members.List
	heard   uint64
}

func (h *history) seen() seenAt {
	host := h.processes[2].hosts[0]
	return seenAt{host.Sessions().Checksum(), host.ExecutedMembers(), h.heard}
}

func (h *history) execute(requests ...*wire.Request) {
	for _, m := range requests {
		primary := h.primary(0).hosts[0]
		primary.Request(m)
		h.settle()
		primary.Announce()
		h.settle()
	}
}

// restart lets some processes take a checkpoint, and boots them from it.
func (h *history) restart(processes ...*process) {
	for _, p := range processes {
		for !p.hosts[0].Cover() {
			h.ticks(1)
		}
	}
	for _, p := range processes {
		p.kill(true)
		p.boot()
	}
}

// leadAtLastProcess also sets the clock back, so that only the checkpoint tells the time.
func (h *history) leadAtLastProcess() {
	h.now = 0
	for h.primary(0).id != 2 {
		h.primary(0).hosts[0].LeaveView()
		h.ticks(5)
	}
}

// R21, R30.
func TestAHostThatRestoresAtAnyOpLeadsAsIfItHadExecutedAll(t *testing.T) {
	t.Parallel()
	requests, whole := requestsOfHistory(), newHistory(t)
	want := []seenAt{whole.seen()}
	for _, m := range requests {
		whole.execute(m)
		want = append(want, whole.seen())
	}
	require.EqualValues(t, len(requests), whole.executed)
	require.EqualValues(t, 2, whole.heard)
	for op := 1; op < len(requests); op++ {
		for _, missed := range []int{0, (op + 1) / 2} {
			t.Run(fmt.Sprintf("at op %d, after missing %d ops", op, missed), func(t *testing.T) {
				h := newHistory(t)
				h.execute(requests[:op-missed]...)
				if missed == 0 {
					h.restart(h.processes...)
				} else {
					h.processes[2].kill(false)
					h.execute(requests[op-missed : op]...)
					h.restart(h.processes[:2]...)
					h.processes[2].boot()
				}
				h.leadAtLastProcess()
				require.EqualValues(t, op, h.restored)
				require.Equal(t, want[op], h.seen())
				for next := op; next < len(requests); next++ {
					h.execute(requests[next])
					require.Equal(t, want[next+1], h.seen(), "op %d", next+1)
				}
			})
		}
	}
}
