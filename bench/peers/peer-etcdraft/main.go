// Command peer-etcdraft is go.etcd.io/raft on etcd's WAL, with a batching TCP transport. Proposals
// that queue while the loop works enter as one message, and messages that queue while a socket
// writes leave in one write. As in etcd, a leader sends before it writes and a follower after.
package main

import (
	"bufio"
	"encoding/binary"
	"io"
	"log"
	"math"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"

	"github.com/viewstamp/viewstamp/bench/peers/internal/peer"
)

// Like etcd, a replica keeps 5,000 applied entries in memory. An entry starts with the proposer's
// id and a sequence number.
const retained, compactEvery, entryHead = 5000, 1000, 16

var le = binary.LittleEndian

// event is a message, a request or, with neither, a tick.
type event struct {
	message *pb.Message
	request peer.Request
}

type node struct {
	id        uint64
	raft      *raft.RawNode
	memory    *raft.MemoryStorage
	wal       *wal.WAL
	links     [4]*peer.Queue[*pb.Message]
	committed *peer.Queue[*pb.Entry]
	leading   atomic.Bool
	floor     atomic.Uint64 // The slowest follower's match: no follower gets a snapshot.

	mu                  sync.Mutex
	waiting             map[uint64]func(ok bool)
	sequence, compacted uint64
	state               peer.Digest
}

func (n *node) step(events []event) {
	var entries []*pb.Entry
	for _, e := range events {
		switch {
		case e.message != nil:
			_ = n.raft.Step(e.message) // Raft tolerates a lost message.
		case e.request.Reply == nil:
			n.raft.Tick()
		default:
			n.sequence++
			data := le.AppendUint64(make([]byte, 0, entryHead+len(e.request.Payload)), n.id)
			data = append(le.AppendUint64(data, n.sequence), e.request.Payload...)
			entries = append(entries, &pb.Entry{Data: data})
			n.mu.Lock()
			n.waiting[n.sequence] = e.request.Reply
			n.mu.Unlock()
		}
	}
	if len(entries) > 0 { // The benchmark injects no fault, so a lost leadership ends the run.
		peer.Check(n.raft.Step(&pb.Message{Type: pb.MsgProp.Enum(), From: &n.id, Entries: entries}))
	}
	for n.raft.HasReady() {
		n.ready(n.raft.Ready())
	}
	floor := uint64(math.MaxUint64)
	if n.leading.Load() {
		n.raft.WithProgress(func(_ uint64, _ raft.ProgressType, p tracker.Progress) {
			floor = min(floor, p.Match)
		})
	}
	n.floor.Store(floor)
}

func (n *node) ready(rd raft.Ready) {
	if rd.SoftState != nil {
		n.leading.Store(rd.Lead == n.id)
	}
	if n.leading.Load() {
		n.send(rd.Messages)
	}
	if rd.HardState != nil {
		peer.Check(n.wal.Save(rd.HardState, rd.Entries))
		peer.Check(n.memory.SetHardState(rd.HardState))
	} else if len(rd.Entries) > 0 {
		peer.Check(n.wal.Save(&pb.HardState{}, rd.Entries))
	}
	peer.Check(n.memory.Append(rd.Entries))
	if !n.leading.Load() {
		n.send(rd.Messages)
	}
	if len(rd.CommittedEntries) > 0 {
		n.committed.Put(rd.CommittedEntries...)
	}
	n.raft.Advance(rd)
}

func (n *node) send(messages []*pb.Message) {
	for _, m := range messages {
		n.links[m.GetTo()].Put(m)
	}
}

func (n *node) apply(entries []*pb.Entry) {
	for _, e := range entries {
		if data := e.GetData(); len(data) >= entryHead {
			n.state.Apply(data[entryHead:])
			if le.Uint64(data) == n.id {
				n.mu.Lock()
				reply := n.waiting[le.Uint64(data[8:])]
				delete(n.waiting, le.Uint64(data[8:]))
				n.mu.Unlock()
				reply(true)
			}
		}
	}
	last := max(entries[len(entries)-1].GetIndex(), retained)
	if at := min(last-retained, n.floor.Load()); at > n.compacted+compactEvery {
		n.compacted = at
		peer.Check(n.memory.Compact(at))
	}
}

func newLink(conn net.Conn) *peer.Queue[*pb.Message] {
	var out []byte
	return peer.NewQueue(func(messages []*pb.Message) {
		out = out[:0]
		for _, m := range messages {
			at := len(out)
			out = peer.Must(proto.MarshalOptions{}.MarshalAppend(append(out, 0, 0, 0, 0), m))
			le.PutUint32(out[at:], uint32(len(out)-at-4))
		}
		_, _ = conn.Write(out) // It fails when the benchmark ends.
	})
}

func receive(conn net.Conn, events *peer.Queue[event]) {
	for r, head, body := bufio.NewReaderSize(conn, 1<<20), make([]byte, 4), []byte(nil); ; {
		_, err := io.ReadFull(r, head)
		body = slices.Grow(body[:0], int(le.Uint32(head)))[:le.Uint32(head)]
		if _, cut := io.ReadFull(r, body); err != nil || cut != nil {
			return
		}
		m := &pb.Message{}
		peer.Check(proto.Unmarshal(body, m))
		events.Put(event{message: m})
	}
}

func main() {
	c := peer.Flags()
	n := &node{id: uint64(c.ID), memory: raft.NewMemoryStorage(), waiting: map[uint64]func(bool){}}
	members, one := &pb.ConfState{Voters: []uint64{1, 2, 3}}, proto.Uint64(1)
	state := &pb.HardState{Term: one, Vote: proto.Uint64(0), Commit: one}
	peer.Check(n.memory.ApplySnapshot(&pb.Snapshot{
		Metadata: &pb.SnapshotMetadata{ConfState: members, Index: one, Term: one},
	}))
	peer.Check(n.memory.SetHardState(state))
	n.wal = peer.Must(wal.Create(zap.NewNop(), filepath.Join(c.Dir, "wal"), []byte("bench")))
	peer.Check(n.wal.SaveSnapshot(&walpb.Snapshot{Index: one, Term: one, ConfState: members}))
	peer.Check(n.wal.Save(state, nil))
	n.raft = peer.Must(raft.NewRawNode(&raft.Config{
		ID: n.id, ElectionTick: 20, HeartbeatTick: 2, Storage: n.memory, Applied: 1,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, MaxUncommittedEntriesSize: 1 << 30,
		CheckQuorum: true, PreVote: true, DisableProposalForwarding: true,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}))
	n.committed = peer.NewQueue(n.apply)
	events, linked := peer.NewQueue(n.step), make(chan struct{})
	go peer.Accept(c.Peers[c.ID-1], func(conn net.Conn) {
		<-linked
		receive(conn, events)
	})
	for i, address := range c.Peers {
		if i+1 != c.ID {
			n.links[i+1] = newLink(peer.Dial(address))
		}
	}
	if c.ID == 1 {
		peer.Check(n.raft.Campaign())
	}
	close(linked)
	go peer.Serve(c, n.leading.Load, func(r peer.Request) { events.Put(event{request: r}) })
	for range time.Tick(100 * time.Millisecond) {
		events.Put(event{})
	}
}
