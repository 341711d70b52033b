package nodes

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

func TestTheBrokersRaiseTheLevelOnlyOnceEachBuildHasIt(t *testing.T) {
	t.Parallel()
	for _, before := range []upgrade{upgradeNone, upgradePartial} {
		s := unstarted(t, Options{
			Seed: 1, Replicas: 3, Groups: 2, Clients: 1, Ticks: 600, Calm: true,
		})
		s.plan.upgrade, s.plan.upgradeAt = before, 200
		require.NoError(t, s.start())
		s.runEras()
		require.Nil(t, s.result.Failure, before)
		assert.Equal(t, metadata.LevelMax(), s.check.levels.Enabled, before)
		assert.Equal(t, 1, s.result.Brokers[brokerRaisedLevel], before)
	}
}

// Only the metadata records a level. Without it, brokers whose builds all have a higher level would
// propose that level for ever.
func TestARunWithoutMetadataHasNoLevelToRaise(t *testing.T) {
	t.Parallel()
	alone := 0
	for seed := range uint64(3000) {
		options, err := Options{Seed: seed}.withDefaults()
		require.NoError(t, err)
		p := planFor(options, new(newRandomSources(seed)))
		if p.upgrade == upgradePartial && p.shape.replicas == 1 {
			assert.True(t, p.hasMetadata(), "seed %d", seed)
			alone++
		}
	}
	assert.NotZero(t, alone, "a single node must still be simulated in the middle of an upgrade")
}
