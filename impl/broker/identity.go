package broker

import (
	"errors"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/superblock"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Identity is what format gives a data directory.
type Identity struct {
	// Cluster is the name that all processes of the cluster share.
	Cluster string
	// Replica is this one's place among Replicas, from 0.
	Replica, Replicas int
	// Replaces says that the replica has had another directory before, which is lost: it takes no
	// part in any quorum until it has the data from the others (R16).
	Replaces bool
	// Iggy asks for the Iggy profile. The first primary of a new cluster proposes it.
	Iggy bool
}

// Check says in one line what no replica can be.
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
			"data; restore a backup")
	}
	return nil
}

// State is how a superblock has it.
func (id Identity) State() superblock.GroupState {
	state := superblock.GroupState{Group: datadir.Identity, VsrState: superblock.VsrState{
		Cluster: wire.ClusterIDOf(id.Cluster), Replica: wire.ReplicaID(id.Replica),
		ReplicaCount: uint8(id.Replicas),
	}}
	if id.Replaces {
		state.CommitMax = wire.Op(foreignToAll)
	}
	if id.Iggy { // The identity has no other use for a view.
		state.View = 1
	}
	return state
}

// FormattedForIggy reports whether the groups of a superblock have an identity with Iggy set.
func FormattedForIggy(groups []superblock.GroupState) bool {
	return slices.ContainsFunc(groups, func(g superblock.GroupState) bool {
		return g.Group == datadir.Identity && g.View == 1
	})
}
