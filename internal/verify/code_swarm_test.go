package verify

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify/mutants"
)

// A rate counts all the seeds that fail, also behind the first; one that no seed sees has none.
func TestARateCountsTheSeedsThatFail(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	found := FindCodeMutants()
	p, err := found.Lookup("vsr_sends_before_durable")
	require.NoError(t, err)
	unseen, err := found.Lookup("vsr_reads_unbounded")
	require.NoError(t, err)
	found.Patches = []mutants.Patch{p, unseen}
	section := found.RateSection(func(mutants.Patch) bool { return true }, 3)
	checks := runner.Run(t.Context(), []runner.Section{section}, 1, runner.Observer{})
	require.Equal(t, []string{
		"mutants/rate/vsr_sends_before_durable", "mutants/rate/vsr_reads_unbounded",
	}, names(checks))
	require.Equal(t, runner.Passed, checks[0].Status, checks[0].Reason)
	require.InDelta(t, 3, checks[0].Figures[FigureFailed], 0)
	require.Contains(t, checks[0].Detail, "3 of 3 seeds fail with it, none without")
	require.Equal(t, runner.Failed, checks[1].Status)
}

// Of three mutants seeds find one and miss another; no simulator runs the code of the third.
func TestAMutantThatNoSeedFindsFails(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	found := FindCodeMutants()
	p, err := found.Lookup("vsr_sends_before_durable")
	require.NoError(t, err)
	missed, err := found.Lookup("vsr_reads_unbounded")
	require.NoError(t, err)
	other := p
	other.Name, other.Changes = "other", nil
	found.Patches = []mutants.Patch{p, missed, other}
	got := map[string]mutants.Outcome{}
	section := found.SwarmSection(func(mutants.Patch) bool { return true }, 3,
		func(name string, _ mutants.Seeds, outcome mutants.Outcome) { got[name] = outcome })
	checks := runner.Run(t.Context(), []runner.Section{section}, 1, runner.Observer{})
	require.Equal(t, []string{
		"mutants/swarm", "mutants/swarm/" + p.Name, "mutants/swarm/" + missed.Name,
	}, names(checks))
	require.Equal(t, runner.Failed, checks[0].Status)
	require.Equal(t, runner.Passed, checks[1].Status, checks[1].Reason)
	require.Equal(t, runner.Failed, checks[2].Status)
	require.Equal(t, map[string]mutants.Outcome{
		p.Name: mutants.Caught, missed.Name: mutants.Survived,
	}, got)
}

// No t.Parallel: the current folder is the process's.
func TestTheHuntIsSkippedOutsideOfTheSource(t *testing.T) {
	t.Chdir(t.TempDir())
	section := FindCodeMutants().SwarmSection(func(mutants.Patch) bool { return true }, 3,
		func(string, mutants.Seeds, mutants.Outcome) {})
	c := do(t, section.Jobs[0])[0]
	require.Equal(t, runner.Skipped, c.Status)
	require.Equal(t, "mutants/swarm", c.Name)
}
