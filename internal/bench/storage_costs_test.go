package bench

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestABatchCostsOneFlushAndLittleMoreThanItsBytes(t *testing.T) {
	t.Parallel()
	c := StorageCosts(CostBodyBytes).Run(t.Context())[0]
	require.Equal(t, runner.Passed, c.Status, c.Reason)
	for _, name := range []string{"flushes_per_batch", "written_per_byte"} {
		t.Attr(name, fmt.Sprintf("%.2f", c.Figures[name]))
	}
	small := StorageCosts(256).Run(t.Context())[0]
	assert.Equal(t, runner.Failed, small.Status, "the control: a small batch is mostly padding")
}

func TestAppendsAreMeasuredInLatencyThroughputAndCost(t *testing.T) {
	t.Parallel()
	for _, appenders := range []int{1, 16} {
		c := WAL(t.TempDir(), appenders, 256).Run(t.Context())[0]
		require.Equal(t, runner.Passed, c.Status, c.Reason)
		for _, name := range []string{"us_p99", "per_second", "flushes_per_batch", "written_per_byte"} {
			assert.Positive(t, c.Figures[name], "%s of %d", name, appenders)
		}
	}
}
