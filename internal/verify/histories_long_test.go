package verify

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestLongHistoriesAreDecided(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	c := passed(t, LongHistories())
	assert.InDelta(t, 8, c.Figures[runner.FigureHistories], 0)
	assert.InDelta(t, 6, c.Figures["planted"], 0)
}
