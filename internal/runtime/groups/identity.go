package groups

import (
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// Identity is what formatting records in a data directory.
type Identity struct {
	// Cluster is the name that all nodes of the cluster share.
	Cluster string
	// Replica is this node's index among Replicas, from 0.
	Replica, Replicas int
	// Replaces reports that the replica had another directory, which is lost. The replica then joins
	// no quorum until it has fetched the data from the others (R16).
	Replaces bool
	// Iggy asks for the Iggy profile, in which the cluster uses the root user, ids and error codes of
	// the broker Apache Iggy. The first primary of a new cluster proposes it.
	Iggy bool
}

// Check returns a one-line error for an identity that no replica can have.
func (id Identity) Check() error {
	switch {
	case id.Cluster == "":
		return errors.New("the cluster name is empty, expected a name")
	case id.Replicas < 1 || id.Replicas > vsr.ReplicaCountMax:
		return fmt.Errorf("%d replicas, expected 1 to %d", id.Replicas, vsr.ReplicaCountMax)
	case id.Replica < 0 || id.Replica >= id.Replicas:
		return fmt.Errorf("replica %d, expected 0 to %d", id.Replica, id.Replicas-1)
	case id.Replaces && id.Replicas == 1:
		return errors.New("cannot replace the only replica: expected another replica that has its " +
			"data; if nodes have been added since the first, let this one join them (cluster.join); " +
			"otherwise restore a backup")
	}
	return nil
}

// State returns the identity as the superblock stores it: as the entry of a pseudo-group, with two
// fields reused. CommitMax has the highest group that may have had a log on a replaced disk, and
// View is 1 if Iggy is set.
func (id Identity) State() superblock.GroupState {
	state := superblock.GroupState{Group: datadir.Identity, VsrState: superblock.VsrState{
		Cluster: wire.ClusterIDOf(id.Cluster), Replica: wire.ReplicaID(id.Replica),
		ReplicaCount: uint8(id.Replicas),
	}}
	if id.Replaces {
		state.CommitMax = wire.Op(allGroups)
	}
	if id.Iggy { // The identity has no other use for a view.
		state.View = 1
	}
	return state
}
