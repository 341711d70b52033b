package sim

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// spoiled is one thing that a replica does in a sound run and must not, or leaves out.
type spoiled struct {
	want  string
	spoil func(*simulation)
}

// fails demands that each is found, as what it is.
func fails(t *testing.T, cases map[string]spoiled) {
	t.Helper()
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := warmUp(t)
			tc.spoil(s)
			s.requireFailure(t, tc.want)
		})
	}
}

func TestEachCheckOfAdoptionFails(t *testing.T) {
	t.Parallel()
	fails(t, map[string]spoiled{
		"the answer to a probe after another way back": {FailIncarnation, func(s *simulation) {
			s.check.onEvent(1, &vsr.Event{
				Action: vsr.ActionReceiveStartView, Incarnation: wire.Incarnation{Hi: 9, Lo: 9},
			})
		}},
		"what is held is not acknowledged": {FailOwed, func(s *simulation) {
			s.check.replicas[1].adopting = adopting{now: true}
			s.check.stepped(1)
		}},
		"what is released is not said to be committed": {FailOwed, func(s *simulation) {
			d := s.check.disk(1)
			d.records = append(d.records, &walRecord{
				durable: true, state: &vsr.StateRecord{Base: committedID(s, 5)},
			})
			s.check.replicas[1].adopting = adopting{now: true, commit: 4}
			s.check.stepped(1)
		}},
	})
}

func TestEachCheckOfWritesFails(t *testing.T) {
	t.Parallel()
	begin := func(s *simulation, replica int, r *walRecord) {
		s.check.begins(replica, []write{{kind: writeRecord, record: r}})
	}
	fails(t, map[string]spoiled{
		"an op is stored that is released": {FailBound, func(s *simulation) {
			s.check.replicas[1].transfer.checkpoint = 3
			begin(s, 1, &walRecord{
				prepare: &vsr.StorePrepare{Prepare: s.check.disk(1).read(committedID(s, 3))},
			})
		}},
		"a pipeline overflows": {FailBound, func(s *simulation) {
			h := wire.PrepareHeader{Op: s.cluster.State(0).CommitMax + vsr.PipelineMax + 1}
			begin(s, 0, &walRecord{prepare: &vsr.StorePrepare{Prepare: &wire.Prepare{Header: h}}})
		}},
	})
}

func TestEachCheckOfRepairFails(t *testing.T) {
	t.Parallel()
	fails(t, map[string]spoiled{
		"too many prepares are read at once": {FailBound, func(s *simulation) {
			s.check.reads(0, &vsr.Read{To: 1, IDs: make([]wire.PrepareID, vsr.RepairWindow+1)})
		}},
		"the same peer is asked again and again": {FailOwed, func(s *simulation) {
			for range inRowMax + 1 {
				s.schedule.Now++
				s.check.sent(envelope(1, &wire.RequestPrepares{
					Cluster: ClusterID, Replica: 1, FromOp: 3, ToOp: 3,
					Wanted: []wire.Checksum{wire.AnyPrepare},
				}))
			}
		}},
		"too many bytes are read at once": {FailBound, func(s *simulation) {
			s.plan.limits.RepairBytes = 1
			s.check.reads(0, &vsr.Read{
				To: 1, IDs: []wire.PrepareID{committedID(s, 2), committedID(s, 3)},
			})
		}},
		"what is held is not served": {FailOwed, func(s *simulation) {
			s.check.arrived(0, &wire.RequestPrepares{
				Replica: 1, FromOp: 3, Wanted: []wire.Checksum{s.check.committed[2]},
			})
			s.check.stepped(0)
		}},
		"a checkpoint is installed during an execution": {FailTransfer, func(s *simulation) {
			s.cluster.members[1].executes = []wire.PrepareID{committedID(s, 2)}
			s.check.installs(1)
		}},
		"a checkpoint is fetched that nothing needs": {FailOwed, func(s *simulation) {
			s.ticking = true
			s.check.sent(envelope(1, &wire.RequestCheckpoint{
				Cluster: ClusterID, Replica: 1, Checkpoint: committedID(s, 2),
			}))
		}},
	})
}

func TestEachCheckOfWhoHasLostItsDiskFails(t *testing.T) {
	t.Parallel()
	lost := func(s *simulation) {
		s.check.disk(1).wiped = true
		s.check.replicas[1].rejoining = rejoining{answered: true, offered: 5}
	}
	fails(t, map[string]spoiled{
		"it goes back to an older view": {FailIncarnation, func(s *simulation) {
			lost(s)
			s.check.sent(envelope(1, &wire.ConfirmView{Cluster: ClusterID, Replica: 1, View: 4}))
		}},
		"it does not ask again": {FailOwed, func(s *simulation) {
			lost(s)
			s.check.sent(envelope(1, &wire.RequestStartView{Cluster: ClusterID, Replica: 1}))
			s.check.stepped(1)
		}},
	})
}

// A replica with a new disk may probe, and ask who is in the view that it was offered.
func TestAReplicaThatHasLostItsDiskMayComeBack(t *testing.T) {
	t.Parallel()
	s := warmUp(t)
	s.check.disk(1).wiped = true
	boot := s.cluster.incarnation(1)
	s.check.hears(1, &wire.StartView{View: 3, Incarnation: boot})
	s.check.sent(envelope(1, &wire.RequestStartView{Cluster: ClusterID, Replica: 1}))
	s.check.sent(envelope(1, &wire.ConfirmView{Cluster: ClusterID, Replica: 1, View: 3}))
	s.check.asksAgain(1)
	require.Nil(t, s.result.Failure)
}
