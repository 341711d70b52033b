package replica_test

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage/faultmatrix"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// struck is a cluster with a partition, whose last process has the disk of a fault matrix.
type struck struct {
	*cluster
	victim       *process
	machines     map[*process]*partition.Machine
	session      wire.SessionNumber
	acknowledged int
	failure      error
}

func newStruck(t *testing.T, disk *memdisk.Disk, replicas, files int) *struck {
	s := &struck{cluster: checkpointing(t, 1), machines: map[*process]*partition.Machine{}}
	s.processes = s.processes[:replicas]
	s.victim = s.processes[replicas-1]
	s.victim.disk = disk
	require.NoError(t, replica.Format(disk, clusterID))
	s.options = func(o *replica.Options) {
		o.Log = wal.Config{FileBytes: ringFileBytes, FilesMax: files}
	}
	s.config = func(c *replica.Config) { c.ReplicaCount, c.CheckpointOps = replicas, every }
	s.machine = func(p *process) statemachine.Machine {
		s.machines[p] = smallPartition(p.disk)
		return s.machines[p]
	}
	s.fatal = func(p *process, err error) { p.storage, s.failure = nil, err }
	s.boot()
	s.session = s.register(0)
	return s
}

// sends goes on until so many messages are acknowledged, or the storage fails.
func (s *struck) sends(t *testing.T, upTo int) {
	for tries := 0; s.acknowledged < upTo && s.failure == nil; tries++ {
		require.Less(t, tries, 1000, "message %d is never acknowledged", s.acknowledged+1)
		m := write(0, s.session, s.acknowledged+1, 0, 0)
		m.Operation, m.Body = protocol.OperationSend, sendBody(t, fmt.Sprint("message ", m.Number))
		s.replies = nil
		s.primary(0).hosts[0].Request(m)
		s.ticks(1)
		if n := len(s.replies); n > 0 && s.replies[n-1].Status == 0 {
			s.acknowledged = int(s.replies[n-1].Number)
		}
	}
}

// check boots the victim. It has the old checkpoint or the new one, and then each message once:
// those that were acknowledged, and more behind them.
func (s *struck) check(t *testing.T, old, next wire.Op) error {
	s.failure, s.sent = nil, nil
	s.victim.boot()
	if at := s.victim.hosts[0].Checkpoint().Op; at != old && at != next {
		return fmt.Errorf("checkpoint at op %d, expected %d or %d", at, old, next)
	}
	s.ticks(60)
	if has := s.machines[s.victim].Stats().Next; has < uint64(s.acknowledged) {
		return fmt.Errorf("%d messages, and %d were acknowledged", has, s.acknowledged)
	}
	s.sends(t, s.acknowledged+2)
	s.ticks(20)
	answer, err := s.victim.hosts[0].Query(uint32(protocol.CodePoll), protocol.MustAppend(nil,
		&protocol.Poll{
			Consumer: protocol.Consumer{Kind: protocol.Single, ID: protocol.ID(1)},
			Stream:   protocol.ID(1), Topic: protocol.ID(1), Partition: protocol.InPartition(0),
			Strategy: protocol.FromOffset, Count: 100,
		}))
	var polled protocol.PollReply
	if err == nil {
		err = protocol.Decode(answer, &polled)
	}
	if err == nil && int(polled.Count) != s.acknowledged {
		err = fmt.Errorf("%d messages can be read, expected %d", polled.Count, s.acknowledged)
	}
	return err
}

// R14, R17, R21: the fault matrix over hosts and lanes as a server has them. A replica that is
// alone has no peer that could make up for what it loses.
func TestTheMatrixOfAHostLosesNothing(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		replicas, files int
		old, next       wire.Op
		prepare         func(*testing.T, *struck)
		act             func(*testing.T, *struck)
		done            func(*process) bool
	}{
		"a partition's checkpoint and release": {
			1, ringFiles, every, 2 * every,
			func(t *testing.T, s *struck) { s.sends(t, 2*every-3) },
			func(t *testing.T, s *struck) { s.sends(t, 2*every) },
			func(p *process) bool { return p.hosts[0].Checkpoint().Op == 2*every },
		},
		"a move": {
			1, 3, 0, 0,
			func(t *testing.T, s *struck) { s.sends(t, every/2) },
			func(_ *testing.T, s *struck) {
				for range 2 * every {
					if s.failure == nil && s.victim.storage.Moved() == 0 {
						s.victim.hosts[0].RepeatState()
						s.settle()
					}
				}
			},
			func(p *process) bool { return p.storage.Moved() > 0 },
		},
		"an install": {
			3, ringFiles, 0, 2 * every,
			func(t *testing.T, s *struck) {
				s.victim.kill(false)
				s.sends(t, 2*every) // The primary keeps the log of one interval for a backup.
				s.victim.boot()
			},
			func(_ *testing.T, s *struck) { s.ticks(5) },
			func(p *process) bool { return p.hosts[0].Counters().Installed > 0 },
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			result := faultmatrix.Run(faultmatrix.Subject{
				Name: name, TornBytes: memdisk.SectorBytes,
				New: func(disk *memdisk.Disk) (faultmatrix.Trial, error) {
					s := newStruck(t, disk, tc.replicas, tc.files)
					tc.prepare(t, s)
					return faultmatrix.Trial{
						Act: func() error {
							if tc.act(t, s); s.failure == nil && !tc.done(s.victim) {
								return fmt.Errorf("%s has not come about", name)
							}
							return s.failure
						},
						Check: func(error) error { return s.check(t, tc.old, tc.next) },
					}, nil
				},
			}, 1, 1)
			assert.Empty(t, result.Failures)
			assert.Greater(t, result.Cases, 300)
			t.Attr("fault_cases", strconv.Itoa(result.Cases))
		})
	}
}
