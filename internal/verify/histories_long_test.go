package verify

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestLongHistoriesAreDecided(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	checks := LongHistories().Run(t.Context())
	require.Len(t, checks, 1)
	c := checks[0]
	assert.Equal(t, runner.Passed, c.Status, c.Reason)
	assert.InDelta(t, 8, c.Figures[runner.FigureHistories], 0)
	assert.InDelta(t, 6, c.Figures["planted"], 0)
}
