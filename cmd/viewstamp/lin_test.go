package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const histories = "testdata/histories/"

func TestHistoriesGetTheirExitStatus(t *testing.T) {
	t.Parallel()
	says := map[string]string{
		"cas-fails-unavailable.edn":       "with --failed-cas mismatch",
		"nil-read-after-write.edn":        "with --nil-read unknown",
		"register-starts-at-zero.edn":     "instead of --initial",
		"many-timeouts-then-bad-read.edn": "smallest witness, 1 operation:",
		"set-one-lost.edn":                "lost element 50",
		"history-txt.txt":                 "format jepsen-txt, model register",
		"only-failures.edn":               "0 ok, 1 of unknown outcome, 2 failed",
	}
	table, err := os.ReadFile(histories + "expected.tsv")
	require.NoError(t, err)
	for _, row := range strings.Split(strings.TrimSpace(string(table)), "\n")[1:] {
		columns := strings.Split(row, "\t")
		status, stdout, stderr := do(t,
			strings.Fields("lin check "+columns[1]+" "+histories+columns[0])...)
		assert.Equal(t, columns[2], strconv.Itoa(status), "%s\n%s%s", row, stdout, stderr)
		assert.Contains(t, stdout, says[columns[0]])
	}
}

func TestTheLibrarysSampleHistoriesAreChecked(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../linearizability/testdata/*.*")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		want := statusPassed
		if name := filepath.Base(file); name == "kv.txt" || name == "register.jsonl" ||
			strings.Contains(name, "lost") {
			want = statusFailed
		}
		status, stdout, stderr := do(t, "lin", "check", file)
		assert.Equal(t, want, status, stdout+stderr)
	}
}

func TestAnUnreadableHistoryDoesNotEndABatch(t *testing.T) {
	t.Parallel()
	status, stdout, stderr := do(t, "lin", "check", "no-such-file", histories+"vector.edn")
	assert.Equal(t, statusUsage, status)
	assert.Contains(t, stdout, "UNDECIDED: 1 of 2 checks passed")
	assert.Contains(t, stderr, "could not read 1 of 2 files")
}

func TestTheMemoryLimitIncludesReading(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "history.txt")
	text := strings.Repeat("0 :invoke :write 1\n0 :ok :write 1\n", 5_000)
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	status, stdout, _ := do(t, "lin", "check", "--memory", "1MiB", path)
	assert.Equal(t, statusUndecided, status)
	assert.Contains(t, stdout, "raise --memory")
}

func TestJSONHasTheOrderOrTheWitness(t *testing.T) {
	t.Parallel()
	type operations struct{ Operations []struct{ Line int } }
	var report struct {
		Checks []struct {
			History struct {
				Order   []operations
				Witness operations
				First   struct{ Line int }
			}
		}
	}
	_, stdout, _ := do(t, "lin", "check", "--json", histories+"vector.edn", histories+"queue.edn")
	require.NoError(t, json.Unmarshal([]byte(stdout), &report))
	assert.Equal(t, []struct{ Line int }{{1}, {3}}, report.Checks[0].History.Order[0].Operations)
	assert.Len(t, report.Checks[1].History.Witness.Operations, 3)
	assert.Equal(t, 5, report.Checks[1].History.First.Line)
}
