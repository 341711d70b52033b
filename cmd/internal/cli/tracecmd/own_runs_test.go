package tracecmd_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
)

// conformRuns checks some copies of each run, whose steps are separated by spaces.
func conformRuns(t *testing.T, flags string, copies int, runs ...string) (int, string) {
	t.Helper()
	needJava(t)
	dir := t.TempDir()
	for i := range copies * len(runs) {
		text := strings.ReplaceAll(runs[i%len(runs)], " ", "\n")
		require.NoError(t, os.WriteFile(filepath.Join(dir, fmt.Sprint(i, ".log")), []byte(text), 0o644))
	}
	line := "trace conform --spec testdata/logs/stock --each " + flags + " " + dir
	status, stdout, stderr := program.Do(t, strings.Fields(line)...)
	return status, stdout + stderr
}

var stockRuns = []string{
	"Open Sell Return", "Open Sell Return Sell Close Return", "Open Sell Close Return",
	"Open Sell Sell Sell", "Open Return", `Open {"action":"Sell","sold":2}`,
	`Open Sell {"action":"Return","sold":2}`, `Open {"action":"Se`, "",
}

func TestSeveralRunsAreReportedByCause(t *testing.T) {
	t.Parallel()
	page := filepath.Join(t.TempDir(), "run.html")
	status, text := conformRuns(t, "--html "+page, 14, stockRuns...)
	require.Equal(t, cli.StatusFailed, status, text)
	for _, want := range []string{
		"in 28 runs: Return: the guard at Stock.tla:6 is false: open",
		"in 28 runs: sold has another value", "in 14 runs: NoneOwed is violated",
		"in 14 runs: Sell: the guard at Stock.tla:7 is false: items > 0",
		"cause 5, in 14 runs: undecided, as in: the logs constrain nothing",
		".log:4: Return does not fit", "--ignore IsOpen goes on", "add --ignore Stock.tla:7:22",
		"steps by action: Open 112, Close 28,",
	} {
		assert.Equal(t, 1, strings.Count(text, want), "%s\n%s", want, text)
	}
	drawn := clitest.Read(t, page)
	for _, want := range []string{
		"<h1>126 runs: 84 failed, 28 passed, 14 undecided</h1>", "in 28 runs: sold has another value",
		"in 14 runs: NoneOwed is violated", "Cause 5, in 14 runs: undecided",
		`"text":"IsOpen == open","used":true`,
	} {
		assert.True(t, strings.Contains(drawn, want), want) //nolint:testifylint // It is long.
	}
	assert.Equal(t, 4, strings.Count(drawn, `"isFailure":true`), "the undecided cause is not red")
	_, longer := conformRuns(t, "--html "+page, 30, stockRuns...)
	assert.Equal(t, strings.Count(text, "\n"), strings.Count(longer, "\n"), longer)
}

func TestTheJSONHasEachRunAndEachCause(t *testing.T) {
	t.Parallel()
	_, text := conformRuns(t, "--json --ignore IsOpen", 1, stockRuns...)
	require.Len(t, clitest.Checks(t, text), len(stockRuns))
	var report struct {
		Causes []struct {
			Kind, Name string
			Checks     []string
		}
	}
	require.NoError(t, json.Unmarshal([]byte(text), &report))
	require.Len(t, report.Causes, 4)
	first := report.Causes[0]
	assert.Equal(t, []any{"variable", "sold", 2}, []any{first.Kind, first.Name, len(first.Checks)})
	assert.Contains(t, text, `"ignored guards":{"IsOpen":1}`)
}

func TestAPassOfSeveralRunsSaysWhatTheyNeededAndLacked(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		run string
		verdict
	}{
		{"Open Close Sell Sell", verdict{cli.StatusPassed, "3 runs needed --ignore IsOpen: 6 of Sell"}},
		{"Open Sell", verdict{cli.StatusPassed, "so the flag can go"}},
		{"Sell", verdict{cli.StatusPassed, "3 of Sell"}},
	} {
		status, text := conformRuns(t, "--ignore IsOpen", 3, c.run, "Open Close")
		require.Equal(t, c.status, status, text)
		assert.Contains(t, text, c.text)
		assert.Contains(t, text, "actions that occurred in no run: Return")
	}
}

func TestRunsAreUndecidedIfAllTheirStepsNeedTheFlag(t *testing.T) {
	t.Parallel()
	status, text := conformRuns(t, "--ignore IsOpen", 1, "Sell", "Sell Sell")
	require.Equal(t, cli.StatusUndecided, status, text)
	assert.Contains(t, text, "every step needed --ignore")
}
