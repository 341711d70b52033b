package sim_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/sim"
)

func TestOnlyALongRangeMustContainAnUncommonEvent(t *testing.T) {
	t.Parallel()
	all := sim.NewCoverage()
	short := sim.RequiredOf(all, sim.UncommonSeeds-1).Missing()
	assert.ElementsMatch(t, all.Missing(), append(short, "stop/ChecksumMismatch"))
	assert.Equal(t, all, sim.RequiredOf(all, sim.UncommonSeeds))
}
