package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

// restartFromCheckpoints lets some processes cover all their ops by checkpoints, and boots them.
func (w *world) restartFromCheckpoints(processes ...*process) {
	w.pass(60) // The backups learn of the last commit.
	for _, p := range processes {
		for _, g := range p.hosted {
			for !g.Host().Cover() {
				w.pass(1)
			}
		}
	}
	for _, p := range processes {
		p.boot()
	}
}

// derivedFromLog is what a broker keeps beside its state machines, and renews with each op.
type derivedFromLog struct {
	published uint64
	levels    metadata.Levels
	// executed and digested are the last op of each group, as waiting requests and digests see it.
	executed [2]wire.Op
	digested [2]wire.PrepareID
	// next is the partition's next offset, as polls and metrics see it.
	next uint64
}

func (p *process) derived() derivedFromLog {
	d := derivedFromLog{
		published: p.meta.op.Load(), levels: *p.meta.levels.Load(),
		next: p.Group(firstPartition).retention.counters.next.Load(),
	}
	for id := range d.executed {
		g := p.Group(wire.GroupID(id))
		d.executed[id], d.digested[id] = g.executed.get(), g.digests.executed
	}
	return d
}

// No op follows the checkpoint, so the restore alone must set all of it. A checkpoint does not list
// its revisions, so the node must assume each kind (R22).
func TestABrokerThatRestoresCheckpointsDerivesWhatItsPeersHaveExecuted(t *testing.T) {
	t.Parallel()
	for name, fetches := range map[string]bool{"at its boot": false, "from a peer": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, admin := withTopic(t)
			late, others := w.processes[2], w.processes[:2]
			w.pass(60)
			late.stopped = fetches
			require.Zero(t, admin.do(protocol.OperationCreatePartitions,
				&protocol.ChangePartitions{Stream: stream, Topic: topic.Topic, Count: 1}))
			require.Zero(t, admin.do(protocol.OperationDeletePartitions,
				&protocol.ChangePartitions{Stream: stream, Topic: topic.Topic, Count: 1}))
			require.Zero(t, admin.do(protocol.OperationPurgeTopic, topic))
			require.Zero(t, admin.send("second"))
			w.pass(200)
			peer := others[0]
			want, revised := peer.derived(), peer.meta.revisions.latest.get()
			removed := peer.meta.revisions.latestRemoval.get()
			require.NotZero(t, removed)

			if fetches {
				w.restartFromCheckpoints(others...)
				late.stopped = false
				for tries := 0; late.Group(firstPartition).Host().Counters().Installed == 0 ||
					late.Group(metadata.MetadataGroup).Host().Counters().Installed == 0; tries++ {
					require.Less(t, tries, 5000, "the node fetches no checkpoints")
					w.pass(1)
				}
			} else {
				w.restartFromCheckpoints(late)
				require.NoError(t, late.applyChanges(t.Context())) // It starts the partition.
			}
			assert.Equal(t, want, late.derived())
			assert.GreaterOrEqual(t, late.Group(firstPartition).floor(), revised)
			assert.GreaterOrEqual(t, late.meta.revisions.latest.get(), revised)
			assert.GreaterOrEqual(t, late.meta.revisions.latestRemoval.get(), removed)
		})
	}
}
