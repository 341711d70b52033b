package transport

import (
	"context"
	"net"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/internal/runtime/members"
)

// A link only writes, and TCP alone cannot tell it that its peer is gone. A proxy between the two
// keeps the connection open and takes the bytes, even after the peer's machine has vanished. The
// listener therefore writes one byte at a fixed period, and a link that misses them dials again.

const (
	// pulsePeriod is a constant, because the two nodes may have different settings.
	pulsePeriod = time.Second
	// quietLimit is how long after the last pulse a process still counts as answering. It allows for
	// one pulse that is late by a whole period.
	quietLimit = 5 * pulsePeriod / 2
)

// presence is what a link knows of the process at its peer's address.
type presence struct {
	// boot identifies the process that has answered the last dial. It is 0 before the first.
	boot atomic.Uint64
	// heard is the time of that process's last pulse, or of the handshake if it has sent none.
	heard atomic.Pointer[time.Time]
	// pulses reports that the process sends pulses. Release 0.3.0 does not.
	pulses atomic.Bool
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
			nodes.AddIf(!l.presence.pulses.Load() || !l.presence.isQuiet(), node)
		}
	}
	return nodes
}

// sendPulses writes pulses to an accepted connection, until that fails or stop is called.
func (m *Mesh) sendPulses(conn net.Conn) (stop func()) {
	ctx, stop := context.WithCancel(m.done)
	m.running.Go(func() {
		for wait(ctx, pulsePeriod) {
			if _, err := conn.Write([]byte{0}); err != nil {
				return
			}
		}
	})
	return stop
}

// awaitEnd reads a dialed connection, and returns when the peer has closed it or has been silent
// for too long.
func (l *link) awaitEnd(conn net.Conn) {
	limit := max(l.mesh.config.Limits.Pace.Idle, 2*quietLimit)
	for pulses := make([]byte, 16); ; l.presence.hear() {
		if l.presence.pulses.Load() && conn.SetReadDeadline(time.Now().Add(limit)) != nil {
			return
		}
		if _, err := conn.Read(pulses); err != nil {
			return
		}
	}
}
