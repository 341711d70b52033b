package nodes

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

func TestCombinedSendsOfASharedClientHaveALinearizableHistory(t *testing.T) {
	t.Parallel()
	wanted := longtest.Size(10, 1)
	combined := 0
	for seed, runs := uint64(0), 0; runs < wanted || combined == 0; seed++ {
		require.Less(t, seed, uint64(1000), "too few seeds have a shared client that combines")
		options, err := Options{Seed: seed, Ticks: 600}.withDefaults()
		require.NoError(t, err)
		random := newRandomSources(seed)
		plan := planFor(options, &random)
		if _, exists := plan.sharedGroup(); !exists {
			continue
		}
		result := mustPass(t, options)
		t.Logf("seed %d: %d shared requests", seed, result.Brokers[brokerCombined])
		combined += result.Brokers[brokerCombined]
		runs++
	}
}
