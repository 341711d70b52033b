//go:build linux

package membercmd_test

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/node"
	"github.com/viewstamp/viewstamp/internal/harness/aged"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/runtime/recovery"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// oldGroup is the group of the old cluster's only partition.
const oldGroup wire.GroupID = 1

// Ops, offsets and one producer's request numbers pass 2^32, in the last two epochs.
func TestAnOldBrokerReplacesADiskGrowsRestartsAndIsRestored(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	young := newCluster(t).format()
	young.must("client", "stream", "create", "load")
	young.must("client", "topic", "create", "load", "t", "--option", "durability=persisted")
	producer := &oldProducer{id: wire.ClientID{Lo: 1}}
	producer.attach(young)
	producer.send(young, replica.DefaultSessions().Ring) // An old session has that many replies.

	c := young.restore(3, func(next *cluster, dir string) {
		ageDirectory(next, dir, young.sessionsInBackup())
	})
	producer.sent = aged.Count
	c.awaitEpoch(aged.Epoch)
	producer.send(c, 20) // Its logins take the metadata beyond op 2^32 too.
	reader := protocol.Consumer{Kind: protocol.Single, ID: protocol.Named("reader")}
	const stored = 1<<32 + 1
	err := c.open(client.Options{}).StoreOffset(t.Context(), partition("t", 0), reader, stored)
	require.NoError(t, err)

	lost := c.nodes[2]
	c.wipe(lost)
	c.offline("format", "--replace", "--cluster", c.name, "--replica", "2", "--replicas", "3",
		lost.dir)
	c.start(lost)
	producer.send(c, 5)
	producer.verify(c)

	c.add()
	c.awaitEpoch(members.EpochMax)
	producer.send(c, 5)
	c.refused("which is the limit", "member", "remove", "0")

	c.killAll()
	for _, p := range c.nodes {
		c.start(p)
	}
	producer.send(c, 5)
	producer.verify(c)

	c = c.restore(2, func(*cluster, string) {})
	c.awaitEpoch(0)
	producer.attach(c) // A restore ends all sessions.
	producer.send(c, 5)
	producer.verify(c)
	offset, _, err := c.open(client.Options{}).StoredOffset(t.Context(), partition("t", 0), reader,
		client.Linearizable)
	require.NoError(t, err)
	require.EqualValues(t, stored, offset.Stored)
}

// restore ends a cluster, and starts another from its backup. edit gets each new directory.
func (c *cluster) restore(nodes int, edit func(next *cluster, dir string)) *cluster {
	backup, next := filepath.Join(c.home, "backup"), newCluster(c.t)
	c.must("backup", "create", backup)
	c.killAll()
	next.found(nodes, func(replica int, dir string) {
		next.name = restoredName(c.offline("backup", "restore", "--from", backup, "--replica",
			fmt.Sprint(replica), "--replicas", fmt.Sprint(nodes), dir))
		edit(next, dir)
	})
	return next
}

func (c *cluster) groupsAt(p *process) []node.GroupStatus {
	status := c.status(p)
	require.Len(c.t, status.Groups, 2)
	return status.Groups
}

func (c *cluster) awaitEpoch(epoch members.EpochNumber) {
	c.ready()
	isElsewhere := func(g node.GroupStatus) bool { return members.EpochOf(g.LogView) != epoch }
	spawn.Eventually(c.t, "all groups are in the epoch", func() bool {
		return !slices.ContainsFunc(c.groupsAt(c.nodes[0]), isElsewhere)
	})
}

// sessionsInBackup returns the partition's client table, which a restore does not copy.
func (c *cluster) sessionsInBackup() []byte {
	backup, err := recovery.Open(filepath.Join(c.home, "backup"))
	require.NoError(c.t, err)
	defer backup.Close()
	part, err := backup.Read(oldGroup)
	require.NoError(c.t, err)
	return part.Snapshot.Clients
}

// ageDirectory moves all counters to aged.Count, as if the earlier messages had expired. The
// partition gets the given client table.
func ageDirectory(c *cluster, dir string, sessions []byte) {
	var addresses []members.Address
	for _, p := range c.nodes {
		addresses = append(addresses, p.Address)
	}
	require.NoError(c.t, os.RemoveAll(filepath.Join(dir, datadir.Segments(oldGroup))))
	aged.Rewrite(c.t, dir, aged.Members(c.name, addresses, oldGroup), func(s *checkpoint.Snapshot) {
		if s.Group == oldGroup {
			s.State, s.Clients = expiredPartition(), sessions
			renumberOnlySession(s.Clients)
		}
		table, err := clienttable.Restore(replica.DefaultSessions(), s.Clients)
		require.NoError(c.t, err)
		table.SkipTo(aged.Count)
		s.Prepare.Op, s.Clients = aged.Count, table.AppendSnapshot(nil)
	})
}

// expiredPartition returns a snapshot in the format that package partition documents.
func expiredPartition() []byte {
	snapshot, _ := binary.Append([]byte("VSPL\x01\x00\x00\x00"), binary.LittleEndian, struct {
		Partition, Start, Next, Timestamp, Generation uint64
		Chain                                         wire.Checksum
		Segments, Offsets                             uint64
		Mark                                          segment.Mark
		Batches                                       uint64
	}{
		Start: aged.Count, Next: aged.Count,
		Mark: segment.Mark{
			Start: aged.Count, Last: aged.Count, Next: aged.Count, Op: 1, Chain: wire.Checksum{Lo: 1},
		},
	}) // Its size is fixed.
	return snapshot
}

// renumberOnlySession makes aged.Count the last request in the snapshot of a client table with one
// row. Package clienttable documents the positions.
func renumberOnlySession(table []byte) {
	const headerBytes, rowBytes, replyBytes, watermarkAt, numberAt, sizeAt = 32, 72, 44, 48, 8, 40
	le, config := binary.LittleEndian, replica.DefaultSessions()
	row := table[headerBytes+config.Capacity:]
	le.PutUint64(row[watermarkAt:], aged.Count)
	rest := row[rowBytes:]
	for number := uint64(aged.Count - config.Ring + 1); number <= aged.Count; number++ {
		le.PutUint64(rest[numberAt:], number)
		rest = rest[replyBytes+le.Uint32(rest[sizeAt:]):]
	}
	sum := wire.ChecksumOf(table[:len(table)-clienttable.ChecksumBytes])
	le.PutUint64(rest, sum.Lo)
	le.PutUint64(rest[8:], sum.Hi)
}

// oldProducer keeps one producer session through all changes of a cluster. The Go client would open
// a new session, and count from 1.
type oldProducer struct {
	id       wire.ClientID
	attached protocol.Attached
	// sent is the next offset.
	sent uint64
	// first is the offset of the session's first request.
	first uint64
}

// attach opens a new session, whose requests count from 1.
func (p *oldProducer) attach(c *cluster) {
	to := partition("t", 0)
	p.attached, p.first = protocol.Attached{}, p.sent
	c.exchange(client.Request{
		Code: protocol.CodeAttach.Linearizable(),
		Body: protocol.MustAppend(nil,
			&protocol.Attach{Stream: to.Stream, Topic: to.Topic, Producer: p.id}),
	}, &p.attached)
}

// send appends messages whose text is their offset. It sends each twice, with one effect.
func (p *oldProducer) send(c *cluster, messages int) {
	to := partition("t", 0)
	for range messages {
		var b batch.Builder
		require.NoError(c.t, b.Append(batch.Message{Payload: fmt.Append(nil, p.sent)}))
		body := protocol.MustAppend(nil, &protocol.NumberedSend{
			Producer: p.id, Session: p.attached.Session,
			Number: wire.RequestNumber(p.sent - p.first + 1),
			Send: protocol.Send{
				Stream: to.Stream, Topic: to.Topic, Messages: 1, Batch: b.Bytes(),
				Partitioning: protocol.Partitioning{Kind: protocol.ToPartition},
			},
		})
		for range 2 {
			var reply protocol.SendReply
			c.exchange(client.Request{Code: protocol.CodeSendNumbered, Body: body, Incarnation: oldGroup},
				&reply)
			require.Equal(c.t, p.sent, reply.Confirmations[0].BaseOffset)
		}
		p.sent++
	}
}

// verify requires that each node's own replica has all messages, and is beyond op 2^32.
func (p *oldProducer) verify(c *cluster) {
	c.ready()
	for _, member := range c.nodes {
		spawn.Eventually(c.t, "the node has all messages", func() bool {
			return c.groupsAt(member)[oldGroup].Messages == p.sent-aged.Count
		})
		for _, g := range c.groupsAt(member) {
			require.Greater(c.t, g.CommitMin, wire.Op(1<<32))
		}
	}
	polled, err := c.open(client.Options{}).Poll(c.t.Context(), partition("t", 0), protocol.Consumer{},
		client.PollFrom{Strategy: protocol.FromOffset, Value: aged.Count}, 100, false,
		client.Linearizable)
	require.NoError(c.t, err)
	require.Len(c.t, polled.Messages, int(p.sent-aged.Count))
	for i, m := range polled.Messages {
		require.EqualValues(c.t, aged.Count+i, m.Offset)
		require.Equal(c.t, fmt.Sprint(m.Offset), string(m.Payload))
	}
}

// exchange repeats a request at the newest node until it succeeds.
func (c *cluster) exchange(request client.Request, reply protocol.Body) {
	login := protocol.MustAppend(nil, &protocol.Login{
		Version: protocol.Version{Protocol: protocol.ProtocolVersion, Library: "test", Release: "1"},
		User:    "root", Password: c.password,
	})
	spawn.Eventually(c.t, "the request succeeds", func() bool {
		conn, err := net.Dial("tcp", c.nodes[len(c.nodes)-1].Client)
		if err != nil {
			return false
		}
		defer func() { _ = conn.Close() }() // The outcome is known by then.
		require.NoError(c.t, conn.SetDeadline(time.Now().Add(spawn.Patience)))
		session := client.NewSession(client.SessionConfig{
			Client: wire.ClientID{Lo: uint64(time.Now().UnixNano())}, Login: login,
		})
		session.Submit(request)
		out := session.Connected()
		for out.Send != nil {
			frame, err := roundTrip(conn, out.Send)
			if err != nil {
				return false
			}
			out = session.Receive(frame)
		}
		return out.Done != nil && out.Done.Err() == nil && protocol.Decode(out.Done.Payload, reply) == nil
	})
}

func roundTrip(conn net.Conn, request []byte) ([]byte, error) {
	if _, err := conn.Write(request); err != nil {
		return nil, err
	}
	frame := make([]byte, wire.HeaderBytes)
	if _, err := io.ReadFull(conn, frame); err != nil {
		return nil, err
	}
	size, err := wire.FrameSize(frame)
	if err != nil {
		return nil, err
	}
	frame = append(frame, make([]byte, size-len(frame))...)
	_, err = io.ReadFull(conn, frame[wire.HeaderBytes:])
	return frame, err
}
