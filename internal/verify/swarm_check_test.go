package verify

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/sim/seeds"
	"github.com/viewstamp/viewstamp/internal/verdict/coverage"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestAnUndecidedSwarmSaysWhy(t *testing.T) {
	t.Parallel()
	oddIsUndecided := func(seed uint64) (seeds.Outcome, error) {
		o := seeds.Outcome{Seed: seed}
		if seed%2 == 1 {
			o.Undecided = fmt.Sprintf("limit %d is reached", seed)
		}
		return o, nil
	}
	for _, c := range []struct {
		from, to uint64
		reason   string
	}{
		{3, 3, "1 of 1 seeds are undecided; seed 3: limit 3 is reached"},
		{2, 6, "2 of 5 seeds are undecided; seed 3: limit 3 is reached"},
	} {
		swarm, err := seeds.Sum(t.Context(), c.from, c.to, coverage.Table{}, oddIsUndecided, nil)
		require.NoError(t, err)
		check := swarmCheck(t.Context(), runner.Job{}, swarm)
		assert.Equal(t, runner.Undecided, check.Status)
		assert.Equal(t, c.reason, check.Reason)
	}
}
