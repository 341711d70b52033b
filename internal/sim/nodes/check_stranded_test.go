package nodes

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// A stall is excused only if both faults have struck, and no copy of the op is left.
func TestOnlyAGroupWithoutACopyIsStranded(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		powerLosses        int
		lostDisk, stranded bool
	}{
		"both faults":       {powerLosses: 2, lostDisk: true, stranded: true},
		"one copy is left":  {powerLosses: 1, lostDisk: true},
		"power losses only": {powerLosses: 3},
	} {
		s := withUnsyncedOps(t, vsr.PolicyReplicated)
		for i, p := range s.processes {
			p.Survival = memdisk.Nothing
			p.Crash(i < c.powerLosses)
		}
		if c.lostDisk {
			s.plan.faultLimits.victims[2] = true
			s.processes[2].newDisk()
		}
		for _, p := range s.processes {
			p.start()
		}
		require.Nil(t, s.result.Failure, name)
		s.stall("no primary")
		require.NoError(t, s.finish())
		assert.Equal(t, c.stranded, s.result.Passed, name)
		assert.Equal(t, c.stranded, s.result.Ruins[strandedName] == 1, name)
	}
}

// A stranded run passes without the final comparison, so the report of a range must show it.
func TestARangeCountsItsStrandedRuns(t *testing.T) {
	t.Parallel()
	table := NewCoverage(true, SeldomSeeds)
	assert.NotContains(t, table.Missing(), "ruin/"+strandedName, "no range must have one")
	result := Result{Ruins: map[string]int{strandedName: 1}}
	table.Add(result.Outcome().Seen)
	assert.Equal(t, 1, table.Counts()["ruin"][strandedName])
}
