package tracecmd_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
)

const recorded = "../../../../internal/judge/states/testdata/"

func TestConformRecognisesRecordedStates(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob(recorded + "*.jsonl")
	require.NoError(t, err)
	require.Len(t, files, 12)
	for _, file := range files {
		want := cli.StatusFailed
		if strings.HasPrefix(filepath.Base(file), "correct") {
			want = cli.StatusPassed
		}
		saved := "\uFEFF\r\n" + strings.ReplaceAll(strings.TrimSpace(clitest.Read(t, file)), "\n", "\r\n")
		for _, path := range []string{file, clitest.Write(t, "windows.jsonl", saved)} {
			status, out, stderr := program.Do(t, "trace", "conform", path)
			require.Equal(t, want, status, "%s: %s%s", file, out, stderr)
		}
	}
}

func TestAFieldOfAnotherTypeIsIgnoredWithANote(t *testing.T) {
	t.Parallel()
	text := clitest.Read(t, recorded+"ack-without-body.states.jsonl")
	path := clitest.Write(t, "s.jsonl", strings.Replace(text, "[2]", `"b.1"`, 1))
	out, _ := program.Exits(t, cli.StatusPassed, "trace conform", path)
	require.Contains(t, out, `"hollow" was ignored where it was not a list of op numbers`)
}

func TestSafetyOnlyIgnoresADeviation(t *testing.T) {
	t.Parallel()
	text := clitest.Read(t, recorded+"request-executed-twice.states.jsonl")
	path := clitest.Write(t, "s.jsonl", strings.Join(strings.Split(text, "\n")[:30], "\n"))
	out, _ := program.Exits(t, cli.StatusFailed, "trace conform", path)
	require.Contains(t, out, ":22: deviation: replica 0 logged request b.1 as op 3")
	program.Exits(t, cli.StatusPassed, "trace conform --safety-only", path)
}

func TestIgnoreHidesOneDeviationAndNoViolation(t *testing.T) {
	t.Parallel()
	const deviates = recorded + "production/skips-hollow-op.states.jsonl"
	out, _ := program.Exits(t, cli.StatusFailed, "trace conform --ignore view-start", deviates)
	require.Contains(t, out, "view-start: ignored; 0 of 1 runs broke it, and 1 left it unjudged")
	require.Contains(t, out, deviates+" --ignore view-start")

	both := []string{"trace", "conform", "--ignore", "execute-with-body", "--ignore", "progress"}
	status, out, _ := program.Do(t, append(both, deviates)...)
	require.Equal(t, cli.StatusPassed, status, out)
	require.Contains(t, out, "execute-with-body: ignored; 1 of 1 runs broke it")
	require.Contains(t, out, "1 unjudged/progress,", "a rule's name has no singular")
	_, out, _ = program.Do(t, append(both, deviates, recorded+"production/gap.states.jsonl")...)
	require.Contains(t, out, "execute-with-body: ignored; 1 of 1 runs broke it")
	require.Contains(t, out, "execute-with-body: ignored; 0 of 1 runs broke it")
	_, out, _ = program.Do(t, append(both, "--json", deviates)...)
	require.Regexp(t, `"broken/execute-with-body": ?1`, out)
	require.Regexp(t, `"unjudged/progress": ?1`, out)

	out, _ = program.Exits(t, cli.StatusFailed, "trace conform --ignore client-table",
		recorded+"request-executed-twice.states.jsonl")
	require.Contains(t, out, "safety violation")

	_, stderr := program.Exits(t, cli.StatusUsage, "trace conform --ignore at-most-once", deviates)
	require.Contains(t, stderr, "it is a rule of safety")
}

// Two replicas execute different ops. The model cannot follow a trace that begins in the middle.
func TestATraceThatBeginsInTheMiddleIsCheckedForAgreement(t *testing.T) {
	t.Parallel()
	text := clitest.Read(t, recorded+"split-brain-with-open-field.jsonl")
	split := strings.Replace(text, `"open"`, `"continues":5,"open"`, 1)
	for trace, want := range map[string]int{
		split:                                   cli.StatusFailed,
		strings.ReplaceAll(split, `"B"`, `"A"`): cli.StatusPassed,
		split[:strings.Index(split, `{"step":2`)]: cli.StatusUndecided,
	} {
		program.Exits(t, want, "trace conform", clitest.Write(t, "t.jsonl", trace))
	}
}
