package conform_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

// Release 0.13.0 wrote these traces of version 1 with checkpoints. In seed 7, a primary-elect
// learns of commits from a peer's checkpoint. The second file is that run with a commit number
// raised, and the third is a run of a mutant.
func TestStoredTracesWithCheckpointsKeepTheirVerdicts(t *testing.T) {
	t.Parallel()
	for name, passes := range map[string]bool{
		"seed7": true, "seed7_commit_too_high": false, "stall_is_pipeline": false,
	} {
		trace, err := traces.ReadFile(t.Context(), filepath.Join("testdata", name+".v1.jsonl.gz"))
		require.NoError(t, err)
		report, err := conform.Trace(trace)
		require.NoError(t, err)
		assert.Equal(t, passes, report.Mismatch == nil, "%s: %v", name, report.Mismatch)
		assert.Empty(t, report.Undecided, name)
	}
}
