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
		options, err := Options{
			Seed: 1, Replicas: 3, Groups: 2, Clients: 1, Ticks: 600, Calm: true,
		}.withDefaults()
		require.NoError(t, err)
		s := newSimulation(options)
		s.plan.upgrade, s.plan.upgradeAt = before, 200
		require.NoError(t, s.start())
		s.runEras()
		require.Nil(t, s.result.Failure, before)
		assert.Equal(t, metadata.LevelMax(), s.check.levels.Enabled, before)
		assert.Equal(t, 1, s.result.Brokers[brokerRaisedLevel], before)
		s.release()
	}
}
