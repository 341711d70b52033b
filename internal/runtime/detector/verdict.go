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
	// Late has the peers to which round trips keep taking long. Congested has the nodes that such
	// round trips keep from a majority, unlike other nodes.
	Late, Congested Nodes
	// Unsteady has the peers whose round trips are often long, or whose heartbeats have gaps. Steady
	// reports that some node reaches a majority over links that are neither late nor unsteady.
	Unsteady Nodes
	Steady   bool
	// Blames has the nodes that this node has seen to fail repeatedly, and the slow ones.
	// Unstable has those that a majority of the nodes blames. It has Blames too, unless a majority
	// blames this node.
	Blames, Unstable Nodes
	// Degraded reports that a majority blames this node, and that it has lately paused or waited for
	// its disk.
	Degraded bool
	// Bypassed has the peers whose link has lately been broken while a relay could reach them.
	Bypassed Nodes
	// Via has, for each node, the node to send its messages to: itself, or one that relays.
	Via [vsr.ReplicaCountMax]wire.ReplicaID
}

// Candidates returns the voters that may lead groups, and whether they are a view-change quorum.
// Unstable nodes count only if the others are too few. So do nodes that are short of space, which
// are worse, because they refuse all new data.
func (v *Verdict) Candidates(voters Nodes) (Nodes, bool) {
	able, quorum := voters&v.Up&^v.Leaving&^v.Stalled, vsr.QuorumsOf(voters.Count()).ViewChange
	for _, avoided := range [...]Nodes{v.Short | v.Unstable, v.Short, v.Unstable} {
		if rest := able &^ avoided; avoided != 0 && rest.Count() >= quorum {
			return rest, true
		}
	}
	return able, able.Count() >= quorum
}
