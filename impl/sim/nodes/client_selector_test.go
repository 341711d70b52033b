package nodes

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// In these seeds, a client with a connection meets a faulty node in the lasting phase.
func TestClientsLeaveFaultyNodesByTheirRule(t *testing.T) {
	t.Parallel()
	left, refused := 0, 0
	for _, seed := range []uint64{34, 96, 98, 100} {
		result, err := Run(Options{Seed: seed, Ticks: 100})
		require.NoError(t, err)
		require.Nil(t, result.Failure, "seed %d", seed)
		left, refused = left+result.Brokers[brokerLeft], refused+result.Brokers[brokerPingRefused]
	}
	assert.Positive(t, left)
	assert.Positive(t, refused)
}
