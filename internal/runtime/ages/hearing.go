package ages

import (
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// Two old copies have no evidence against each other, and neither have two blank directories. If
// they started a view as soon as they met, they would outvote the node that has the data. So a node
// hears each voter that it can reach before it takes part.

// Contact is how far a node has come with its connection to a peer. A higher value is more
// progress.
type Contact uint8

// The contacts.
const (
	// Unreachable: the last dial has failed.
	Unreachable Contact = iota
	// Refusing: the peer has refused the last dial, because it knows another data directory in this
	// node's place.
	Refusing
	// Dialing: no dial has ended yet.
	Dialing
	// Accepted: the peer's machine has accepted the connection.
	Accepted
	// Greeted: the peer has proved that it knows the cluster's key.
	Greeted
	// Connected: the peer takes messages, and knows those about ages.
	Connected
	// Ageless: the peer takes messages, but runs a release that does not know ages.
	Ageless
)

// Patience is how long a node waits for a peer that neither answers nor is unreachable, such as one
// on a frozen machine. It is above the longest pause between two dials of a peer, which is 2 s.
const Patience = 2500 * time.Millisecond

// Situation is what a node knows at one tick of its hearing.
type Situation struct {
	Self    wire.ReplicaID
	Members *members.List
	// Contacts has the contact with each node.
	Contacts [members.NodesMax]Contact
	// Checked has the peers that have told this boot which age they remember.
	Checked members.Nodes
	// Relayed has the nodes that one of those peers reaches.
	Relayed members.Nodes
	// IsBlank is set if the directory has neither an op nor its cluster's identity.
	IsBlank bool
}

// Hearing decides when a node that has booted has heard enough peers. Set PatienceTicks to
// [Patience] before the first tick.
type Hearing struct {
	PatienceTicks int
	// best is the highest contact that there has been with each node.
	best [members.NodesMax]Contact
	// silent counts the ticks since that contact last rose, or since a quorum has checked the age.
	silent [members.NodesMax]int
}

// Tick advances the hearing by one tick, and returns the nodes that it still waits for. It is over
// if there are none.
//
// A replication quorum of voters, which includes the node itself, must have checked the age. Each
// other voter must have done so, be unreachable, or have been silent for [Patience]. That time
// begins only with the quorum, because until then this node's own network may be down.
func (h *Hearing) Tick(s *Situation) (awaited members.Nodes) {
	heard := s.Checked | members.Only(s.Self)
	for node := range s.Members.Nodes().All {
		heard.AddIf(s.Contacts[node] == Ageless, node)
	}
	hasQuorum := slices.ContainsFunc(s.Members.Epochs, func(e members.Epoch) bool {
		return (heard & e.Voters).Count() >= vsr.QuorumsOf(e.Voters.Count()).Replication
	})
	asked := s.Members.Needed()
	if asked == members.Only(s.Self) { // Only a learner can have evidence against a sole voter.
		asked = s.Members.Nodes()
	}
	for node := range (asked &^ heard).All {
		contact := s.Contacts[node]
		h.silent[node]++
		if contact > h.best[node] || !hasQuorum {
			h.best[node], h.silent[node] = max(contact, h.best[node]), 0
		}
		isUnreachable := contact <= Refusing && !s.Relayed.Has(node)
		isExcused := isUnreachable || h.silent[node] >= h.PatienceTicks
		// A blank directory that a peer refuses may stand in the place of one with data.
		objects := s.IsBlank && contact == Refusing
		awaited.AddIf(!hasQuorum || !isExcused || objects, node)
	}
	return awaited
}
