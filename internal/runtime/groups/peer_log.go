package groups

import (
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/detector"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
)

// peerLog records which states of the peers this node has logged, so that each change is logged
// once.
type peerLog struct {
	// met has the peers that this node has heard in this boot.
	met                              detector.Nodes
	lost, stalled, relayed, unstable detector.Nodes
	noQuorum, degraded               bool
}

// differs adds a node to a set or removes it, as member says, and reports whether the set has
// changed.
func differs(set *detector.Nodes, node wire.ReplicaID, member bool) bool {
	if set.Has(node) == member {
		return false
	}
	*set ^= detector.Only(node)
	return true
}

// logPeers logs the changes in a new verdict of the failure detector.
func (n *Node) logPeers(now *detector.Verdict) {
	told := &n.peers.log
	if now.Leaving.Has(n.config.Replica) {
		return // This node closes its links, so the verdict says nothing about its peers.
	}
	defer n.logQuorum(now)
	if now.Degraded && !told.degraded {
		n.config.Log.Warn("this node " + DegradedReasons + ", so clients should use the " +
			"other nodes; check the load of its machine, its disk and its network")
	}
	told.degraded = now.Degraded
	nodes := n.Members().Nodes()
	// A node that joins is heard a moment before it hears this one.
	joining := n.Members().Readers()
	if n.Members().Changing() {
		joining = nodes
	}
	heard := now.Hears &^ (joining &^ now.Up)
	told.met, told.lost = (told.met|heard)&nodes, told.lost&nodes
	for node := range told.met.All {
		log := n.config.Log.With("replica", node)
		up, stalled := now.Up.Has(node), now.Stalled.Has(node)
		if differs(&told.lost, node, !up) {
			switch {
			case up:
				log.Info("a peer is back")
			case now.Leaving.Has(node):
				log.Info("a peer has shut down")
			case now.Deaf.Has(node):
				log.Warn("lost a peer: its messages arrive, but it does not hear this node; check " +
					"the firewall of its mesh port, and the path's MTU")
			default:
				log.Warn("lost a peer")
			}
		}
		if differs(&told.stalled, node, stalled) && stalled {
			log.Warn("the disk of a peer does not answer, so other nodes take over its primaries")
		}
		unstable := now.Unstable.Has(node)
		if differs(&told.unstable, node, unstable) && unstable {
			log.Warn("this node keeps losing a peer, or that peer or its disk is slow; it prefers " +
				"other nodes as primaries for a while")
		}
		if bypassed := now.Bypassed.Has(node); differs(&told.relayed, node, bypassed) && bypassed {
			log.Warn("the link to a peer is broken or late, so another node relays; "+
				"check the network",
				"relay", now.Via[node])
		}
	}
}

// logQuorum logs that the node has lost or regained its quorum. Its replicas would not log the
// loss: they log only a view change that does not end, and they begin none until a quorum asks for
// it (R26).
func (n *Node) logQuorum(now *detector.Verdict) {
	told := &n.peers.log
	noQuorum := !n.isQuorum(now.Up) && told.lost&^now.Leaving != 0
	switch {
	case noQuorum && !told.noQuorum:
		n.config.Log.Warn("this node reaches no quorum, so it cannot serve; start the nodes that are " +
			"down, and check the network" + advice.AskStatus)
	case !noQuorum && told.noQuorum && n.isQuorum(now.Up):
		n.config.Log.Info("this node reaches a quorum again")
	}
	told.noQuorum = noQuorum
}
