package groups

import (
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// A program shows how long each member has been silent, or bounds the age of a local read by it.
// The failure detector counts ticks, and a process that pauses misses ticks. So the node measures
// the silence with its clock.

// noteSilences records which of the members this node has just heard. Call it after each tick of
// the failure detector.
func (n *Node) noteSilences(nodes members.Nodes) {
	p := &n.peers
	for node := range members.Below(members.NodesMax).All {
		switch at := &p.heardAt[node]; {
		case !nodes.Has(node):
			at.Store(0)
		case at.Load() == 0 || p.JustHeard(node):
			at.Store(p.tickedAt)
		}
	}
}

// silence returns how long this node has heard nothing from a member. It counts at most from this
// node's boot, or from the member's addition. It is 0 for this node itself.
func (n *Node) silence(node wire.ReplicaID) time.Duration {
	at, now := n.peers.heardAt[node].Load(), n.clock.Clock.Now()
	if node == n.config.Replica || at == 0 || at > now { // The clock may have been set back.
		return 0
	}
	return time.Duration(now-at) * time.Microsecond
}
