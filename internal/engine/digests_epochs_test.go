package engine

import (
	"context"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// stoppedClock tells the time, and cannot wait.
type stoppedClock struct{ groups.Clock }

func (stoppedClock) Now() uint64 { return 1 }

// Node 0 leaves, nodes 1 to 3 are the new voters, and node 4 is a learner. A node stops if at least
// half of the new voters and itself have another digest. No other node may outvote it (R30).
func TestDuringAChangeOnlyTheNewVotersDecideThatANodeHasDiverged(t *testing.T) {
	t.Parallel()
	const voters members.Nodes = 0b01110
	list := members.Founders("test", make([]members.Address, 5))
	list.Epochs = []members.Epoch{{Voters: 0b00111}, {Number: 1, Voters: voters}}
	disk, cluster := memdisk.New(1), wire.ClusterIDOf("test")
	require.NoError(t, replica.Format(disk, cluster))
	storage, err := replica.Open(disk, replica.Options{
		Cluster: cluster, Incarnation: wire.Incarnation{Lo: 1},
	})
	require.NoError(t, err)
	for self := range list.Nodes().All {
		config := groups.Config{Replica: self, Log: slog.New(slog.DiscardHandler)}
		node := groups.New(config, storage, groups.Environment{
			Clock: stoppedClock{}, Members: memberlist.New(disk, self, list),
		})
		for differing := range list.Nodes() + 1 {
			differing &^= members.Only(self)
			e := &Engine{config: Config{Config: config}, log: config.Log, node: node}
			e.running, e.stop = context.WithCancelCause(t.Context())
			e.failed = make(chan struct{})
			for peer := range differing.All {
				e.digests.peers[peer][0] = digest{7, wire.Checksum{Lo: 2}}
			}
			e.judge(digest{7, wire.Checksum{Lo: 1}})
			require.Equal(t, (differing&voters).Count() >= 2, e.Failure() != nil,
				"node %d differs from %v", self, differing)
		}
	}
}
