package bench

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

func TestTheFilesOfTheBenchmarkAreReadBackAsLinearizable(t *testing.T) {
	t.Parallel()
	for _, format := range []lin.Format{lin.FormatJepsenEDN, lin.FormatJSONL} {
		c := benchFile(format, 2_000).Run(t.Context())[0]
		assert.Equal(t, runner.Passed, c.Status, c.Reason)
		assert.InDelta(t, 2_000, c.Figures[runner.FigureOperations], 40)
	}
}

func TestTheBenchmarkOfAStaleReadFindsIt(t *testing.T) {
	t.Parallel()
	c := benchStaleRead(500).Run(t.Context())[0]
	assert.Equal(t, runner.Passed, c.Status, c.Reason)
}

func TestTheBenchmarkOfTimeoutsFindsItsFaults(t *testing.T) {
	t.Parallel()
	c := benchTimeouts(5, 20).Run(t.Context())[0]
	assert.Equal(t, runner.Passed, c.Status, c.Reason)
}
