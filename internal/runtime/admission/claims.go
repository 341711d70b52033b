package admission

import (
	"fmt"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
)

// A cluster may have grown from one node. If that node loses its disk and is formatted as at its
// installation, it needs no peer for a quorum, so a refusal by its former peers does not stop it.
// It would serve as a second cluster at a member's address. Its only evidence of the mistake is
// that the former peers keep dialing it (R31).

// claimLife is how long a node counts as a claimant after its last dial. Peers dial at least every
// 2 s, so a claim survives one lost dial.
const claimLife = 10 * time.Second

// neverAlone is the consequence of the mark that a sole voter sets before it stops (R40).
const neverAlone = "the directory is now marked as an old copy, and cannot serve alone any more"

// Claims tracks the claimants: nodes of other clusters that have proved that they know the cluster
// key, and that expect a member of their own cluster at this node's address. Any goroutine may call
// its methods.
type Claims struct {
	mu sync.Mutex
	// last has the time of each claimant's last dial, by the number that it has in its own cluster.
	last [members.NodesMax]time.Time
}

// Note records a dial, and returns the present claimants.
func (c *Claims) Note(from wire.ReplicaID, now time.Time) (claimants members.Nodes) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last[from] = now
	for node, at := range c.last {
		claimants.AddIf(now.Sub(at) < claimLife, wire.ReplicaID(node))
	}
	return claimants
}

// CheckUnverified returns an error if this node must stop because of a dialer of its own cluster
// whose certificate it cannot verify. Without a key, a node verifies only the hosts of its own
// member list, and adopts no list from another dialer. It usually gets the newer list by its own
// dials. But a sole voter on a copy from before its cluster grew has no voter to dial, and would
// serve alone without end. A dialer that has become a voter since shows such a copy.
func CheckUnverified(m Meeting) error {
	own, peer := m.Own.List, m.Peer.List
	isSoleVoter := own.Needed() == members.Only(m.Own.Node)
	if !isSoleVoter || !peer.Supersedes(own) || !peer.Needed().Has(m.Peer.Node) {
		return nil
	}
	return fmt.Errorf("this data directory is an old copy from before node %d became a voter, and "+
		"without a key it cannot verify that node; "+neverAlone+"; let this node join on an empty "+
		"directory, and "+advice.KeepDirectory+"; if the other voters are gone, "+
		advice.RebuildFromAll, m.Peer.Node)
}

// CheckClaimants returns an error if this node must stop because of the claimants. A node that has
// never served (isNew) stops for any claimant, since it has no data to lose. Any other node stops
// only if the claimants outnumber its own cluster, so that one leftover machine cannot stop it.
func CheckClaimants(claimants members.Nodes, own *members.List, isNew bool) error {
	if claimants == 0 || !isNew && claimants.Count() <= len(own.Members) {
		return nil
	}
	remedy := "stop the nodes of the earlier cluster"
	if isNew {
		remedy += ", and create this node's directory again, because " + neverAlone
	} else if own.Needed().Count() == 1 {
		remedy += "; since " + neverAlone + ", " + advice.RebuildFromAll
	}
	return fmt.Errorf("node %v of another cluster with this name and key expects a member at this "+
		"node's address; if this node has lost its disk, let it join that cluster on an empty "+
		"directory, and "+advice.KeepDirectory+"; otherwise %s", claimants, remedy)
}
