package node_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// shop is a stream with one topic, and a client of the library.
type shop struct {
	*client.Client
	client.Partition
	t   *testing.T
	ctx context.Context
	// onReply, if set, runs once when a reply has arrived. The connection then breaks.
	onReply atomic.Pointer[func()]
}

// lossy is a connection that loses a reply when its shop says so.
type lossy struct {
	net.Conn
	shop *shop
}

func (c lossy) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if lose := c.shop.onReply.Swap(nil); lose != nil {
		(*lose)()
		return 0, io.ErrUnexpectedEOF
	}
	return n, err
}

// visit opens another client of a stream.
func (p *processes) visit(t *testing.T, stream string) *shop {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	t.Cleanup(cancel)
	s := &shop{t: t, ctx: ctx, Partition: client.Partition{
		Stream: protocol.Named(stream), Topic: protocol.Named(topicName),
	}}
	var err error
	s.Client, err = client.Open(ctx, client.Options{
		Addresses: p.clients, User: "root", Password: rootPassword,
		Dial: func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
			return lossy{conn, s}, err
		},
	})
	require.NoError(t, err)
	t.Cleanup(s.Close)
	return s
}

// newShop creates a stream named after the test, with a topic of so many partitions.
func (p *processes) newShop(t *testing.T, partitions uint32, options ...protocol.Option) *shop {
	t.Helper()
	s := p.visit(t, t.Name())
	_, err := s.CreateStream(s.ctx, t.Name())
	require.NoError(t, err)
	s.createTopic(partitions, options...)
	return s
}

func (s *shop) createTopic(partitions uint32, options ...protocol.Option) {
	s.t.Helper()
	_, err := s.CreateTopic(s.ctx, s.Partition.Stream, topicName, partitions, options...)
	require.NoError(s.t, err)
}

// put sends a batch of count messages "prefix-N".
func (s *shop) put(prefix string, count int, repeat bool) {
	s.t.Helper()
	var b batch.Builder
	for n := range count {
		require.NoError(s.t, b.Append(batch.Message{Payload: fmt.Appendf(nil, "%s-%d", prefix, n)}))
	}
	_, err := s.Send(s.ctx, s.Partition, b.Bytes(), repeat)
	require.NoError(s.t, err)
}

func payloads(messages []client.Message) []string {
	return lists.Map(messages, func(m client.Message) string { return string(m.Payload) })
}

// all polls the whole partition.
func (s *shop) all() []string {
	s.t.Helper()
	polled, err := s.Poll(s.ctx, s.Partition, protocol.Consumer{},
		client.PollFrom{Strategy: protocol.FromFirst}, 1000, false, client.Linearizable)
	require.NoError(s.t, err)
	return payloads(polled.Messages)
}

// join creates the consumer group "g" and joins it.
func (s *shop) join() (protocol.GroupRef, protocol.Consumer) {
	s.t.Helper()
	group := protocol.GroupRef{
		Stream: s.Partition.Stream, Topic: s.Partition.Topic, Group: protocol.Named("g"),
	}
	_, err := s.CreateGroup(s.ctx, group.Stream, group.Topic, "g")
	require.NoError(s.t, err)
	require.NoError(s.t, s.JoinGroup(s.ctx, group))
	return group, protocol.Consumer{Kind: protocol.Group, ID: group.Group}
}

func TestProcessDeliveryIsKept(t *testing.T) {
	t.Parallel()
	p := newProcessesAs(t, 3, layout{more: func(int) string {
		return fmt.Sprintf("[clients]\nsessions_max = %d\n", smallTable)
	}})
	p.startAll()
	for _, tc := range []struct {
		name string
		run  func(*testing.T, *processes)
	}{
		{"deleting more partitions than exist is refused", deletesTooMany},
		{"a poll with auto-commit is not repeated", losesAutoCommitReply},
		{"a consumer notices that its topic was created again", consumesRecreatedTopic},
		{"only the assigned member stores a group's offset", storesGroupOffset},
		{"logins evict no group member", floodsLogins},
		{"messages expire in the newest segment", expiresInNewestSegment},
		{"a producer outlives its session", evictsProducer},
		{"pipelined sends are appended once", pipelinesSends},
		{"a resent batch is appended once", resendsBatch}, // It kills a node, so it is last.
	} {
		t.Run(tc.name, func(t *testing.T) { tc.run(t, p) })
	}
}

const smallTable = 16

func deletesTooMany(t *testing.T, p *processes) {
	s, admin := p.newShop(t, 3), newTester(p.clients, rootPassword)
	defer admin.leave()
	remove := func(count uint32) (left uint32, err error) {
		_, err = admin.do(protocol.CodeDeletePartitions, &protocol.ChangePartitions{
			Stream: s.Partition.Stream, Topic: s.Partition.Topic, Count: count,
		})
		topic, _, asked := s.Client.Topic(s.ctx, s.Partition.Stream, s.Partition.Topic,
			client.Linearizable)
		require.NoError(t, asked)
		return topic.Partitions, err
	}
	left, err := remove(4)
	require.ErrorIs(t, err, client.StatusError(protocol.StatusInvalidPartitions))
	assert.EqualValues(t, 3, left)
	left, err = remove(3)
	require.NoError(t, err)
	assert.Zero(t, left)
}

func losesAutoCommitReply(t *testing.T, p *processes) {
	s := p.newShop(t, 1)
	s.put("m", 300, false)
	poll := func() (client.Polled, error) {
		return s.Poll(s.ctx, s.Partition, protocol.Consumer{Kind: protocol.Single, ID: protocol.ID(1)},
			client.PollFrom{Strategy: protocol.FromNext}, 100, true, client.Linearizable)
	}
	_, err := poll()
	require.NoError(t, err)
	s.onReply.Store(new(func() {}))
	polled, err := poll()
	require.ErrorIs(t, err, client.ErrUnknown)
	assert.Empty(t, polled.Messages)
}

func consumesRecreatedTopic(t *testing.T, p *processes) {
	s := p.newShop(t, 1)
	s.put("old", 10, false)
	consumers := make([]*client.Consumer, 2)
	for i := range consumers {
		consumers[i] = s.NewConsumer(s.Partition, client.ConsumerOptions{
			ID: protocol.Consumer{Kind: protocol.Single, ID: protocol.ID(uint32(i))},
		})
		messages, err := consumers[i].Poll(s.ctx)
		require.NoError(t, err)
		require.Len(t, messages, 10)
	}
	require.NoError(t, s.DeleteTopic(s.ctx, s.Partition.Stream, s.Partition.Topic))
	s.createTopic(1)
	s.put("new", 12, false)
	_, err := consumers[0].Poll(s.ctx)
	require.ErrorContains(t, err, "deleted and created again")
	require.ErrorContains(t, consumers[1].Commit(s.ctx), "deleted and created again")
	for _, c := range consumers {
		messages, err := c.Poll(s.ctx)
		require.NoError(t, err)
		assert.Len(t, messages, 12)
	}
}

func storesGroupOffset(t *testing.T, p *processes) {
	s, other := p.newShop(t, 1), p.visit(t, t.Name())
	s.put("m", 5, false)
	group, as := s.join()
	require.NoError(t, s.StoreOffset(s.ctx, s.Partition, as, 1))
	notMember := client.StatusError(protocol.StatusMemberNotFound)
	require.ErrorIs(t, other.StoreOffset(s.ctx, s.Partition, as, 4), notMember)
	require.ErrorIs(t, other.DeleteOffset(s.ctx, s.Partition, as), notMember)
	require.NoError(t, other.JoinGroup(s.ctx, group))
	require.ErrorContains(t, other.StoreOffset(s.ctx, s.Partition, as, 4), "another member")
	stored, _, err := other.StoredOffset(s.ctx, s.Partition, as, client.Linearizable)
	require.NoError(t, err)
	assert.EqualValues(t, 1, stored.Stored)
}

func floodsLogins(t *testing.T, p *processes) {
	member, idle := p.newShop(t, 1), p.visit(t, t.Name())
	group, _ := member.join()
	for range 2 * smallTable {
		p.visit(t, t.Name()).Close()
	}
	share, err := member.SyncGroup(member.ctx, group)
	require.NoError(t, err)
	assert.Equal(t, []uint32{0}, share.Partitions)
	_, err = idle.CreateStream(idle.ctx, "of a client whose session was evicted")
	require.NoError(t, err)
}

func expiresInNewestSegment(t *testing.T, p *processes) {
	s := p.newShop(t, 1, protocol.TextOption(protocol.OptionExpiry, "500ms"))
	s.put("first", 1, false)
	// New messages keep the segment young, and the first one must still expire.
	for deadline := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
		s.put("later", 1, false)
		if all := s.all(); len(all) > 0 && all[0] != "first-0" {
			break
		}
		require.True(t, time.Now().Before(deadline), "the first message is still served")
	}
	p.eventually("the segment is deleted", func() bool {
		topic, _, err := s.Client.Topic(s.ctx, s.Partition.Stream, s.Partition.Topic, client.Local)
		return err == nil && topic.Bytes == 0
	})
	assert.Empty(t, s.all())
}

func evictsProducer(t *testing.T, p *processes) {
	s := p.newShop(t, 1)
	s.put("first", 1, false)
	for range smallTable {
		other := p.visit(t, t.Name())
		other.put("other", 1, false)
		other.Close()
	}
	s.put("last", 1, false)
	assert.Len(t, s.all(), smallTable+2)
}

// Six goroutines share a client, whose connections break again and again with sends in flight.
func pipelinesSends(t *testing.T, p *processes) {
	s := p.newShop(t, 1)
	var senders sync.WaitGroup
	offsets := make([][20]uint64, 6)
	for i := range offsets {
		senders.Go(func() {
			for n := range offsets[i] {
				if i == 0 && n%5 == 4 {
					s.onReply.Store(new(func() {}))
				}
				var b batch.Builder
				err := b.Append(batch.Message{Payload: fmt.Appendf(nil, "%d-%d", i, n)})
				if assert.NoError(t, err) {
					offsets[i][n], err = s.Send(s.ctx, s.Partition, b.Bytes(), false)
					assert.NoError(t, err)
				}
			}
		})
	}
	senders.Wait()
	all := s.all()
	require.Len(t, all, 6*20)
	for i := range offsets {
		for n, offset := range offsets[i] {
			assert.Equal(t, fmt.Sprintf("%d-%d", i, n), all[offset])
		}
	}
}

func resendsBatch(t *testing.T, p *processes) {
	s := p.newShop(t, 1, protocol.TextOption(protocol.OptionDurability, "persisted"))
	s.put("a", 1, true)
	s.onReply.Store(new(func() {}))
	s.put("b", 1, true)
	groups := p.status(0).Groups
	primary := int(p.group(0, groups[len(groups)-1].Group).Primary)
	s.onReply.Store(new(func() { p.kill(primary) }))
	s.put("c", 1, false)
	assert.Equal(t, []string{"a-0", "b-0", "c-0"}, s.all())
}
