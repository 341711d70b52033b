package broker

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

var (
	keepsUnread = protocol.TextOption(protocol.OptionKeepUnread, "true")
	oneSegment  = protocol.TextOption(protocol.OptionMaxTopicSize, "1 MiB")
)

// withSmallSegments returns a cluster whose topic has these options, and segments of five chunks.
func withSmallSegments(t *testing.T, nodes int, options ...protocol.Option) (*world, *client) {
	t.Helper()
	w := newWorld(t, nodes, func(w *world) { w.scheduled = true })
	c := w.processes[0].connect()
	require.Zero(t, c.do(protocol.OperationCreateStream, &protocol.CreateStream{Name: "s"}))
	for _, p := range w.processes { // It gives the log the level that keep_unread needs.
		w.processes[0].reportLevel(2, p.id)
		w.pass(20)
	}
	require.Zero(t, c.do(protocol.OperationCreateTopic, &protocol.CreateTopic{
		Stream: stream, Name: "t", Partitions: 1,
		Options: append(options, protocol.TextOption(protocol.OptionSegmentSize, "1 MiB")),
	}))
	return w, c
}

// fillSegments sends 15 chunks, which fill three segments.
func (c *client) fillSegments() {
	for range 15 {
		require.Zero(c.t, c.send(strings.Repeat("x", 200_000)))
	}
}

func (c *client) createGroup(name string) protocol.Consumer {
	require.Zero(c.t, c.do(protocol.OperationCreateGroup,
		&protocol.CreateGroup{Stream: stream, Topic: topic.Topic, Name: name}))
	return protocol.Consumer{Kind: protocol.Group, ID: protocol.Named(name)}
}

func (c *client) deleteGroup(group protocol.Consumer) {
	require.Zero(c.t, c.do(protocol.OperationDeleteGroup,
		&protocol.GroupRef{Stream: stream, Topic: topic.Topic, Group: group.ID}))
}

func TestKeepUnreadProtectsEachGroupFromItsCreation(t *testing.T) {
	t.Parallel()
	for name, option := range map[string]protocol.Option{
		"expiry":          protocol.TextOption(protocol.OptionExpiry, "1s"),
		"size":            protocol.TextOption(protocol.OptionMaxTopicSize, "1 MiB"),
		"delete segments": protocol.TextOption(protocol.OptionCompression, "none"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, c := withSmallSegments(t, 1, keepsUnread, option)
			kept := func() int {
				if name == "delete segments" {
					require.Zero(t, c.do(protocol.OperationDeleteSegments,
						&protocol.DeleteSegments{Stream: stream, Topic: topic.Topic, Segments: 9}))
				}
				w.pass(300)
				count, _ := c.pollAs(aLoneReader, false)
				return count
			}
			first := c.createGroup("first")
			c.fillSegments()
			assert.Equal(t, 15, kept(), "before any commit")

			late := c.createGroup("late")
			require.Zero(t, c.do(protocol.OperationStoreOffset, storeOf(first, 14)))
			require.Zero(t, c.do(protocol.OperationStoreOffset, storeOf(aLoneReader, 14)))
			assert.Equal(t, 15, kept(), "other consumers have committed")

			c.deleteGroup(first) // The partition has one offset of a group, and the topic one group.
			assert.Equal(t, 15, kept(), "a deleted group has committed")

			require.Zero(t, c.do(protocol.OperationStoreOffset, storeOf(late, 7)))
			assert.Equal(t, 10, kept(), "the group has committed")

			require.Zero(t, c.do(protocol.OperationDeleteOffset,
				&protocol.DeleteOffset{GetOffset: storeOf(late, 0).GetOffset, Quorum: true}))
			assert.Equal(t, 10, kept(), "the group has been rewound")

			c.deleteGroup(late)
			assert.Less(t, kept(), 10, "no group is left")
		})
	}
}

// The offset's deletion waits for its quorum while the primary checks the partition.
func TestRetentionDoesNotGetBehindTheDeletionOfAnOffset(t *testing.T) {
	t.Parallel()
	w, c := withSmallSegments(t, 3, keepsUnread, oneSegment)
	group := c.createGroup("g")
	c.fillSegments()
	require.Zero(t, c.do(protocol.OperationStoreOffset, storeOf(aLoneReader, 14)))
	require.Zero(t, c.do(protocol.OperationStoreOffset, storeOf(group, 4)))
	primary := w.processes[w.processes[0].Group(firstPartition).Host().Standing().Primary]
	g, waited := primary.Group(firstPartition), 0
	w.loses = func(_, _ wire.ReplicaID, m wire.Message) bool {
		_, acknowledges := m.(*wire.PrepareOK)
		return acknowledges && waited < 5
	}
	w.afterTick = func() {
		if now := g.Host().Standing(); now.Head > now.CommitMax {
			waited, g.retention.checkDue = waited+1, true
		}
	}
	require.Zero(t, c.do(protocol.OperationDeleteOffset,
		&protocol.DeleteOffset{GetOffset: storeOf(group, 0).GetOffset, Quorum: true}))
	w.pass(300)
	require.Positive(t, waited)
	assert.GreaterOrEqual(t, primary.stats().Messages, uint64(10), "the group has read only five")
}

// All nodes restart from a checkpoint of the metadata that has a short expiry. The partition gets a
// primary before the metadata does.
func TestARestartedNodeDeletesNothingByOutdatedOptions(t *testing.T) {
	t.Parallel()
	w, c := withSmallSegments(t, 3, protocol.TextOption(protocol.OptionExpiry, "1s"))
	w.pass(50)
	for _, p := range w.processes {
		p.meta.group.Host().Cover()
	}
	w.pass(50)
	c.update(expiresAfter("7 days"))
	c.fillSegments()
	w.pass(300)

	w.loses = func(_, _ wire.ReplicaID, m wire.Message) bool {
		vote, is := m.(*wire.DoViewChange)
		return is && vote.Group == metadata.MetadataGroup
	}
	for _, p := range w.processes {
		p.boot()
	}
	w.pass(2000)
	require.Equal(t, vsr.StatusNormal, w.processes[0].Group(firstPartition).Host().Standing().Status)
	require.Equal(t, uint64(1e6), w.processes[0].Group(firstPartition).retention.desc.Options.Expiry)
	w.loses = nil
	w.pass(3000)
	assert.Equal(t, uint64(15), w.processes[0].stats().Messages)
}

func TestRetentionGoesOnWhileNewPartitionsWaitForSpace(t *testing.T) {
	t.Parallel()
	w, c := withSmallSegments(t, 1)
	c.fillSegments()
	p := w.processes[0]
	p.disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
		if op.Kind == memdisk.OperationWrite && strings.Contains(op.Path, "superblock") {
			return &memdisk.Fault{Err: storage.ErrFull}
		}
		return nil
	})
	c.do(protocol.OperationCreateTopic,
		&protocol.CreateTopic{Stream: stream, Name: "other", Partitions: 1})
	c.do(protocol.OperationUpdateTopic, &protocol.UpdateTopic{
		Stream: stream, Topic: topic.Topic, Name: "t", Options: []protocol.Option{oneSegment},
	})
	w.pass(300)
	require.NotEmpty(t, p.postponed)
	assert.Less(t, p.stats().Messages, uint64(15))
}
