package corecheck_test

import (
	"flag"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/check/corecheck"
	"github.com/viewstamp/viewstamp/internal/check/coremodel"
	"github.com/viewstamp/viewstamp/traces"
)

var seeds = flag.Uint64("seeds", 20, "how many runs of the simulator to measure")

// The simulator must reach both sides of the proof's limits. With -v the test reports the shares.
func TestSomeSimulatedRunsStayWithinTheProof(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it simulates whole nodes")
	}
	var runsWithin, groups, groupsWithin int
	runsBeyond := map[coremodel.Excess]int{}
	for seed := uint64(1); seed <= *seeds; seed++ {
		var checker *corecheck.Checker
		judge := func(h traces.Header) (nodes.Judge, error) {
			checker = corecheck.New(h.Replicas)
			return func(e traces.Event) string { return checker.Add(&e) }, nil
		}
		result, err := nodes.Run(nodes.Options{Seed: seed, Ticks: nodes.DefaultTicks, Judge: judge})
		require.NoError(t, err)
		require.True(t, result.Passed, "seed %d: %v", seed, result.Failure)
		beyond := checker.BeyondProof()
		groups += checker.Groups()
		groupsWithin += checker.Groups() - len(beyond)
		if len(beyond) == 0 {
			runsWithin++
		}
		for _, excess := range slices.Compact(slices.Sorted(maps.Values(beyond))) {
			runsBeyond[excess]++
		}
	}
	t.Logf("within the proof: %d of %d runs, and %d of their %d groups", runsWithin, *seeds,
		groupsWithin, groups)
	for _, excess := range slices.Sorted(maps.Keys(runsBeyond)) {
		t.Logf("in %d runs, %s", runsBeyond[excess], excess)
	}
	assert.Positive(t, runsWithin)
	assert.NotEmpty(t, runsBeyond)
}
