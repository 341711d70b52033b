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
	// Late has the peers without a route, those whose heartbeats or echoes are delayed, and those
	// whose route begins with a bypassed link.
	Late Nodes
	// HeldUp has the peers whose heartbeats are overdue, because their busy link carries other bytes.
	HeldUp Nodes
	// Unfit has the nodes that are up, and would delay a commit right now. It is empty unless a
	// majority is fit.
	Unfit Nodes
	// Blames has the nodes whose penalty is too high at this node.
	Blames Nodes
	// Unstable has the nodes at fault: those that blame themselves, or that a majority blames. It has
	// Blames too, unless this node is at fault.
	Unstable Nodes
	// Degraded reports that this node is at fault, and has lately had a lapse or a pause.
	Degraded bool
	// Bypassed has the peers whose link has lately been worse than a relay.
	Bypassed Nodes
	// Via has, for each node, the node to send its messages to: itself, or one that relays.
	Via [vsr.ReplicaCountMax]wire.ReplicaID
}

// Describe puts into a heartbeat the conclusions that the other nodes need.
func (v *Verdict) Describe(m *wire.Heartbeat) {
	m.Hears, m.Links, m.Blames = uint8(v.Hears), uint8(v.Links), uint8(v.Blames)
	m.Interrupted, m.Jittery = uint8(v.Late), uint8(v.Bypassed)
}

// Candidates returns the voters that may lead groups, and whether they are a view-change quorum.
// Unstable nodes count only if the others are too few. So do nodes that are short of space, which
// are worse, because they refuse all new data. After trouble on all links, all nodes can be
// unstable. Those that are still unfit are then avoided. Spec Penalty Candidates.
func (v *Verdict) Candidates(voters Nodes) (Nodes, bool) {
	able, quorum := voters&v.Up&^v.Leaving&^v.Stalled, vsr.QuorumsOf(voters.Count()).ViewChange
	unfit := v.Unstable & v.Unfit
	for _, avoided := range [...]Nodes{v.Short | v.Unstable, v.Short, v.Unstable, unfit} {
		if rest := able &^ avoided; rest != able && rest.Count() >= quorum {
			return rest, true
		}
	}
	return able, able.Count() >= quorum
}
