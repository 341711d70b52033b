package client

import (
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/internal/util/socket"
)

// On a link of 1 Mbit/s, a batch of 900 KB takes 7 s in either direction. The watchdog must not
// take that for silence, so a connection notes the bytes that move within a frame.

// pieceBytes is how much of a large frame is written at a time. It takes 0.5 s at 1 Mbit/s.
const pieceBytes = 64 << 10

// noteProgress records that bytes of the oldest request or of a reply have moved.
func (c *connection) noteProgress() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.moved = time.Now()
}

// arrivals reads the socket of a connection.
type arrivals struct {
	// conn is that connection.
	conn *connection
	// withinFrame is set between the first and the last byte of a frame.
	withinFrame bool
}

// Read implements io.Reader.
func (a *arrivals) Read(p []byte) (int, error) {
	n, err := a.conn.socket.Read(p)
	if n > 0 && a.withinFrame {
		a.conn.noteProgress()
	}
	return n, err
}

// writeSlowly does a write that may block. The watchdog does not suffice to end it, because a node
// can refuse a large frame before it has read all of it.
func (c *connection) writeSlowly(x *exchange, frame []byte, buffer *[]byte) {
	limit := time.AfterFunc(c.client.cluster.silence(), c.timeOut)
	for piece := range slices.Chunk(frame, pieceBytes) {
		if _, err := c.socket.Write(piece); err != nil {
			c.fail(err)
			break
		}
		limit.Reset(c.client.cluster.silence())
		c.notePiece(x)
	}
	limit.Stop()
	recycle(frame, buffer)
	c.writable <- struct{}{}
}

// notePiece counts only the pieces of the oldest request. The kernel takes those of later requests
// even if the node is dead.
func (c *connection) notePiece(x *exchange) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.inFlight) > 0 && c.inFlight[0] == x {
		c.moved = time.Now()
	}
}

// noteDelivery asks the kernel about a large request that it has taken whole. While the other
// machine acknowledges its packets, the connection is not silent. The caller holds the lock.
func (c *connection) noteDelivery() {
	if c.unanswered <= directBytes {
		return
	}
	if delivered, _ := socket.Packets(c.socket); delivered != c.watchdog.delivered {
		c.watchdog.delivered, c.heard = delivered, time.Now()
	}
}

// hasUnread reports that bytes of the node wait in the kernel. In a process with thousands of busy
// goroutines, the reader's turn may come a second after a timer's. That is not the node's delay.
func (c *connection) hasUnread() bool { return socket.HasUnread(c.socket) }
