package benchnode

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"runtime"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/internal/util/wake"
)

// The callers of a peer can share a connection, as those of an RPC library do. Each call stays a
// request and a log entry of its own, but concurrent ones share the writes in both directions.

// sharedConnection is a peer whose callers share one connection.
type sharedConnection struct{ *peer }

func (sharedConnection) name() string { return "etcd-one" }

func (s sharedConnection) clients(ctx context.Context, count int) ([]Client, error) {
	c, err := s.dialPrimary(ctx)
	if err != nil {
		return nil, err
	}
	if _, err := c.ask(ctx, peerShare, nil); err != nil {
		c.Close()
		return nil, fmt.Errorf("share a connection: %w", err)
	}
	m := &multiplexer{peerClient: c, queued: make(chan struct{}, 1), ended: make(chan struct{})}
	all := make([]Client, count)
	for id := range all {
		m.statuses = append(m.statuses, make(chan byte, 1))
		all[id] = multiplexed{m, id}
	}
	go m.write()
	go m.read()
	return all, nil
}

// multiplexer is a shared connection. The id of a request is the number of its caller.
type multiplexer struct {
	*peerClient
	// statuses takes the status of each caller's reply.
	statuses []chan byte
	// queued has a value when there may be frames to write.
	queued chan struct{}
	// ended is closed when the connection has failed or was closed.
	ended chan struct{}

	// mu guards frames.
	mu sync.Mutex
	// frames are the requests that wait for the next write.
	frames []byte
}

func (m *multiplexer) write() {
	var writing []byte
	for {
		select {
		case <-m.queued:
		case <-m.ended:
			return
		}
		runtime.Gosched() // Other callers may be about to add their frames.
		m.mu.Lock()
		writing, m.frames = m.frames, writing[:0]
		m.mu.Unlock()
		err := m.conn.SetDeadline(time.Now().Add(peerReady))
		if err == nil {
			_, err = m.conn.Write(writing)
		}
		if err != nil {
			m.Close() // That ends the reader.
		}
	}
}

func (m *multiplexer) read() {
	defer close(m.ended)
	head := make([]byte, 4+peerHeadBytes)
	for {
		_, err := io.ReadFull(m.reader, head)
		size, id := binary.LittleEndian.Uint32(head), binary.LittleEndian.Uint64(head[4:])
		if err != nil || size != peerHeadBytes || id >= uint64(len(m.statuses)) {
			return
		}
		m.statuses[id] <- head[12]
	}
}

// multiplexed is one caller of a shared connection.
type multiplexed struct {
	*multiplexer
	// id is the caller's number.
	id int
}

// Submit implements Client. The connection's deadline bounds the wait.
func (c multiplexed) Submit(_ context.Context, payload []byte) error {
	c.mu.Lock()
	first := len(c.frames) == 0
	c.frames = appendFrame(c.frames, uint64(c.id), peerSubmit, payload)
	c.mu.Unlock()
	if first {
		wake.Up(c.queued)
	}
	select {
	case status := <-c.statuses[c.id]:
		if status != peerOK {
			return fmt.Errorf("status %d, expected %d", status, peerOK)
		}
		return nil
	case <-c.ended:
		return errors.New("the shared connection has ended")
	}
}
