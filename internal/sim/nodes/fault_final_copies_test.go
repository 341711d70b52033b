package nodes

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// VSR.tla has no disk that loses anything, so it would reject the boot of a restored copy.
func TestARunThatVSRMustExplainEndsWithoutARestore(t *testing.T) {
	t.Parallel()
	for seed, runs := uint64(0), 0; runs < 40; seed++ {
		require.Less(t, seed, uint64(10_000), "too few seeds keep to the model")
		options, err := Options{Seed: seed}.withDefaults()
		require.NoError(t, err)
		if planFor(options, new(newRandomSources(seed))).modelled {
			assert.Zero(t, newSimulation(options).snapshotsAt, "seed %d", seed)
			runs++
		}
	}
}
