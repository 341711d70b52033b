package client

import (
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/internal/util/socket"
)

// On a link of 1 Mbit/s, a batch of 900 KB takes 7 s in either direction. The watchdog, the timer
// that ends a connection without replies, must not mistake that for a silent node, so a connection
// records each time that a part of a frame is written or read.

// pieceBytes is how much of a large frame is written at a time. It takes 0.5 s at 1 Mbit/s.
const pieceBytes = 64 << 10

// noteProgress records that bytes of the oldest request or of a reply were just written or read.
func (c *connection) noteProgress() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.moved = time.Now()
}

// arrivals reads the socket of a connection, and records progress while a frame is arriving.
type arrivals struct {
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

// writeSlowly writes a frame in pieces, and may block. It has a timeout of its own, because a node
// can refuse a large frame before it has read all of it. After that reply the request is no longer
// in flight, so the watchdog would not end a write that hangs.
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

// notePiece records that a piece of x's frame was written. That counts as progress only for the
// oldest request, because the kernel accepts the pieces of later requests even if the node is dead.
func (c *connection) notePiece(x *exchange) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.inFlight) > 0 && c.inFlight[0] == x {
		c.moved = time.Now()
	}
}

// noteDelivery checks the progress of a large request that is already in the kernel's send buffer.
// While the node's machine acknowledges further packets, the connection does not count as silent.
// The caller holds the lock.
func (c *connection) noteDelivery() {
	if c.unanswered <= directBytes {
		return
	}
	if delivered, _ := socket.Packets(c.socket); delivered != c.watchdog.delivered {
		c.watchdog.delivered, c.heard = delivered, time.Now()
	}
}

// hasUnread reports whether bytes from the node wait in the kernel's receive buffer. In a process
// with thousands of busy goroutines, the reading goroutine may run a second later than a timer. The
// node must not be blamed for that delay.
func (c *connection) hasUnread() bool { return socket.HasUnread(c.socket) }
