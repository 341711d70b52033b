package transport

import (
	"errors"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/ages"
	"github.com/viewstamp/viewstamp/internal/runtime/roster"
	"github.com/viewstamp/viewstamp/internal/util/wake"
)

// A node that has booted waits for each peer that may still answer (R40; [ages.Hearing]). It must
// therefore know whether a dial has failed, or is only slow. This file tracks that for each link.

// agesRevision is the revision of the handshake from which a node knows the messages about ages.
const agesRevision = 5

// Contact returns how far this node has come with its connection to a peer.
func (m *Mesh) Contact(peer wire.ReplicaID) ages.Contact {
	if l := m.link(peer); l != nil {
		return ages.Contact(l.contact.Load())
	}
	return ages.Dialing // The peer has just become a member.
}

func (l *link) setContact(c ages.Contact) { l.contact.Store(uint32(c)) }

// noteProgress records a step of a handshake. A refusal stands until the next handshake has ended.
func (l *link) noteProgress(c ages.Contact) {
	if ages.Contact(l.contact.Load()) != ages.Refusing {
		l.setContact(c)
	}
}

// noteConnected records a handshake that has succeeded. If it is the mesh's first, the earlier
// dials of the other links may have failed only because this node's network was not up yet. Those
// links dial again at once.
func (l *link) noteConnected(peer hello) {
	if !l.mesh.hasConnected.Swap(true) {
		for node := range members.Below(members.NodesMax).All {
			other := l.mesh.link(node)
			if other != nil && other.contact.CompareAndSwap(uint32(ages.Unreachable), uint32(ages.Dialing)) {
				wake.Up(other.back)
			}
		}
	}
	if peer.revision < agesRevision {
		l.setContact(ages.Ageless)
	} else {
		l.setContact(ages.Connected)
	}
}

// noteEnd records why a dial has failed, or a connection has ended.
func (l *link) noteEnd(reason error) {
	switch {
	case errors.Is(reason, roster.ErrOwnDirectory):
		l.setContact(ages.Refusing)
	case asksForRetry(reason):
		l.setContact(ages.Greeted)
	default:
		l.setContact(ages.Unreachable)
	}
}
