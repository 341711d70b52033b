package detector

import "github.com/viewstamp/viewstamp/impl/wire"

// A message is relayed only once. A node at the end of a chain of links may still reach a quorum,
// and so keep its primaries, while well connected nodes cannot reach it. The nodes in between reach
// both sides, so they must rule it out.

// neighboursOf returns a node together with the peers to which it has links.
func (d *Detector) neighboursOf(node wire.ReplicaID, now *Verdict) Nodes {
	if node == d.self {
		return now.Links | Only(node)
	}
	return Nodes(d.reports[node].Load().Links) | Only(node)
}

// isRemote reports whether a node that is up has no route to one that has links to a majority.
func (d *Detector) isRemote(node wire.ReplicaID, now *Verdict) bool {
	near := d.neighboursOf(node, now)
	if !now.Up.Has(node) || near == Only(node) || d.isMajority(near) {
		return false
	}
	for other := range d.Verdict().Up.All {
		if far := d.neighboursOf(other, now); d.isMajority(far) && near&far == 0 {
			return true
		}
	}
	return false
}
