package tracecmd_test

import (
	"bytes"
	"context"
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/tracecmd"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

var program = clitest.With(tracecmd.Command)

// Every command has --json: one object and nothing else.
func TestVerbsThatJudgeNothingHaveJSONToo(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	trace := filepath.Join(folder, "walk-00001.jsonl")
	for _, line := range []string{
		"trace gen --cfg ci-110 --cover walks --count 2 --json --out " + folder,
		"trace show --json " + trace,
	} {
		text, _ := program.Exits(t, cli.StatusPassed, line)
		var o clitest.Report
		require.NoError(t, json.Unmarshal([]byte(text), &o), line)
		require.True(t, o.Passed, line)
		require.Positive(t, o.Checks[0].Figures[runner.FigureEvents], line)
		if strings.HasPrefix(line, "trace gen") {
			require.Positive(t, o.Checks[0].Figures["action/ClientRequest"])
			require.Positive(t, o.Checks[0].Figures["rule/R1"])
		}
	}
	for _, line := range []string{
		"trace gen --goal list --json", "trace gen --cfg ci-111 --goal list --json",
	} {
		text, _ := program.Exits(t, cli.StatusPassed, line)
		var o clitest.Report
		require.NoError(t, json.Unmarshal([]byte(text), &o), line)
		require.True(t, slices.ContainsFunc(o.Checks, func(c runner.Check) bool {
			return strings.HasSuffix(c.Name, "/a nack drops an op")
		}), line)
	}
}

// A signal ends each verb of traces, with status 3, a line that says so and no half of a file.
func TestVerbsOfTracesEndByASignal(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	log := filepath.Join("..", "..", "..", "..", "traces", "iggysim", "testdata", "primary_crash.log")
	trace := filepath.Join(folder, "run.jsonl")
	program.Exits(t, cli.StatusPassed, "trace import --from iggy.sim", log, "--out", trace)
	ended, stop := context.WithCancel(t.Context())
	stop()
	out := filepath.Join(folder, "out")
	for _, line := range []string{
		"trace import --from iggy.sim " + log + " --out " + out,
		"trace export --to itf " + trace + " --out " + out,
		"trace show --html " + out + " " + trace,
		"trace show " + trace,
		"trace gen --cfg ci-110 --cover walks --out " + out + "-of-walks",
	} {
		var stdout, stderr bytes.Buffer
		require.Equal(t, cli.StatusUndecided, program.Run(ended, strings.Fields(line), &stdout, &stderr),
			line)
		require.Contains(t, stderr.String(), "ended by an interruption", line)
		require.Empty(t, stdout.String(), line)
		require.NoFileExists(t, out, line)
	}
}
