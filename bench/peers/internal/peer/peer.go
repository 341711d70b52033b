package peer

import (
	"bufio"
	"encoding/binary"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"net"
	"os"
	"path/filepath"
	"runtime/pprof"
	"strings"
	"sync"
	"time"
)

const (
	opSubmit  = 1
	opLoad    = 3
	opShare   = 4
	headBytes = 9
	frameMax  = 16 << 20
)

// Config is what the benchmark tells a replica. ID counts from 1.
type Config struct {
	ID                  int
	Peers               []string
	Dir, Client, Option string
}

// Flags parses the command line. The process exits when its standard input closes. It writes a
// CPU profile if VIEWSTAMP_PEER_PROFILES names a folder.
func Flags() (c Config) {
	flag.IntVar(&c.ID, "id", 0, "this replica's position in --peers, from 1")
	peers := flag.String("peers", "", "the three replicas' addresses, separated by commas")
	flag.StringVar(&c.Dir, "dir", "", "an empty data directory")
	flag.StringVar(&c.Client, "client-addr", "", "the address for clients")
	flag.StringVar(&c.Option, "opt", "", "a setting of this peer")
	flag.Parse()
	c.Peers = strings.Split(*peers, ",")
	if len(c.Peers) != 3 || c.ID < 1 || c.ID > 3 || c.Dir == "" || c.Client == "" {
		log.Fatal("usage: --id N --peers A,B,C --dir DIR --client-addr ADDRESS")
	}
	if folder := os.Getenv("VIEWSTAMP_PEER_PROFILES"); folder != "" {
		name := fmt.Sprintf("%s-%d.prof", filepath.Base(os.Args[0]), c.ID)
		Check(pprof.StartCPUProfile(Must(os.Create(filepath.Join(folder, name)))))
	}
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		pprof.StopCPUProfile()
		os.Exit(0)
	}()
	return c
}

// Check ends the process on an error. A peer recovers from nothing.
func Check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Must returns v, or ends the process on an error.
func Must[T any](v T, err error) T {
	Check(err)
	return v
}

// Request is a payload to replicate. Call Reply once, from any goroutine.
type Request struct {
	Payload []byte
	Reply   func(ok bool)
}

// Serve answers clients forever. A connection has at most one request in flight, unless its client
// has asked to share it.
func Serve(c Config, leading func() bool, submit func(Request)) {
	ServeWithLoad(c, leading, submit, func(plan []byte) []byte { return runLoad(plan, submit) })
}

// ServeWithLoad is Serve for a peer that runs the callers of op 3 in its own way. The argument of
// load is a closedloop.Plan and its result a closedloop.Result, both in JSON.
func ServeWithLoad(c Config, leading func() bool, submit func(Request), load func([]byte) []byte) {
	Accept(c.Client, func(conn net.Conn) {
		r := bufio.NewReaderSize(conn, 64<<10)
		write := func(frame []byte) { _, _ = conn.Write(frame) } // The next read fails too.
		for {
			head := make([]byte, 4+headBytes, 5+headBytes)
			_, err := io.ReadFull(r, head)
			size := binary.LittleEndian.Uint32(head)
			if err != nil || size < headBytes || size > frameMax {
				return
			}
			body := make([]byte, size-headBytes)
			if _, err := io.ReadFull(r, body); err != nil {
				return
			}
			reply := func(ok bool, body ...byte) {
				binary.LittleEndian.PutUint32(head, uint32(headBytes+len(body)))
				if head[12] = 0; !ok {
					head[12] = 2
				}
				write(append(head, body...))
			}
			switch {
			case !leading():
				reply(false)
			case head[12] == opSubmit:
				submit(Request{body, func(ok bool) { reply(ok) }})
			case head[12] == opLoad:
				reply(true, load(body)...)
			case head[12] == opShare:
				reply(true)
				write = sharedWriter(conn)
			default:
				reply(true, 1)
			}
		}
	})
}

// sharedWriter returns a function that queues a frame. Frames that wait together share a write.
func sharedWriter(conn net.Conn) func(frame []byte) {
	var joined []byte
	queue := NewQueue(func(frames [][]byte) {
		joined = joined[:0]
		for _, frame := range frames {
			joined = append(joined, frame...)
		}
		_, _ = conn.Write(joined) // The next read fails too.
	})
	return func(frame []byte) { queue.Put(frame) }
}

// Dial connects to a replica, and waits for it to start.
func Dial(address string) net.Conn {
	for ; ; time.Sleep(20 * time.Millisecond) {
		if conn, err := net.Dial("tcp", address); err == nil {
			return conn
		}
	}
}

// Accept serves each connection to an address in its own goroutine, forever.
func Accept(address string, serve func(net.Conn)) {
	listener := Must(net.Listen("tcp", address))
	for {
		conn := Must(listener.Accept())
		go func() {
			serve(conn)
			_ = conn.Close()
		}()
	}
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Sum returns the CRC-32C of a payload.
func Sum(payload []byte) uint32 { return crc32.Checksum(payload, castagnoli) }

// Digest is the replicated state machine: an order-sensitive digest of the payloads.
type Digest uint64

// Apply adds a payload.
func (d *Digest) Apply(p []byte) { *d = (*d<<7 | *d>>57) ^ Digest(Sum(p))*0x9E3779B97F4A7C15 }

// Queue hands everything that is waiting to one consumer.
type Queue[T any] struct {
	ready *sync.Cond
	items []T
}

// NewQueue starts a goroutine that calls consume whenever items are waiting.
func NewQueue[T any](consume func([]T)) *Queue[T] {
	q := &Queue[T]{ready: sync.NewCond(&sync.Mutex{})}
	go func() {
		for taken := []T(nil); ; clear(taken) {
			q.ready.L.Lock()
			for len(q.items) == 0 {
				q.ready.Wait()
			}
			taken, q.items = q.items, taken[:0]
			q.ready.L.Unlock()
			consume(taken)
		}
	}()
	return q
}

// Put adds items without waiting.
func (q *Queue[T]) Put(items ...T) {
	q.ready.L.Lock()
	q.items = append(q.items, items...)
	q.ready.L.Unlock()
	q.ready.Signal()
}
