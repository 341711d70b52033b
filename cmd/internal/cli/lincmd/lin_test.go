package lincmd_test

import (
	"bytes"
	"context"
	"encoding/json"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/lincmd"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

var program = clitest.With(lincmd.Command)

const histories = "testdata/histories/"

func TestHistoriesGetTheirExitStatus(t *testing.T) {
	t.Parallel()
	says := map[string]string{
		"cas-fails-unavailable.edn":       "with --failed-cas mismatch",
		"nil-read-after-write.edn":        "with --nil-read unknown",
		"register-starts-at-zero.edn":     "instead of --initial",
		"many-timeouts-then-bad-read.edn": "smallest witness, 1 operation:",
		"own-write-unseen-same-ms.jsonl":  "had returned earlier",
		"read-lacks-key.jsonl":            "confirm it with --keys field",
		"set-one-lost.edn":                "lost element 50",
		"history-txt.txt":                 "format jepsen-txt, model register",
		"only-failures.edn":               "0 ok, 1 of unknown outcome, 2 failed",
	}
	table := clitest.Read(t, histories+"expected.tsv")
	for _, row := range strings.Split(strings.TrimSpace(table), "\n")[1:] {
		columns := strings.Split(row, "\t")
		status, stdout, stderr := program.Do(t,
			strings.Fields("lin check "+columns[1]+" "+histories+columns[0])...)
		assert.Equal(t, columns[2], strconv.Itoa(status), "%s\n%s%s", row, stdout, stderr)
		assert.Contains(t, stdout, says[columns[0]])
	}
}

func TestAGuessedLayoutIsNamedWithItsFlag(t *testing.T) {
	t.Parallel()
	program.Expect(t, "lin check "+histories+"lock-owner-pairs.edn", cli.StatusUndecided,
		"a guess: each pair was read as [KEY VALUE]", "as one key it is not linearizable")
}

func TestTheLibrarysSampleHistoriesAreChecked(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../../../linearizability/testdata/*.*")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		want := cli.StatusPassed
		if name := filepath.Base(file); name == "kv.txt" || name == "register.jsonl" ||
			strings.Contains(name, "lost") {
			want = cli.StatusFailed
		}
		program.Exits(t, want, "lin check", file)
	}
}

func TestAnUnreadableHistoryDoesNotEndABatch(t *testing.T) {
	t.Parallel()
	stdout, stderr := program.Exits(t, cli.StatusUsage, "lin check no-such-file",
		histories+"vector.edn")
	assert.Contains(t, stdout, "UNDECIDED: 1 of 2 checks passed")
	assert.Contains(t, stderr, "could not read 1 of 2 files")
}

func TestTheMemoryLimitIncludesReading(t *testing.T) {
	t.Parallel()
	text := strings.Repeat("0 :invoke :write 1\n0 :ok :write 1\n", 5_000)
	path := clitest.Write(t, "history.txt", text)
	stdout, _ := program.Exits(t, cli.StatusUndecided, "lin check --memory 1MiB", path)
	assert.Contains(t, stdout, "raise --memory")

	page := clitest.Write(t, "page.html", "the page of another history")
	_, stderr := program.Exits(t, cli.StatusUndecided, "lin check --memory 1MiB --html", page, path)
	assert.Contains(t, stderr, "so no file was written")
	_, stderr = program.Exits(t, cli.StatusPassed, "lin check --html", page, path)
	assert.NotContains(t, stderr, "no file")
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
	_, stdout, _ := program.Do(t, "lin", "check", "--json", histories+"vector.edn",
		histories+"queue.edn")
	require.NoError(t, json.Unmarshal([]byte(stdout), &report))
	assert.Equal(t, []struct{ Line int }{{1}, {3}}, report.Checks[0].History.Order[0].Operations)
	assert.Len(t, report.Checks[1].History.Witness.Operations, 3)
	assert.Equal(t, 5, report.Checks[1].History.First.Line)
}

var seconds = regexp.MustCompile(`"seconds":[0-9.]+`)

func TestJSONIsOneObjectOfTheDocumentedForm(t *testing.T) {
	t.Parallel()
	stdout, stderr := program.Exits(t, cli.StatusFailed,
		"lin check --json --model register testdata/fresh_read.jsonl testdata/stale_read.jsonl")
	require.Empty(t, stderr)
	got := strings.ReplaceAll(seconds.ReplaceAllString(stdout, `"seconds":0`),
		`"version":"`+runner.Version()+`"`, `"version":"v"`)
	require.Equal(t, clitest.Read(t, "testdata/lin_check.json"), got)
}

// A signal ends the check of a history: what it says is that it was interrupted, not that some
// limit was too low, and no further file is begun.
func TestACheckOfHistoriesEndsByASignal(t *testing.T) {
	t.Parallel()
	ended, stop := context.WithCancel(t.Context())
	stop()
	var stdout, stderr bytes.Buffer
	status := program.Run(ended, []string{
		"lin", "check", "--time", "0", "testdata/fresh_read.jsonl", "testdata/stale_read.jsonl",
	}, &stdout, &stderr)
	require.Equal(t, cli.StatusUndecided, status, stdout.String()+stderr.String())
	require.Contains(t, stdout.String(), "fresh_read.jsonl")
	require.Contains(t, stdout.String(), "ended before a verdict: ")
	require.NotContains(t, stdout.String(), "out of time")
	require.NotContains(t, stdout.String(), "stale_read.jsonl")
}

func TestAnEmptyHistoryIsNoEvidence(t *testing.T) {
	t.Parallel()
	empty := clitest.Write(t, "empty.log", "")
	for _, from := range []string{"jepsen-etcd", "porcupine-kv"} {
		_, complaint := program.Exits(t, cli.StatusUsage, "lin check --from", from, empty)
		require.Contains(t, complaint, "expected at least one operation", from)
	}
}
