package replicatetest_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
	"github.com/viewstamp/viewstamp/replicate/replicatetest"
)

// almostLarge has results that a reply carries, but two of which exceed the limit for one.
type almostLarge struct{ *store }

func (a almostLarge) Apply(c replicate.Command) []byte {
	result := make([]byte, 4<<10)
	copy(result, a.store.Apply(c))
	return result
}

func TestCombinedCommandsPassAllChecks(t *testing.T) {
	t.Parallel()
	for name, each := range map[string]test{
		"in memory":     storeTest(""),
		"on disk":       filedTest(""),
		"large results": {New: func() getter { return padded{newStore("")} }, Client: submit},
		"kept results": {
			New: func() getter { return almostLarge{newStore("")} },
			Client: func(c *client) {
				_, err := c.Node().Submit(c.Context(), []byte(command))
				assert.NotErrorIs(c.T, err, replicate.ErrResultLost)
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			combined := 0
			for _, seed := range replicatetest.CrowdedSeeds(sample(4)) {
				outcome := replicatetest.Seed(t, each, seed, replicatetest.Controls{})
				require.Empty(t, outcome.Failure, "seed %d", seed)
				combined += outcome.Combined
			}
			t.Logf("%d commands have shared a request", combined)
			require.Positive(t, combined)
		})
	}
}
