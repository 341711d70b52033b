package broker

import (
	"context"
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// leveledNetwork is a network whose second peer reports a given feature level.
type leveledNetwork struct {
	*process
	peer, required uint8
}

func (n *leveledNetwork) RequireLevel(level uint8) { n.required = level }

func (n *leveledNetwork) PeerLevel(id wire.ReplicaID) uint8 {
	if id == 2 {
		return n.peer
	}
	return metadata.LevelMax()
}

func TestOnlyTheRootEnablesALevelAndOnlyOneThatAllNodesHave(t *testing.T) {
	t.Parallel()
	w, highest := newWorld(t, 3), metadata.LevelMax()
	p := w.processes[0]
	c := p.connect()
	c.createTopic()
	network := &leveledNetwork{process: p, peer: highest - 1}
	p.env.Network = network
	request := func(body ...byte) ([]byte, protocol.Status) {
		answer, status := c.level(t.Context(), body)
		w.pass(100)
		return answer, status
	}
	request(highest)
	answer, _ := request()
	require.Less(t, answer[1], highest, "a peer lacks the level")
	assert.Equal(t, []byte{highest, highest, highest - 1}, answer[2:])

	network.peer, c.user = highest, metadata.RootID+1
	_, status := request(highest)
	assert.Equal(t, protocol.StatusUnauthorized, status)
	_, status = request()
	assert.Equal(t, protocol.StatusOK, status, "any user may look")

	c.user = metadata.RootID
	request(highest)
	answer, _ = request()
	assert.Equal(t, []byte{highest, highest}, answer[:2])
	assert.Equal(t, highest, network.required)
	pinned, err := datadir.Level(p.disk)
	require.NoError(t, err)
	assert.Equal(t, highest, pinned)
}

func TestANewClusterProposesTheHighestLevelUnlessAPeerLacksIt(t *testing.T) {
	t.Parallel()
	highest := metadata.LevelMax()
	for peer, want := range map[uint8]bool{0: true, highest - 1: false, highest: true} {
		w := newWorld(t, 3)
		p := w.processes[0]
		p.env.Network = &leveledNetwork{process: p, peer: peer}
		w.pass(50)
		p.proposeInitialLevel()
		w.pass(50)
		assert.Equal(t, want, p.meta.levels.Load().Proposed == highest, "peer at %d", peer)
	}
}

// A new cluster is ready before all its nodes have confirmed the level. None needs an upgrade.
func TestAChangeOfMembersSaysWhatItsLevelWaitsFor(t *testing.T) {
	t.Parallel()
	p := newWorld(t, 3).processes[0]
	for proposed, advice := range map[uint8]string{1: "upgrade all nodes", 2: "try again"} {
		p.meta.levels.Store(&metadata.Levels{Enabled: 1, Proposed: proposed})
		assert.Contains(t, p.editRefusal(members.Request{Action: members.ActionAdd}), advice)
	}
}

func exportRequest(group wire.GroupID, at uint64) []byte {
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(nil, uint64(group)), at)
}

func TestABackupHasAllCommittedOpsAndIsClosedAtItsEnd(t *testing.T) {
	t.Parallel()
	w, c := withTopic(t)
	committed := w.processes[1].Group(firstPartition).Host().Standing().CommitMax
	var data []byte
	for size := uint64(1); uint64(len(data)) < size; {
		answer, status := c.backup(t.Context(), exportRequest(firstPartition, uint64(len(data))))
		require.Zero(t, status)
		require.Greater(t, len(answer), 16)
		assert.GreaterOrEqual(t, wire.Op(binary.LittleEndian.Uint64(answer)), committed)
		size, data = binary.LittleEndian.Uint64(answer[8:]), append(data, answer[16:]...)
		require.LessOrEqual(t, uint64(len(data)), size)
		assert.Equal(t, uint64(len(data)) < size, c.export.image != nil)
	}
	assert.Contains(t, string(data), "first")
}

func TestABackupIsRefusedWithItsReason(t *testing.T) {
	t.Parallel()
	w, c := withTopic(t)
	statusOf := func(body []byte) protocol.Status {
		_, status := c.backup(t.Context(), body)
		return status
	}
	require.Zero(t, c.do(protocol.OperationDeleteTopic, topic))
	w.pass(100)
	assert.Equal(t, protocol.StatusInvalidFormat, statusOf(make([]byte, 15)))
	assert.Equal(t, protocol.StatusPartitionNotFound, statusOf(exportRequest(firstPartition, 0)))
	assert.Equal(t, protocol.StatusNotAccepted, statusOf(exportRequest(firstPartition+1, 0)))
	c.user = metadata.RootID + 1
	assert.Equal(t, protocol.StatusUnauthorized, statusOf(exportRequest(0, 0)))
}

func TestALevelThatAFullDiskCannotRecordIsTriedAgain(t *testing.T) {
	t.Parallel()
	p := newWorld(t, 1).processes[0]
	p.disk.Inject(func(memdisk.Operation) *memdisk.Fault {
		return &memdisk.Fault{Err: storage.ErrFull}
	})
	again, err := p.holdLevel(metadata.Levels{Proposed: metadata.LevelMax()})
	require.NoError(t, err)
	assert.True(t, again)
	assert.False(t, p.runtime.Holds(metadata.LevelMax()))
}

// watchedShard calls before ahead of each function that it runs. An error of before is returned
// after the function has run, as [Shard.Do] allows.
type watchedShard struct {
	groups.Shard
	before func() error
}

func (s watchedShard) Do(_ context.Context, f func()) error {
	err := s.before()
	f()
	return err
}

func TestABackupStopsWaitingForItsCheckpointAtOnce(t *testing.T) {
	t.Parallel()
	for name, interrupt := range map[string]func(*Group, context.CancelFunc) error{
		"the shard has stopped": func(*Group, context.CancelFunc) error { return context.Canceled },
		"the group was closed":  func(g *Group, _ context.CancelFunc) error { return g.runtime.Close() },
		"the client has gone":   func(_ *Group, leave context.CancelFunc) error { leave(); return nil },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, c := withTopic(t)
			ctx, leave := context.WithCancel(t.Context())
			defer leave()
			const firstLook = 2 // The call before it pins the segments.
			g, calls := w.processes[1].Group(firstPartition), 0
			g.shard = watchedShard{g.shard, func() error {
				calls++
				require.LessOrEqual(t, calls, firstLook, "the backup still waits")
				if calls < firstLook {
					return nil
				}
				return interrupt(g, leave)
			}}
			_, status := c.backup(ctx, exportRequest(firstPartition, 0))
			assert.Equal(t, protocol.StatusNotAccepted, status)
			assert.Equal(t, firstLook, calls)
		})
	}
}

func TestLevelsAreReportedOnlyFromCurrentMetadata(t *testing.T) {
	t.Parallel()
	type loss = func(from, to wire.ReplicaID, m wire.Message) bool
	for name, tc := range map[string]struct {
		lose   func(w *world) loss
		unseen wire.Op // How many ops the client has seen that this node will not get.
		want   protocol.Status
	}{
		"the primary answers late": {want: protocol.StatusOK, lose: func(w *world) loss {
			until := w.now + groups.RetryPause/2
			return func(_, _ wire.ReplicaID, m wire.Message) bool {
				return m.Command() == wire.CommandReply && w.now < until
			}
		}},
		"the primary does not answer": {
			want: protocol.StatusNotAccepted, lose: func(*world) loss { return isReply },
		},
		"the node is behind the client": {
			want: protocol.StatusNotAccepted, unseen: 100, lose: func(*world) loss { return nil },
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, c := withTopic(t)
			w.loses = tc.lose(w)
			c.seen += tc.unseen
			ctx, cancel := w.WithTimeout(t.Context(), deadline)
			defer cancel()
			_, status := c.level(ctx, nil)
			assert.Equal(t, tc.want, status)
		})
	}
}
