package groups

import (
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/ages"
	"github.com/viewstamp/viewstamp/internal/runtime/detector"
)

// The hearing does not wait for a peer that is down or cut off, so evidence of an old copy can come
// at any later time (R40). A node has met a peer once that peer has told it, since its boot, which
// age it remembers. Until then the peer is a stranger.
//
// Suppose that old copies of nodes 0 and 1 have gone on while node 2 was cut off. If node 2 leads a
// later view, its log could replace theirs before its evidence arrives. So a node takes no message
// of the protocol, and no read, from a stranger.
//
// The evidence of node 2 may also reach node 0 before node 1. Node 0 could then heal from node 1,
// which does not know yet that it is a copy. So a voter's report counts only once that voter has
// met the witnesses of the marked node (recall.go).

// acquaintances are the peers that a node has met. The first group's event loop writes them, and
// any goroutine may read them.
type acquaintances struct {
	// all has each peer that the node has met.
	all atomic.Uint32
	// witnesses has those of them that the node still reaches.
	witnesses atomic.Uint32
}

// add records a meeting. The peer is a witness at once, although the failure detector may learn
// only at its next tick that the peer is back.
func (a *acquaintances) add(peer wire.ReplicaID) {
	a.witnesses.Or(uint32(members.Only(peer)))
	a.all.Or(uint32(members.Only(peer)))
}

// met returns this node, and the peers that it has met.
func (n *Node) met() members.Nodes {
	return members.Nodes(n.ages.acquaintances.all.Load()) | members.Only(n.config.Replica)
}

// witnesses returns this node, and the peers that it has met and reaches.
func (n *Node) witnesses() members.Nodes {
	return members.Nodes(n.ages.acquaintances.witnesses.Load()) | members.Only(n.config.Replica)
}

// updateWitnesses follows a tick of the failure detector. A peer that has just returned is not up
// before it has confirmed a link. It already counts if this node or a neighbour hears it.
func (n *Node) updateWitnesses(now *detector.Verdict) {
	near := now.Up | now.Hears
	for neighbour := range now.Links.All {
		near |= members.Nodes(n.peers.LastReport(neighbour).Links)
	}
	n.ages.acquaintances.witnesses.Store(uint32(n.met() & near))
}

// IsStranger reports whether a peer has yet to tell what it remembers of this node. A peer whose
// release has no ages is no stranger, because it has nothing to tell.
func (n *Node) IsStranger(peer wire.ReplicaID) bool {
	return !n.met().Has(peer) && n.env.Network.Contact(peer) != ages.Ageless
}
