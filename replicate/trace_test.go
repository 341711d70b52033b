package replicate_test

import (
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/tracemerge"
	"github.com/viewstamp/viewstamp/internal/runtime/tracefile"
	"github.com/viewstamp/viewstamp/replicate"
	"github.com/viewstamp/viewstamp/traces"
)

func validate(t *testing.T, paths []string) *tracemerge.Result {
	t.Helper()
	files, err := tracemerge.Open(paths)
	require.NoError(t, err)
	defer func() { assert.NoError(t, tracemerge.Close(files)) }()
	header, err := tracemerge.Header(files)
	require.NoError(t, err)
	discard := func(traces.Event) error { return nil }
	result, err := tracemerge.Merge(t.Context(), header, files, discard)
	require.NoError(t, err)
	return result
}

func TestTheSpecificationAllowsALostDiskOnlyIfItIsRecorded(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for _, recorded := range []bool{true, false} {
			c := formatted[*counter](t, 3)
			var paths []string
			for i := range c.configs {
				c.configs[i].TraceFile = c.configs[i].Dir + ".jsonl"
				paths = append(paths, c.configs[i].TraceFile)
				c.open(i, newCounter)
			}
			submitAtEach := func() {
				for i := range slices.Backward(c.nodes) {
					c.submit(i, "x")
				}
				c.awaitReady() // A node forwards commands before its own replica has booted.
			}
			submitAtEach()
			require.NoError(t, c.nodes[2].Close())
			if recorded {
				require.NoError(t, tracefile.AppendFault(paths[2], traces.FaultDisk))
			}
			c.replaceDisk(2, newCounter)
			submitAtEach()
			c.closeAll()

			if result := validate(t, paths); recorded {
				assert.Empty(t, result.Obstacles)
				assert.Greater(t, result.Allowed, 50)
			} else {
				assert.Contains(t, result.Rejection(), paths[2])
			}
		}
	})
}

func TestATraceFileThatCannotBeWrittenIsNamed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		config := formatted[*counter](t, 1).configs[0]
		config.TraceFile = filepath.Join(t.TempDir(), "missing", "trace.jsonl")
		_, err := replicate.Open(config, newCounter)
		require.ErrorContains(t, err, "check Config.TraceFile")
	})
}
