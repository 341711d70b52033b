package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// The outcomes of a run with a trace.
const (
	bothPass     = "both pass"
	bothFail     = "both fail"
	onlyRunFails = "only the run fails, and says so"
)

// outcomeOf simulates a run, and validates its trace. It requires that the run has predicted the
// verdict on the trace, and that the command in its report fails like the run itself.
func outcomeOf(t *testing.T, simulation string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "run.jsonl")
	status, report, stderr := program.Do(t, append(strings.Fields(simulation), "--trace", file)...)
	if status == cli.StatusPassed {
		program.Exits(t, cli.StatusPassed, "trace conform", file)
		return bothPass
	}
	require.Equal(t, cli.StatusFailed, status, "%s: %s%s", simulation, report, stderr)
	reproduce := regexp.MustCompile(`reproduce: viewstamp (.*)`).FindStringSubmatch(report)[1]
	again, _ := program.Exits(t, cli.StatusFailed, reproduce)
	require.Contains(t, again, regexp.MustCompile(`\w+ at tick \d+`).FindString(report), reproduce)
	if strings.Contains(report, file+" does not show this failure") {
		program.Exits(t, cli.StatusPassed, "trace conform", file)
		return onlyRunFails
	}
	require.Contains(t, report, file+" has a step that 'trace conform' rejects")
	program.Exits(t, cli.StatusFailed, "trace conform", file)
	return bothFail
}

func TestARunAndItsTraceGetTheSameVerdict(t *testing.T) {
	t.Parallel()
	shapes := []string{"", "--faults heavy", "--checkpoints=false", "--wipe", "--rare"}
	defects := []string{
		"stall_is_pipeline", "narrow_repair", "volatile_view", "send_first", "no_nonce", "start_hollow",
		"longest_log", "loose", "answer_before_store",
	}
	seen := map[string]int{}
	for seed := range longtest.Size(315, 35) {
		run := fmt.Sprintf("sim run --seed %d --ticks 600 --replicas %d %s", seed,
			1+seed%vsr.ReplicaCountMax, shapes[seed%len(shapes)])
		assert.Equal(t, bothPass, outcomeOf(t, run), run)
		seen[outcomeOf(t, run+" --defect "+defects[seed%len(defects)])]++
	}
	assert.Positive(t, seen[bothFail], "no defect has got a trace rejected")

	const nodes = "sim nodes --seeds 3 --ticks 200 --clients 3 --replicas 3 "
	for run, want := range map[string]string{
		nodes + "--only kill":                          bothPass,
		nodes + "--only kill --defect send_first":      bothFail,
		nodes + "--faults none --defect execute_twice": onlyRunFails,
	} {
		assert.Equal(t, want, outcomeOf(t, run), run)
	}
}

// Each step of a cluster that stalls is allowed.
func TestARunThatStallsSaysThatItsTracePasses(t *testing.T) {
	t.Parallel()
	report, _ := program.Exits(t, cli.StatusFailed, "sim swarm --seeds 1..40 --defect narrow_repair")
	run := regexp.MustCompile(`stalled at.*\n\s*viewstamp (.*)`).FindStringSubmatch(report)
	require.NotNil(t, run, report)
	assert.Equal(t, onlyRunFails, outcomeOf(t, run[1]))
}
