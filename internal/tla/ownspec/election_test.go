package ownspec_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/behave"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/explain"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/validate"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

const election = "../../../examples/election"

// line returns the step of a node. more has further fields.
func line(action, node, source, more string) string {
	args := fmt.Sprintf(`[%q,{"src":%q}]`, node, source)
	if source == "" {
		args = fmt.Sprintf(`[%q]`, node)
	}
	return fmt.Sprintf(`{"action":%q,"args":%s%s}`+"\n", action, args, more)
}

func TestTheElectionIsCheckedInBothDirections(t *testing.T) {
	t.Parallel()
	spec := tlatest.Start(t, stepper.Source{Path: election})
	t.Run("the culprit is told from a node that waits for it", func(t *testing.T) {
		result := check(t, spec, validate.Options{},
			line("Timeout", "n1", "", "")+line("Count", "n1", "n3", ""),
			line("Timeout", "n2", "", "")+line("Count", "n2", "n3", ""),
			line("Grant", "n3", "n2", "")+line("Grant", "n3", "n1", ""))
		require.Equal(t, runner.Failed, result.Status)
		assert.Regexp(t, `^n3:2: Grant.* is false: m.term > term\[n\]`, result.Reason)
		assert.Contains(t, result.Reason, `votedFor[n] is "n2"`)
		assert.Contains(t, result.Details, `n1:2: Count("n1", {"src":"n3"}) only waits for n3:2`)
		var page strings.Builder
		require.NoError(t, validate.WritePage(&page, explain.Page{}, result))
		assert.Contains(t, page.String(), `"lanes":["n1","n2","n3"]`)

		assert.Contains(t, result.Details, `      votedFor[n3] = n2`)
		assert.Regexp(t, `^the closest attempt is Grant\("n3", {"src":"n1",.*"type":"ask"}\)`,
			result.Details[0])
		explanation, marks := validate.Explain(spec, result)
		assert.Regexp(t, `Grant\(n3, .*needs \d`, explanation.Text())
		page.Reset()
		require.NoError(t, explanation.WritePage(&page, marks))
		assert.Contains(t, page.String(), "The spec does not allow this step")
	})
	t.Run("a node may wait for the culprit's second wrong step", func(t *testing.T) {
		result := check(t, spec, validate.Options{},
			line("Timeout", "n1", "", "")+line("Count", "n1", "n3", ""),
			line("Timeout", "n2", "", ""),
			line("Timeout", "n3", "", "")+line("Grant", "n3", "n2", "")+line("Grant", "n3", "n1", ""))
		assert.Regexp(t, `^n3:2: Grant`, result.Reason)
		assert.Contains(t, result.Details, `n1:2: Count("n1", {"src":"n3"}) only waits for n3:2`)
	})
	t.Run("clocks decide the order", func(t *testing.T) { ordersByClocks(t, spec) })
	t.Run("a lost last line leaves the verdict open", func(t *testing.T) {
		result := check(t, spec, validate.Options{},
			line("Timeout", "n1", "", "")+line("Count", "n1", "n2", ""), `{"action":"Gra`)
		assert.Equal(t, runner.Undecided, result.Status)
	})
	t.Run("replay", func(t *testing.T) { replays(t, spec) })
}

func ordersByClocks(t *testing.T, spec *stepper.Stepper) {
	t.Helper()
	none, enough := time.Duration(0), 2*time.Second
	for _, c := range []struct {
		ask, grant string
		skew       *time.Duration
		want       runner.Status
	}{
		{`"clock":1`, `"clock":2`, nil, runner.Passed},
		{`"clock":2`, `"clock":1`, nil, runner.Failed},
		{`"clock":[2,0]`, `"clock":[0,1]`, nil, runner.Passed},
		{`"clock":[1,1]`, `"clock":[0,1]`, nil, runner.Failed},
		{`"clock":1,"time":9`, `"clock":2,"time":7`, nil, runner.Passed},
		{`"time":7`, `"time":9`, nil, runner.Passed},
		{`"time":9`, `"time":7`, nil, runner.Undecided},
		{`"time":9`, `"time":7`, &none, runner.Failed},
		{`"time":9`, `"time":7`, &enough, runner.Passed},
	} {
		result := check(t, spec, validate.Options{Skew: c.skew},
			line("Timeout", "n1", "", ","+c.ask), line("Grant", "n2", "n1", ","+c.grant))
		assert.Equal(t, c.want, result.Status, "%v: %s", c, result.Reason)
	}
}

func replays(t *testing.T, spec *stepper.Stepper) {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "election")
	output, err := exec.CommandContext(t.Context(), "go", "build", "-o", binary, election).
		CombinedOutput()
	require.NoError(t, err, "%s", output)
	var behaviours [][]*steplog.Event
	plan := behave.Plan{Walks: true, Count: 30, Steps: 20, Seed: 1}
	_, err = behave.Generate(spec, plan, func(events []*steplog.Event) error {
		behaviours = append(behaviours, events)
		return nil
	})
	require.NoError(t, err)
	firstFailure := func(command string, assumed ...string) *behave.Failure {
		program := behave.NewCommand(t.Context(), command, tlatest.Patience)
		defer program.Close()
		replayer := &behave.Replayer{Spec: spec, Program: program, Network: "msgs"}
		require.NoError(t, replayer.Assume(assumed))
		for _, events := range behaviours {
			failure, err := replayer.Replay(events, behave.NewTally())
			require.NoError(t, err)
			if failure != nil {
				failure, err = replayer.Shrink(failure)
				require.NoError(t, err)
				return failure
			}
		}
		return nil
	}
	assert.Nil(t, firstFailure(binary, "MaxTerm"))
	for command, want := range map[string]string{
		binary + " -bug votes-twice":      "is false: m.term > term[n]",
		binary + " -bug counts-old-votes": "is false: m.term = term[n]",
	} {
		failure := firstFailure(command, "MaxTerm")
		require.NotNil(t, failure, command)
		assert.Contains(t, failure.Details[0], want)
		assert.LessOrEqual(t, len(failure.Inputs), 8, command)
	}
	assert.Regexp(t, `sent \[{"dst":"n.","src".*, but the spec adds \[{"dst".* to msgs`,
		firstFailure(binary+" -bug misaddresses-vote", "MaxTerm").Summary)
	assert.Contains(t, firstFailure(binary).Details[0], "term[n] < MaxTerm")
	crash := firstFailure("read line; echo {}; read line; echo oops >&2; exit 7")
	assert.Contains(t, crash.Summary, "exit status 7")
	assert.Contains(t, crash.Details, "  oops")
}
