package transport

import (
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/admission"
)

// If most disks were replaced, the blank nodes and those with data refuse each other, so they
// exchange no message. Their handshakes still show who runs, and whose directory is blank.

// refusedPeer says what has answered a link's last dial, if the two nodes have refused each other.
type refusedPeer = uint32

const (
	// refusedNone: nothing has answered, or the nodes have connected.
	refusedNone refusedPeer = iota
	// refusedBlank: the peer's directory replaces a lost one, and has no identity yet.
	refusedBlank
	// refusedOther: the peer has any other directory.
	refusedOther
)

// noteOutcome records how the dialer's introduction has ended.
func (l *link) noteOutcome(meeting admission.Meeting, err error) {
	switch {
	case err == nil || asksForRetry(err):
		l.refused.Store(refusedNone)
	case meeting.Cards.Received.IsReplacement() && !meeting.Peer.List.Founded():
		l.refused.Store(refusedBlank)
	default:
		l.refused.Store(refusedOther)
	}
}

// forgetAnswer records that nothing has answered a dial.
func (l *link) forgetAnswer() {
	l.refused.Store(refusedNone)
	l.placement.Store(uint32(members.PlaceUnknown))
}

// Unadmitted returns the peers that answer at their addresses, but have no connection with this
// node because one has refused the other. blank has those of them that replace a lost disk, and
// have no identity yet.
func (m *Mesh) Unadmitted() (all, blank members.Nodes) {
	for node := range members.Below(members.NodesMax).All {
		if l := m.link(node); l != nil {
			refused := l.refused.Load()
			all.AddIf(refused != refusedNone, node)
			blank.AddIf(refused == refusedBlank, node)
		}
	}
	return all, blank
}
