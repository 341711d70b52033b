package transport_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/transport"
)

func TestNodesConnectOnlyIfTheirFeatureLevelsOverlap(t *testing.T) {
	t.Parallel()
	ranges := [][2]uint8{{1, 1}, {1, 2}, {2, 3}}
	peers := openPeers(t, 3, func(i int, c *transport.MeshConfig) {
		c.LevelMin, c.LevelMax = ranges[i][0], ranges[i][1]
	})
	require.Eventually(t, func() bool {
		return peers[1].PeerLevel(0) == 1 && peers[1].PeerLevel(2) == 3 &&
			peers[0].Stats().HandshakesFailed > 1 && peers[2].Stats().HandshakesFailed > 1
	}, time.Minute, time.Millisecond)
	assert.Zero(t, peers[0].PeerLevel(2))
	assert.Zero(t, peers[2].PeerLevel(0))

	frame := wire.Encode(&wire.Commit{Cluster: cluster, Replica: 1})
	assert.True(t, peers[1].Send(0, frame))
	peers[1].RequireLevel(2)
	assert.False(t, peers[1].Send(0, frame), "the connection is older than the requirement")
	assert.True(t, peers[1].Send(2, frame))
}
