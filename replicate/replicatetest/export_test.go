package replicatetest

import (
	"flag"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

// Controls break the cluster or a check on purpose.
type Controls struct{ LostDiskIsNew, LocalIsOrdered, Validated, Impatient bool }

// Outcome is what one seed has shown. Vacuous is the error for a run that checked nothing.
type Outcome struct {
	Failure string
	Vacuous error
	Digest  uint64
	Summary string
	// Combined counts the commands that have shared a request.
	Combined int
}

// Seed runs one seed without failing the test.
func Seed[M replicate.Machine](t *testing.T, test Test[M], seed uint64, controls Controls) Outcome {
	t.Helper()
	app, err := adapt(test)
	require.NoError(t, err)
	app.lostDiskIsNew, app.localIsOrdered = controls.LostDiskIsNew, controls.LocalIsOrdered
	if controls.LostDiskIsNew { // The validator would forestall the check that is under test.
		app.validates = controls.Validated
	}
	app.foundsOnSnapshots = true
	if controls.Impatient {
		app.patienceTicks = faultTicks
	}
	var total counts
	failure, hasModel := runSeed(t, app, seed, &total), test.Model != nil
	return Outcome{
		failure, total.vacuous(hasModel), total.digest, total.summary(hasModel), total.combined,
	}
}

// CrowdedSeeds returns the first seeds whose nodes combine commands.
func CrowdedSeeds(count int) (seeds []uint64) {
	for seed := uint64(0); len(seeds) < count; seed++ {
		if isCrowded(seed) {
			seeds = append(seeds, seed)
		}
	}
	return seeds
}

// Seeds returns the seeds that Run would use.
func Seeds(t *testing.T, seeds int) (first, count uint64) {
	t.Helper()
	first, count, err := seedsOf(seeds, flag.Lookup("test.run").Value.String())
	require.NoError(t, err)
	return first, count
}
