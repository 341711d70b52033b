package testbed

import (
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A real connection begins with a handshake, in which two nodes exchange their member lists. It
// carries frames only while each node has the other in its list. This file models that for a run
// whose members change.

// knows reports whether a node's list has the member that another computer runs.
func (n *Node) knows(other *Node) bool {
	return n.Members.Current().Has(wire.ReplicaID(other.ID), other.Since)
}

// acquainted reports whether two nodes can have a connection.
func acquainted(a, b *Node) bool {
	return a.Members == nil || a.knows(b) && b.knows(a)
}

// address notes for which member a packet is meant. It reports false if there is none.
func (c *Cluster) address(p *Packet) bool {
	from := c.nodes[p.From]
	if from.Members == nil {
		return true
	}
	to := from.Members.Current().Member(wire.ReplicaID(p.To))
	if to == nil || p.To >= len(c.nodes) {
		return false
	}
	p.between = [2]uint64{from.Since, to.Since}
	return true
}

// admits reports whether a packet belongs to a connection of this member.
func (n *Node) admits(p *Packet) bool {
	return n.Members == nil ||
		p.between[1] == n.Since && n.Members.Current().Has(wire.ReplicaID(p.From), p.between[0])
}

// shakeHands lets each node dial the members to which it has no connection.
func (c *Cluster) shakeHands() {
	runs := func(n *Node) bool { return n.Up && !n.Paused() }
	for _, a := range c.nodes {
		for _, b := range c.nodes {
			cut := c.Network.Blocked[a.ID][b.ID] || c.Network.Blocked[b.ID][a.ID]
			if runs(a) && runs(b) && !cut && a.knows(b) && !b.knows(a) {
				// A disk that fails ends only the handshake.
				_, _ = a.Members.Adopt(b.Members.Current()), b.Members.Adopt(a.Members.Current())
			}
		}
	}
}
