package bench

import (
	"bytes"
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/judge/histgen"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

func TestSmallHistoriesAreMeasuredBothWays(t *testing.T) {
	t.Parallel()
	for _, model := range []lin.Model{lin.Register, lin.Partition} {
		c := benchShared(model).Run(context.Background())[0]
		require.Equal(t, runner.Passed, c.Status, c.Reason)
		assert.Positive(t, c.Figures[FigureOperationsPerCPUSecond])
		assert.Positive(t, c.Figures[FigurePorcupinePerCPUSecond])
		assert.Positive(t, c.Figures[check.FigureRatio])
	}
}

func TestWritesPastThePageCacheAreMeasuredWhereThereAreSome(t *testing.T) {
	t.Parallel()
	c := Direct(t.TempDir(), 4096).Run(context.Background())[0]
	require.Equal(t, runner.Passed, c.Status, c.Reason)
	if c.Figures["known"] == 1 {
		assert.Positive(t, c.Figures["direct_us_p50"])
		assert.Positive(t, c.Figures["speed_of_bare"])
	}
	missing := Direct(t.TempDir()+"/none", 4096).Run(context.Background())[0]
	assert.NotEqual(t, runner.Passed, missing.Status)
}

func TestAWrongVerdictIsNotMeasured(t *testing.T) {
	t.Parallel()
	h, err := histgen.Generate(histgen.Options{
		Seed: 1, Model: lin.Partition, Operations: 60, Clients: 3, Keys: 1,
		Plant: histgen.PlantLostAppend,
	})
	require.NoError(t, err)
	c := runner.Check{Status: runner.Passed}
	_, err = decides(context.Background(), &c, h, lin.CheckOptions{})
	require.NoError(t, err)
	assert.Equal(t, runner.Failed, c.Status)
	assert.Equal(t, "verdict violation, expected linearizable", c.Reason)
}

func TestATraceThatIsNotExplainedIsNotMeasured(t *testing.T) {
	t.Parallel()
	header := record.Header(7, 3, spec.SHA256("VSR"))
	text, _, err := Record(header, sim.Options{Seed: 7, Ticks: 100, Faults: sim.FaultsNone})
	require.NoError(t, err)
	c := runner.Check{Status: runner.Passed, Figures: runner.Figures{}}
	require.NoError(t, measureConform(context.Background(), &c, text))
	assert.Positive(t, c.Figures[runner.FigureEvents])
	assert.Positive(t, c.Figures[FigureEventsPerCPUSecond])

	c = runner.Check{Status: runner.Passed, Figures: runner.Figures{}}
	wrong := bytes.Replace(text, []byte(`"commit_min":1,`), []byte(`"commit_min":3,`), 1)
	require.NoError(t, measureConform(context.Background(), &c, wrong))
	assert.Equal(t, runner.Failed, c.Status)
	assert.Contains(t, c.Reason, "no step of the model explains event")
}
