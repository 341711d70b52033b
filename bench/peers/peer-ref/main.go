// Command peer-ref is "ideal", the practical ceiling of a replicated log. Replica 1 is always the
// primary. It sends each batch while it writes it, and commits when two of three replicas have
// synced it to a preallocated ring. There is no election and no recovery.
//
// A broker cannot overwrite its messages. With --opt mode=keeping the log therefore goes on into
// new blocks, which it reserves ahead.
//
// A batch on the wire is its length (u32), its last op and the commit number (u64 each), and its
// records. A record is its op (u64), length and CRC (u32 each) and payload. A backup answers with
// its last synced op (u64).
package main

import (
	"bufio"
	"encoding/binary"
	"io"
	"log"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"

	"github.com/viewstamp/viewstamp/bench/peers/internal/peer"
)

const ringBytes, recordHead, batchHead = 128 << 20, 16, 20

var le = binary.LittleEndian

// batch is a run of records, encoded once for the disk and the network.
type batch struct {
	last    uint64
	records []byte
}

// newWAL returns a queue whose batches share syncs. It reports the last op of each sync.
func newWAL(c peer.Config, synced func(op uint64)) *peer.Queue[batch] {
	file := peer.Must(os.Create(filepath.Join(c.Dir, "log")))
	zeros := make([]byte, 1<<20)
	keeps, end := c.Option == "mode=keeping", 0
	for ; !keeps && end < ringBytes; end += len(zeros) {
		peer.Must(file.Write(zeros))
	}
	peer.Check(file.Sync())
	at := 0
	return peer.NewQueue(func(batches []batch) {
		fd := int(file.Fd())
		for _, b := range batches {
			switch {
			case at+len(b.records) <= end:
			case keeps:
				peer.Check(syscall.Fallocate(fd, 0, int64(end), ringBytes))
				end += ringBytes
			default:
				at = 0
			}
			at += peer.Must(syscall.Pwrite(fd, b.records, int64(at)))
		}
		peer.Check(syscall.Fdatasync(fd))
		synced(batches[len(batches)-1].last)
	})
}

type primary struct {
	wal   *peer.Queue[batch]
	links []*peer.Queue[[]byte]
	op    uint64

	mu      sync.Mutex
	synced  [3]uint64
	commit  uint64
	pending []peer.Request // The ops after commit.
	state   peer.Digest
}

// propose turns the waiting requests into batches of about 1 MiB at most.
func (p *primary) propose(requests []peer.Request) {
	for len(requests) > 0 {
		n, size := 0, 0
		for ; n < len(requests) && size < 1<<20; n++ {
			size += recordHead + len(requests[n].Payload)
		}
		records := make([]byte, 0, size)
		for _, r := range requests[:n] {
			p.op++
			records = le.AppendUint32(le.AppendUint64(records, p.op), uint32(len(r.Payload)))
			records = append(le.AppendUint32(records, peer.Sum(r.Payload)), r.Payload...)
		}
		head := le.AppendUint32(make([]byte, 0, batchHead), uint32(size))
		p.mu.Lock()
		p.pending = append(p.pending, requests[:n]...)
		head = le.AppendUint64(le.AppendUint64(head, p.op), p.commit)
		p.mu.Unlock()
		for _, link := range p.links {
			link.Put(head, records)
		}
		p.wal.Put(batch{p.op, records})
		requests = requests[n:]
	}
}

// acknowledge notes a replica's sync, and commits what two replicas have synced.
func (p *primary) acknowledge(replica int, op uint64) {
	p.mu.Lock()
	p.synced[replica] = op
	a, b, c := p.synced[0], p.synced[1], p.synced[2]
	n := max(min(a, b), min(b, c), min(a, c)) - p.commit
	done := slices.Clone(p.pending[:n])
	p.pending, p.commit = p.pending[n:], p.commit+n
	for _, r := range done {
		p.state.Apply(r.Payload)
	}
	p.mu.Unlock()
	for _, r := range done {
		r.Reply(true)
	}
}

func lead(c peer.Config) {
	p := &primary{}
	p.wal = newWAL(c, func(op uint64) { p.acknowledge(0, op) })
	for i, address := range c.Peers[1:] {
		conn := peer.Dial(address)
		p.links = append(p.links, peer.NewQueue(func(parts [][]byte) {
			_, _ = (*net.Buffers)(&parts).WriteTo(conn) // It fails when the benchmark ends.
		}))
		go func() {
			for r, op := bufio.NewReader(conn), make([]byte, 8); ; {
				if _, err := io.ReadFull(r, op); err != nil {
					return
				}
				p.acknowledge(i+1, le.Uint64(op))
			}
		}()
	}
	requests := peer.NewQueue(p.propose)
	peer.Serve(c, func() bool { return true }, func(r peer.Request) { requests.Put(r) })
}

func follow(c peer.Config) {
	var conn net.Conn
	wal := newWAL(c, func(op uint64) { _, _ = conn.Write(le.AppendUint64(nil, op)) })
	conn = peer.Must(peer.Must(net.Listen("tcp", c.Peers[c.ID-1])).Accept())
	var pending [][]byte
	var state peer.Digest
	for r, head, applied := bufio.NewReaderSize(conn, 256<<10), make([]byte, batchHead), 0; ; {
		_, err := io.ReadFull(r, head)
		records := make([]byte, le.Uint32(head))
		if _, cut := io.ReadFull(r, records); err != nil || cut != nil {
			return
		}
		wal.Put(batch{le.Uint64(head[4:]), records})
		for len(records) > 0 {
			end := recordHead + le.Uint32(records[8:])
			if peer.Sum(records[recordHead:end]) != le.Uint32(records[12:]) {
				log.Fatal("corrupt record")
			}
			pending, records = append(pending, records[recordHead:end]), records[end:]
		}
		for ; applied < int(le.Uint64(head[12:])); applied++ {
			state.Apply(pending[0])
			pending = pending[1:]
		}
	}
}

func main() {
	if c := peer.Flags(); c.ID == 1 {
		lead(c)
	} else {
		follow(c)
	}
}
