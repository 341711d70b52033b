package porcupinesuite

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

func shippedDir(t *testing.T) string {
	t.Helper()
	dir, ok := Dir()
	require.True(t, ok, "the Porcupine module is a dependency, so its test data is at hand")
	return dir
}

func TestShippedHistoriesHaveTheVerdictsOfPorcupinesTests(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	results, err := Check(t.Context(), shippedDir(t), 10*time.Minute)
	require.NoError(t, err)
	require.Len(t, results, 108)
	operations, counts := 0, map[lin.Verdict]int{}
	for _, r := range results {
		assert.True(t, r.Passed(), "%s: expected %s, got %s", r.File, r.Expected, r.Report.Summary())
		assert.Positive(t, r.Report.Operations, r.File)
		operations += r.Report.Operations
		counts[r.Report.Verdict]++
	}
	assert.Equal(t, 26, counts[lin.Linearizable])
	assert.Equal(t, 82, counts[lin.Violation])
	assert.Equal(t, 13097, operations)
}

// Every shipped file has a verdict, but for the one that is empty.
func TestNoShippedHistoryIsLeftOut(t *testing.T) {
	t.Parallel()
	dir, known := shippedDir(t), KnownVerdicts()
	var left []string
	for _, pattern := range []string{"jepsen/*.log", "kv/*.txt"} {
		files, err := fs.Glob(os.DirFS(dir), pattern)
		require.NoError(t, err)
		for _, file := range files {
			if _, has := known[file]; !has {
				left = append(left, file)
			}
			delete(known, file)
		}
	}
	assert.Equal(t, []string{"jepsen/etcd_095.log"}, left)
	assert.Empty(t, known, "verdicts of files that do not exist")
	empty, err := os.Stat(filepath.Join(dir, "jepsen", "etcd_095.log"))
	require.NoError(t, err)
	assert.Zero(t, empty.Size())
}

func TestSuiteReportsWrongVerdictsAndMissingFiles(t *testing.T) {
	t.Parallel()
	t.Run("a verdict that is not the expected one does not pass", func(t *testing.T) {
		t.Parallel()
		passes := func(expected, got lin.Verdict) bool {
			return Result{Expected: expected, Report: lin.Report{Verdict: got}}.Passed()
		}
		assert.True(t, passes(lin.Violation, lin.Violation))
		assert.False(t, passes(lin.Violation, lin.Linearizable))
		assert.False(t, passes(lin.Linearizable, lin.Undecided))
	})
	t.Run("a folder without the files is an error", func(t *testing.T) {
		t.Parallel()
		_, err := Check(t.Context(), t.TempDir(), time.Second)
		require.ErrorIs(t, err, os.ErrNotExist)
	})
	t.Run("a file that was changed is an error with its place", func(t *testing.T) {
		t.Parallel()
		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, os.DirFS(shippedDir(t))))
		spoiled := filepath.Join(dir, "jepsen", "etcd_042.log")
		require.NoError(t, os.Chmod(spoiled, 0o600))
		require.NoError(t, os.WriteFile(spoiled, []byte("INFO\n"), 0o600))
		_, err := Check(t.Context(), dir, time.Nanosecond)
		require.ErrorContains(t, err, "jepsen/etcd_042.log:1: expected")
	})
	t.Run("no time leaves all undecided", func(t *testing.T) {
		t.Parallel()
		results, err := Check(t.Context(), shippedDir(t), time.Nanosecond)
		require.NoError(t, err)
		for _, r := range results {
			assert.Equal(t, lin.Undecided, r.Report.Verdict)
			assert.Equal(t, lin.StopTime, r.Report.Stop)
		}
	})
}
