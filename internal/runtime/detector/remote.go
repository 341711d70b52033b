package detector

import (
	"cmp"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// A message is relayed only once, so the ends of a chain of links do not reach each other. Each end
// may still reach a quorum and keep its primaries. But a node that misses the primary of the first
// group falls behind on the metadata, and cannot serve its own clients. The nodes in between must
// therefore rule one end out.
//
// They choose the best connected node as the hub. The hub and its neighbours are a majority, reach
// each other and agree on the choice. Any other node may lead only if all nodes reach it.

// neighboursOf returns a node together with the peers to which it has links.
func (d *Detector) neighboursOf(node wire.ReplicaID, now *Verdict) Nodes {
	if node == d.self {
		return now.Links | Only(node)
	}
	return Nodes(d.reports[node].Load().Links) | Only(node)
}

// judgeRemoteness blames the nodes that have been remote for longer than the reports need to agree.
func (d *Detector) judgeRemoteness(now *Verdict) {
	c, remote := d.times, d.remoteNodes(now)
	for node := range d.members.All {
		h := &d.nodes[node]
		h.remote = since(h.remote, !remote.Has(node))
		if h.remote > c.linkTicks() {
			h.blame = max(h.blame, 2*c.memoryTicks())
		}
	}
}

// remoteNodes returns the nodes that have no link to the hub, and no route to some node that is up.
func (d *Detector) remoteNodes(now *Verdict) (remote Nodes) {
	var linked Nodes
	for node := range (d.members & d.Verdict().Up &^ now.Stalled).All {
		// A node without any link is about to go down.
		linked.AddIf(d.neighboursOf(node, now) != Only(node), node)
	}
	core := d.aroundHub(linked, now)
	if !d.isMajority(core) {
		return 0
	}
	for node := range (linked &^ core).All {
		for other := range linked.All {
			remote.AddIf(d.neighboursOf(node, now)&d.neighboursOf(other, now) == 0, node)
		}
	}
	return remote
}

// aroundHub returns the hub and its neighbours whose disks answer. The hub is the node with the
// most such neighbours. Of equal nodes it is the one with the most routes, and then the lowest.
func (d *Detector) aroundHub(nodes Nodes, now *Verdict) (core Nodes) {
	mostRoutes := 0
	for node := range nodes.All {
		near := d.neighboursOf(node, now) &^ now.Stalled
		var reached Nodes
		for neighbour := range (near & nodes).All {
			reached |= d.neighboursOf(neighbour, now)
		}
		if cmp.Or(near.Count()-core.Count(), reached.Count()-mostRoutes) > 0 {
			core, mostRoutes = near, reached.Count()
		}
	}
	return core
}
