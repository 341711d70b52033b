package detector

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// Nodes is a set of nodes, one bit each.
type Nodes = members.Nodes

// Only returns the set of one node.
func Only(node wire.ReplicaID) Nodes { return members.Only(node) }

// Verdict is what the detector has concluded at its last tick. Hears and Links have peers only. The
// other sets cover this node too.
type Verdict struct {
	// Hears has the peers from which something has arrived directly of late, and Links those of them
	// to which this node has a link.
	Hears, Links Nodes
	// Deaf has the peers that this node hears, and that report that they do not hear it.
	Deaf Nodes
	// Up has the nodes with which this node can exchange messages. All are up at first.
	Up Nodes
	// Leaving, Stalled and Short have the nodes that last reported a shutdown, a disk that does not
	// answer, and little disk space.
	Leaving, Stalled, Short Nodes
	// Late has the peers to which round trips keep taking long or losing packets. Congested has the
	// nodes that such round trips keep from a majority, unlike other nodes.
	Late, Congested Nodes
	// Unsteady has the peers whose round trips are often long, or whose links have gaps or losses.
	// Steady reports that some node has links to a majority that are neither late nor unsteady.
	// Impaired reports that another node has such links, but this one does not.
	Unsteady         Nodes
	Steady, Impaired bool
	// Interrupted has the peers whose links are broken or hold up messages right now. Jittery has
	// those whose links have lately been interrupted, or had several short delays.
	Interrupted, Jittery Nodes
	// Blames has the nodes that this node has seen to fail repeatedly, and the slow ones.
	// Unstable has the nodes at fault: those that blame themselves, or that a majority blames. It has
	// Blames too, unless this node is at fault.
	Blames, Unstable Nodes
	// Degraded reports that this node is at fault, and that it has lately paused, waited for its disk,
	// or had a link interrupted.
	Degraded bool
	// Bypassed has the peers whose link has lately been broken or lossy while a relay reached them.
	Bypassed Nodes
	// Via has, for each node, the node to send its messages to: itself, or one that relays.
	Via [vsr.ReplicaCountMax]wire.ReplicaID
}

// Describe puts into a heartbeat the conclusions that the other nodes need.
func (v *Verdict) Describe(m *wire.Heartbeat) {
	m.Hears, m.Links, m.Blames = uint8(v.Hears), uint8(v.Links), uint8(v.Blames)
	m.Late, m.Unsteady = uint8(v.Late), uint8(v.Unsteady)
	m.Interrupted, m.Jittery = uint8(v.Interrupted), uint8(v.Jittery)
}

// Candidates returns the voters that may lead groups, and whether they are a view-change quorum.
// Unstable nodes count only if the others are too few. So do nodes that are short of space, which
// are worse, because they refuse all new data. After trouble on all links, all nodes can be
// unstable. Those that are still congested are then avoided.
func (v *Verdict) Candidates(voters Nodes) (Nodes, bool) {
	able, quorum := voters&v.Up&^v.Leaving&^v.Stalled, vsr.QuorumsOf(voters.Count()).ViewChange
	congested := v.Unstable & v.Congested
	for _, avoided := range [...]Nodes{v.Short | v.Unstable, v.Short, v.Unstable, congested} {
		if rest := able &^ avoided; avoided != 0 && rest.Count() >= quorum {
			return rest, true
		}
	}
	return able, able.Count() >= quorum
}
