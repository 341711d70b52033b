package broker

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
)

var (
	packers      = &protocol.GroupRef{Stream: stream, Topic: topic.Topic, Group: protocol.Named("g")}
	asPackers    = protocol.Consumer{Kind: protocol.Group, ID: packers.Group}
	aLoneReader  = protocol.Consumer{Kind: protocol.Single, ID: protocol.Named("lone")}
	createsGroup = &protocol.CreateGroup{Stream: stream, Topic: topic.Topic, Name: "g"}
)

func storeOf(who protocol.Consumer, offset uint64) *protocol.StoreOffset {
	return &protocol.StoreOffset{Offset: offset, Quorum: true, GetOffset: protocol.GetOffset{
		Consumer: who, Stream: stream, Topic: topic.Topic, Partition: protocol.InPartition(0),
	}}
}

// pollAs returns how many messages the first partition shows, or why it shows none.
func (c *client) pollAs(who protocol.Consumer, autoCommit bool) (int, protocol.Status) {
	c.t.Helper()
	return c.countPolled(&wire.Request{
		Client: c.client, Session: c.session, Number: 1, Operation: wire.OperationNonReplicated,
		Code: uint32(protocol.CodePoll.Linearizable()),
		Body: protocol.MustAppend(nil, &protocol.Poll{
			Consumer: who, Stream: stream, Topic: topic.Topic, Partition: protocol.InPartition(0),
			Strategy: protocol.FromFirst, Count: 100, AutoCommit: autoCommit,
		}),
	})
}

func (p *process) stats() partition.Stats {
	return p.Group(firstPartition).retention.machine.Stats()
}

// enableLevel2 has every node report that it holds the level.
func (w *world) enableLevel2() {
	for _, p := range w.processes {
		for _, machine := range w.processes {
			machine.meta.machine.Execute(&wire.Prepare{
				Header: wire.PrepareHeader{Operation: metadata.OperationLevel},
				Body:   []byte{2, byte(p.id), byte(len(w.processes))},
			})
		}
	}
}

func TestAnybodyStoresTheOffsetOfAGroupWhileItHasNoMembers(t *testing.T) {
	t.Parallel()
	w, c := withTopic(t)
	require.Zero(t, c.do(protocol.OperationCreateGroup, createsGroup))
	require.Zero(t, c.do(protocol.OperationStoreOffset, storeOf(asPackers, 0)))
	member := w.processes[2].connect()
	require.Zero(t, member.do(protocol.OperationJoinGroup, packers))
	assert.Equal(t, protocol.StatusMemberNotFound,
		c.do(protocol.OperationStoreOffset, storeOf(asPackers, 0)))
	require.Zero(t, member.do(protocol.OperationLeaveGroup, packers))
	assert.Zero(t, c.do(protocol.OperationStoreOffset, storeOf(asPackers, 0)))
}

func TestThePartitionsFreeTheOffsetsOfADeletedGroupOnly(t *testing.T) {
	t.Parallel()
	w, c := withTopic(t)
	require.Zero(t, c.do(protocol.OperationStoreOffset, storeOf(aLoneReader, 0)))
	for round := range 3 {
		require.Zero(t, c.do(protocol.OperationCreateGroup, createsGroup))
		require.Zero(t, c.do(protocol.OperationStoreOffset, storeOf(asPackers, 0)))
		if round < 2 {
			require.Zero(t, c.do(protocol.OperationDeleteGroup, packers))
		}
	}
	w.pass(300)
	for _, p := range w.processes {
		assert.Equal(t, 2, p.stats().Consumers)
	}
}

func TestAnAutoCommitBeyondTheLimitOfOffsetsRefusesThePoll(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	p := w.processes[0]
	c := p.connect()
	c.createTopic()
	require.Zero(t, c.send("first"))
	for id := range uint32(partition.ConsumersMax) {
		p.Group(firstPartition).Host().Sessions().Machine().Execute(&wire.Prepare{
			Header: wire.PrepareHeader{Operation: protocol.OperationStoreOffset},
			Body: protocol.MustAppend(nil,
				storeOf(protocol.Consumer{Kind: protocol.Single, ID: protocol.ID(id)}, 0)),
		})
	}
	_, status := c.pollAs(aLoneReader, true)
	assert.Equal(t, protocol.StatusTooManyOffsets, status)
	frame, err := c.Serve(t.Context(), wire.AppendClientRequest(nil, &wire.Request{
		Client: c.client, Session: c.session, Number: c.last, Operation: protocol.OperationStoreOffset,
		Body: protocol.MustAppend(nil, storeOf(aLoneReader, 0)),
	}))
	require.NoError(t, err)
	assert.Equal(t, protocol.Reject(nil, protocol.StatusTooManyOffsets), frame[wire.HeaderBytes:])
	count, _ := c.pollAs(protocol.Consumer{Kind: protocol.Single, ID: protocol.ID(7)}, true)
	assert.Equal(t, 1, count, "a consumer that has an offset goes on")
}

func TestKeepUnreadStopsEveryKindOfRetentionAtTheLowestOffset(t *testing.T) {
	t.Parallel()
	for name, option := range map[string]protocol.Option{
		"expiry":          protocol.TextOption(protocol.OptionExpiry, "1s"),
		"size":            protocol.TextOption(protocol.OptionMaxTopicSize, "1 MiB"),
		"delete segments": protocol.TextOption(protocol.OptionCompression, "none"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, 1)
			p := w.processes[0]
			c := p.connect()
			create := &protocol.CreateTopic{Stream: stream, Name: "t", Partitions: 1}
			create.Options = []protocol.Option{
				protocol.TextOption(protocol.OptionSegmentSize, "1 MiB"),
				protocol.TextOption(protocol.OptionKeepUnread, "true"), option,
			}
			require.Zero(t, c.do(protocol.OperationCreateStream, &protocol.CreateStream{Name: "s"}))
			c.do(protocol.OperationCreateTopic, create)
			require.Empty(t, p.meta.machine.Groups(), "below feature level 2")
			w.enableLevel2()
			require.Zero(t, c.do(protocol.OperationCreateTopic, create))
			for i := range 15 { // Five fill a segment.
				require.Zero(t, c.send(strings.Repeat("x", 200_000)))
				if i == 0 {
					require.Zero(t, c.do(protocol.OperationStoreOffset, storeOf(aLoneReader, 0)))
				}
			}
			for stored, kept := range []int{15, 10, 5} {
				require.Zero(t, c.do(protocol.OperationStoreOffset,
					storeOf(aLoneReader, uint64(7*stored))))
				if name == "delete segments" {
					require.Zero(t, c.do(protocol.OperationDeleteSegments,
						&protocol.DeleteSegments{Stream: stream, Topic: topic.Topic, Segments: 9}))
				}
				w.pass(300)
				count, _ := c.pollAs(aLoneReader, false)
				assert.Equal(t, kept, count)
			}
			restored := metadata.New(metadata.DefaultLimits())
			require.NoError(t, restored.Restore(p.meta.machine.AppendSnapshot(nil)))
			assert.True(t, restored.Groups()[0].Options.KeepUnread)
		})
	}
}

func TestAnOffsetRequestNamesTheMissingPartitionOrGroup(t *testing.T) {
	t.Parallel()
	_, c := withTopic(t)
	ask := storeOf(aLoneReader, 0).GetOffset
	ask.Partition = protocol.InPartition(99)
	assert.EqualValues(t, protocol.StatusPartitionNotFound,
		c.query(protocol.CodeGetOffset, &ask).Status)
	unknown := protocol.Consumer{Kind: protocol.Group, ID: protocol.ID(7)}
	assert.Equal(t, protocol.StatusGroupIDNotFound,
		c.do(protocol.OperationStoreOffset, storeOf(unknown, 0)))
}
