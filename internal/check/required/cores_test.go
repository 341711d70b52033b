package required_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/sim"
	"github.com/viewstamp/viewstamp/internal/check/required"
)

func TestOnlyALongRangeMustContainAnUncommonEvent(t *testing.T) {
	t.Parallel()
	all := sim.NewCoverage()
	short := required.OfCores(all, required.UncommonSeeds-1).Missing()
	assert.ElementsMatch(t, all.Missing(), append(short, "stop/ChecksumMismatch"))
	assert.Equal(t, all, required.OfCores(all, required.UncommonSeeds))
}
