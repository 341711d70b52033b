package transport

import (
	"bytes"
	"context"
	"math"
	"net"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/util/wake"
)

// A link, the connection that a node dials in order to send to a peer, only writes frames, and TCP
// alone cannot tell it that its peer is gone. A proxy between the two keeps the connection open and
// accepts the bytes, even after the peer's machine has vanished. The listener therefore writes at
// least one byte, a pulse, in each period. A link that misses the pulses dials again.

const (
	// pulsePeriod is the longest time between two pulses. It is not configurable, because both nodes
	// must agree on it.
	pulsePeriod = time.Second
	// quietLimit is how long after the last pulse a process still counts as answering. It allows for
	// one pulse that is late by a whole period.
	quietLimit = 5 * pulsePeriod / 2
)

// presence records which process answers at the address of a link's peer, and when it last did.
type presence struct {
	// answer is the process that has answered the last dial. It is nil before the first.
	answer atomic.Pointer[answer]
	// heard is the time of that process's last pulse, or of the handshake if it has sent none.
	heard atomic.Pointer[time.Time]
}

func (p *presence) hear() { p.heard.Store(new(time.Now())) }

func (p *presence) isQuiet() bool {
	heard := p.heard.Load()
	return heard == nil || time.Since(*heard) > quietLimit
}

// answering returns this node, and the peers that answer at their addresses.
func (m *Mesh) answering() members.Nodes {
	nodes := members.Only(m.config.Replica)
	for node := range members.Below(members.NodesMax).All {
		if l := m.link(node); l != nil && l.connected.Load() {
			nodes.AddIf(!l.presence.isQuiet(), node)
		}
	}
	return nodes
}

// pulses is the listener's state for sending pulses on one connection. The pulses also serve as
// receipts for large frames (receipt.go).
type pulses struct {
	// arrived counts the frames that need a receipt, and have not had one.
	arrived atomic.Int64
	// due has a value when arrived has grown.
	due chan struct{}
}

// count notes a frame that has arrived whole.
func (p *pulses) count(frameBytes int) {
	if frameBytes > confirmedBytes {
		p.arrived.Add(1)
		wake.Up(p.due)
	}
}

// next returns at least one pulse. The value of each byte is a number of large frames that have
// arrived and were not confirmed before.
func (p *pulses) next() []byte {
	frames := p.arrived.Swap(0)
	full := bytes.Repeat([]byte{math.MaxUint8}, int(frames/math.MaxUint8))
	return append(full, byte(frames%math.MaxUint8))
}

// send writes the pulses to an accepted connection, until that fails or the context ends.
func (p *pulses) send(ctx context.Context, conn net.Conn) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-p.due:
		case <-time.After(pulsePeriod - receiptPause):
		}
		if _, err := conn.Write(p.next()); err != nil || !wait(ctx, receiptPause) {
			return
		}
	}
}

// awaitEnd reads a dialed connection, and returns when the peer has closed it or has been silent
// for too long.
func (l *link) awaitEnd(conn net.Conn) {
	limit := max(l.mesh.config.Limits.Pace.Idle, 2*quietLimit)
	for pulses := make([]byte, 16); ; l.presence.hear() {
		if conn.SetReadDeadline(time.Now().Add(limit)) != nil {
			return
		}
		n, err := conn.Read(pulses)
		if err != nil {
			return
		}
		l.confirm(conn, pulses[:n])
	}
}

// confirm applies the receipts in the given pulses, unless the link has a newer connection.
func (l *link) confirm(conn net.Conn, pulses []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if *l.conn.Load() != conn {
		return
	}
	for _, frames := range pulses {
		l.outbox.unconfirmed.confirm(int(frames))
	}
}
