package broker

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/members"
)

// During a change, a deleted partition may be in either epoch, and commits with a quorum of that
// one. Nodes 0 to 2 are the old voters, nodes 1 to 5 the new ones, and node 6 is a learner (R30).
func TestADeletedPartitionIsFencedOnlyIfNeitherEpochHasAQuorumLeft(t *testing.T) {
	t.Parallel()
	const old, next members.Nodes = 0b0000111, 0b0111110
	list := members.Founders("c", make([]members.Address, 7))
	list.Epochs = []members.Epoch{{Voters: old}, {Number: 1, Voters: next}}
	for stopped := range list.Nodes() + 1 {
		commits := (old&^stopped).Count() >= 2 || (next&^stopped).Count() >= 3
		require.Equal(t, !commits, leavesNoQuorum(stopped, list), "stopped %v", stopped)
	}
}
