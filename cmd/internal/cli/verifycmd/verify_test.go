package verifycmd

import (
	"bytes"
	"context"
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func execute(ctx context.Context, line string) (string, error) {
	var out bytes.Buffer
	command := Command(&cli.Env{Stdout: &out, Stderr: &out})
	command.SilenceUsage, command.SilenceErrors = true, true
	command.SetArgs(strings.Fields(line))
	err := command.ExecuteContext(ctx)
	return out.String(), err
}

func TestBadFlagsAreRefused(t *testing.T) {
	t.Parallel()
	for _, shard := range []string{"", "0/4", "5/4", "1", "1/2/3", "a/b", "-1/2", "1/1001"} {
		_, err := execute(t.Context(), "--shard="+shard)
		assert.ErrorContains(t, err, "expected I/N", shard)
	}
	_, err := execute(t.Context(), "--quick --full")
	assert.ErrorContains(t, err, "choose one")
}

// No t.Parallel: the test hides Java through the environment.
func TestAShardIsRecordedInTheReport(t *testing.T) {
	t.Setenv("PATH", "")
	t.Setenv("JAVA_HOME", "")
	out, err := execute(t.Context(), "--full --shard 1/1000 --json")
	require.Equal(t, cli.VerdictError{Status: runner.Passed}, err, out)
	var report struct {
		Set    string
		Shard  cli.Shard
		Checks []runner.Check
	}
	require.NoError(t, json.Unmarshal([]byte(out), &report))
	assert.Equal(t, "full", report.Set)
	assert.Equal(t, cli.Shard{Index: 1, Count: 1000}, report.Shard)
	assert.Equal(t, "manifest", report.Checks[0].Section)
}

func TestAnInterruptedRunIsUndecidedAndNamesItsSet(t *testing.T) {
	t.Setenv("PATH", "")
	t.Setenv("JAVA_HOME", "")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	out, err := execute(ctx, "--quick --shard 1/1 --json")
	assert.Equal(t, cli.VerdictError{Status: runner.Undecided}, err)
	assert.Contains(t, out, `"reproduce":"viewstamp verify --quick --shard 1/1"`)
}

func TestASummaryHidesPassedChecksOnly(t *testing.T) {
	t.Parallel()
	states := runner.Figures{"distinct": 1000}
	text := summary("Go models", []runner.Check{
		{Name: "check/good", Status: runner.Passed, Figures: states},
		{Name: "check/minor", Status: runner.Passed, Figures: states, Minor: true},
		{Name: "check/bad", Status: runner.Failed, Figures: states, Reason: "why", Reproduce: "how"},
		{Name: "check/late", Status: runner.Undecided, Reason: "out of time", Minor: true},
		{Name: "check/a", Status: runner.Skipped, Reason: "no Java"},
		{Name: "check/b", Status: runner.Skipped, Reason: "no Java"},
	})
	assert.Regexp(t, `^failed +Go models +2/6 +2,000 states `, text)
	for _, want := range []string{"check/bad", "why", "how", "check/late", "2 skipped: no Java"} {
		assert.Contains(t, text, want)
	}
	assert.NotContains(t, text, "check/good")
}
