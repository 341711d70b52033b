package simcmd_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/simcmd"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

var program = clitest.With(simcmd.Command)

// The table and the JSON are two forms of one list.
func TestTheTableHasTheChecksOfTheJSON(t *testing.T) {
	t.Parallel()
	_, text, _ := program.Do(t, "sim", "scenario", "--json", "regress")
	var object struct {
		Tool, Verb string
		Passed     bool
		Checks     []runner.Check
	}
	decoder := json.NewDecoder(strings.NewReader(text))
	require.NoError(t, decoder.Decode(&object))
	require.False(t, decoder.More())
	require.Equal(t, "viewstamp sim scenario true",
		strings.TrimSpace(object.Tool+" "+object.Verb+" "+map[bool]string{true: "true"}[object.Passed]))
	require.NotEmpty(t, object.Checks)
	_, table, _ := program.Do(t, "sim", "scenario", "regress")
	for _, c := range object.Checks {
		require.Regexp(t, `(?m)^passed +`+regexp.QuoteMeta(c.Name)+` +sim `, table)
	}
}

func TestASingleScenarioShowsItsRun(t *testing.T) {
	t.Parallel()
	const event = "r0 ClientRequest op=1\n"
	path := clitest.Write(t, "mine.txt", "# \x1b[2J\ncluster\nrequest\nsettle\n----\n")
	_, stdout, _ := program.Do(t, "sim", "scenario", path)
	require.Contains(t, stdout, "settle\n----\n")
	require.Contains(t, stdout, event)
	require.NotContains(t, stdout, "\x1b")
	_, stdout, _ = program.Do(t, "sim", "scenario", "--json", path)
	require.True(t, json.Valid([]byte(stdout)), stdout)
	_, stdout, _ = program.Do(t, "sim", "scenario", "regress/4075")
	require.NotContains(t, stdout, event)
}

func TestAScenarioIsRewrittenOnRequest(t *testing.T) {
	t.Parallel()
	path := clitest.Write(t, "mine.txt", "cluster\n----\nsomething else\n")
	stdout, _ := program.Exits(t, cli.StatusFailed, "sim scenario", path)
	require.Contains(t, stdout, path+":3: expected")
	_, stderr := program.Exits(t, cli.StatusPassed, "sim scenario -update", path)
	require.Contains(t, stderr, "rewritten")
	program.Exits(t, cli.StatusPassed, "sim scenario", path)
}

// The README names these seeds as ones that find a stall.
func TestTheReadmesDefectIsFound(t *testing.T) {
	t.Parallel()
	text, _ := program.Exits(t, cli.StatusFailed, "sim swarm --seeds 1..40 --defect narrow_repair")
	require.Contains(t, text, "stalled")
}

func TestASwarmHasWholeProcessesUnlessAFlagShapesItsCores(t *testing.T) {
	t.Parallel()
	seeds := longtest.Size("1..2", "1..1")
	for flags, whole := range map[string]bool{"": true, "--json": true, "--wipe": false} {
		text, _ := program.Exits(t, cli.StatusPassed, "sim swarm --seeds "+seeds+" "+flags)
		require.Contains(t, text, "sim/swarm")
		require.Equal(t, whole, strings.Contains(text, "sim/nodes"), flags)
	}
}

func TestTheTraceOfARunGoesOnAfterAChangeOfMembers(t *testing.T) {
	t.Parallel()
	laterEvents := 0
	for seed := 1; seed <= 6 && (laterEvents == 0 || !testing.Short()); seed++ {
		path := filepath.Join(t.TempDir(), "run.jsonl")
		_, _, stderr := program.Do(t, "sim", "nodes", "--seeds", strconv.Itoa(seed), "--only", "member",
			"--ticks", "600", "--trace", path)
		trace, err := os.ReadFile(path)
		require.NoError(t, err, stderr)
		laterEvents += strings.Count(string(trace), `"first_view"`)
	}
	require.Positive(t, laterEvents)
}

func TestTheSearchForDeadStatesCountsItsStatesOrShowsTheWayToOne(t *testing.T) {
	t.Parallel()
	status, text, _ := program.Do(t, "sim", "progress", "restarts")
	require.Equal(t, cli.StatusPassed, status)
	require.Regexp(t, `passed +progress/restarts +core +[0-9,]+ states`, text)

	status, text, _ = program.Do(t, "sim", "progress", "restarts", "--defect", "narrow_repair")
	require.Equal(t, cli.StatusFailed, status)
	require.Contains(t, text, "2. r0 and r1 talk")
	require.Contains(t, text, "viewstamp sim progress restarts --defect narrow_repair")

	status, _, text = program.Do(t, "sim", "progress", "restrats")
	require.Equal(t, cli.StatusUsage, status)
	require.Contains(t, text, "restarts")
}
