package checkcmd_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
)

func TestAMutantOfSeveralModulesIsToldOfEach(t *testing.T) {
	t.Parallel()
	const mutant = "generation_not_in_checkpoint"
	stdout, _ := program.Exits(t, cli.StatusPassed, "check --bug "+mutant)
	require.Contains(t, stdout, "Mutant "+mutant+" of ConsumerGroups: ")
	require.Contains(t, stdout, "Mutant "+mutant+" of Retention: ")
	require.Contains(t, stdout, "2 of 2 checks passed")
}

func TestAStoryNamesTheOtherCfgsOfItsMutantAndHidesWhatNeverChanges(t *testing.T) {
	t.Parallel()
	const command = "check --bug duplicate_in_pipeline"
	stdout, stderr := program.Exits(t, cli.StatusPassed, command)
	require.Equal(t, "viewstamp: showing cfg sessions-bug-duplicate_in_pipeline; "+
		"use --cfg to see this mutant in sessions-bug-duplicate_in_pipeline-number\n", stderr)
	require.Contains(t, stdout, "--full shows them")
	full, _ := program.Exits(t, cli.StatusPassed, command+" --full")
	require.NotContains(t, full, "--full shows them")
	require.Greater(t, len(full), len(stdout))
}

func TestACounterexampleOfCoreNamesItsOpsAndMessages(t *testing.T) {
	t.Parallel()
	const vote = "DoViewChange view=2 log_view=0 log=[1@0 2@0]"
	page, diagram := filepath.Join(t.TempDir(), "run.html"), filepath.Join(t.TempDir(), "run.mmd")
	stdout, _ := program.Exits(t, cli.StatusPassed, "check --bug core_longest_log --html", page,
		"--mermaid", diagram)
	require.Contains(t, stdout, "from r0, step 31: "+vote)
	require.NotContains(t, stdout, `"change":`)
	for file, want := range map[string]string{page: vote + `",true]`, diagram: "->>p3: 32. " + vote} {
		require.Contains(t, clitest.Read(t, file), want)
	}
}

func TestAMutantWithoutAPageNamesTheCfgThatHasOne(t *testing.T) {
	t.Parallel()
	page := filepath.Join(t.TempDir(), "run.html")
	_, stdout, stderr := program.Do(t, "check", "--bug", "learner_acknowledges", "--html", page)
	require.Empty(t, stdout)
	require.Contains(t, stderr, "use --cfg replay-bug-learner_acknowledges")
	require.NoFileExists(t, page)
}

func TestABootThatDiscardsAnOpIsDrawnUpToTheFalseVote(t *testing.T) {
	t.Parallel()
	page := filepath.Join(t.TempDir(), "run.html")
	program.Exits(t, cli.StatusPassed, "check --bug core_truncate_to_frontier --html", page)
	require.Contains(t, clitest.Read(t, page), `DoViewChange view=1 log_view=0 log=[]",true]`)
}

func TestADefectThatShowsNothingSaysSo(t *testing.T) {
	t.Parallel()
	stdout, _ := program.Exits(t, cli.StatusPassed, "check --cfg ci-110 --bug no_nonce")
	require.Contains(t, stdout, "mutant no_nonce shows nothing at cfg ci-110")
	stdout, _ = program.Exits(t, cli.StatusFailed, "check --cfg ci-110 --bug narrow_repair")
	require.Contains(t, stdout, "mutant narrow_repair ")
}

func TestAnUnchangedModuleGetsNoWarning(t *testing.T) {
	t.Parallel()
	_, _, stderr := program.Do(t, "check", "--cfg", "ci-110")
	require.Empty(t, stderr, "nothing has changed")
}
