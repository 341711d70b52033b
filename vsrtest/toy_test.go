package vsrtest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/vsrtest"
)

// carefulToy takes no null entry for a nack, so an erased op costs it availability and no safety.
const carefulToy = "fast no_gaps careful"

func runToy(t *testing.T, switches string, seeds int) vsrtest.Result {
	t.Helper()
	o := vsrtest.Options{Recovery: vsrtest.Durable, FirstSeed: 1, Seeds: seeds}
	return run(t, newToy(switches), o)
}

func TestAReplicaThatErasesAnAcknowledgedOpFails(t *testing.T) {
	t.Parallel()
	// In the first, a repeated StartView erases ops. In the second, a late checkpoint does.
	// After a change, the search goes on from the known seed.
	for bug, known := range map[string]uint64{"repeat_null": 16, "checkpoints old_checkpoint": 2} {
		var result vsrtest.Result
		for seed := known; result.Deviation == nil; seed++ {
			require.LessOrEqual(t, seed, uint64(200), "no seed shows %s", bug)
			o := vsrtest.Options{Recovery: vsrtest.Durable, FirstSeed: seed, Seeds: 1}
			result = run(t, newToy(carefulToy+" "+bug), o)
		}
		require.Equal(t, "keep-acknowledged-ops", result.Deviation.Rule, bug)
		require.Contains(t, result.Deviation.Message, "reports null for op", bug)
	}
}

func TestCorrectReplicasWithSlowWritesAndGapsPass(t *testing.T) {
	t.Parallel()
	seeds := longtest.Size(200, 20)
	for _, switches := range []string{carefulToy, "checkpoints", "begin_1"} {
		result := runToy(t, switches, seeds)
		require.True(t, result.Passed(), "%s: %v", switches, result)
	}
}

func TestEachBugOfAReplicaWithSlowWritesIsFound(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	for _, bug := range []string{
		"ack_early", "count_self", "ack_before_view", "vote_before_view", "start_before_view",
		"view_first", "rewrite", "adopt_null", "repeat_null", "boot_null", "empty_is_new",
		"begin_apart", "checkpoints old_checkpoint",
	} {
		require.NotNil(t, runToy(t, bug, 200).Failure(), bug)
	}
}
