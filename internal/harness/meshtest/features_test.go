package meshtest

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTheFirstSeedsHaveEveryPairOfFeatures(t *testing.T) {
	t.Parallel()
	for a := range 5 {
		for b := range a {
			seen := map[[2]bool]bool{}
			for seed := range PairwiseSeeds {
				f := FeaturesOf(seed + 1)
				all := []bool{f.TLS, f.Settings, f.Proxies, f.Learner, f.Release}
				seen[[2]bool{all[a], all[b]}] = true
			}
			assert.Len(t, seen, 4, "features %d and %d", a, b)
		}
	}
}
