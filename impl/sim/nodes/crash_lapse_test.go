package nodes

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A node that keeps failing must stop getting primaries back. In seed 1165 it goes down without
// having been late. In seed 898 it is a relay, and each of its crashes leaves no majority fit.
func TestEachLossOfTheLastRouteIsALapse(t *testing.T) {
	t.Parallel()
	for _, seed := range []uint64{1165, 898} {
		result, err := Run(Options{Seed: seed})
		require.NoError(t, err)
		assert.Nil(t, result.Failure, "seed %d", seed)
	}
}
