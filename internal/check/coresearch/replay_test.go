package coresearch

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/model/core"
)

func TestARunIsReadAsItsSteps(t *testing.T) {
	t.Parallel()
	runs, err := ParseRuns(`
Vote(r) == Do(r, <<"SendVote">>) \* Merge(r) is only a comment.
Both(p, q) == Vote(q) \o Do(p, <<"Merge", "BeginLead">>)
Runs == [
  first |-> Both(1, 2),
  second |->
    Vote(0)
]`)
	require.NoError(t, err)
	assert.Equal(t, map[string][]Action{
		"first":  {{core.SendVote, 2}, {core.Merge, 1}, {core.BeginLead, 1}},
		"second": {{core.SendVote, 0}},
	}, runs)

	_, err = ParseRuns(`  broken |-> Do(0, <<"Vote">>)`)
	require.ErrorContains(t, err, "run broken: found the action Vote, expected one of Request, ")
	_, err = ParseRuns(`  broken |-> Vote(0)`)
	require.ErrorContains(t, err, "run broken: found Vote(0), expected a call of Do or of an earlier")
}

// A run that stops early, or an action that no run takes, would be compared with nothing.
func TestTheRunsAreFollowedAndTakeEachAction(t *testing.T) {
	t.Parallel()
	runs, err := ParseRuns(string(spec.Files()["CoreRuns.tla"]))
	require.NoError(t, err)
	manifest, err := spec.Read()
	require.NoError(t, err)
	followed := map[string]bool{}
	for _, cfg := range manifest.Select(func(c spec.Cfg) bool { return c.Golden || !c.IsClean() }) {
		names, _ := cfg.Config.Constants.Set("Followed") // The other modules lack the constant.
		for _, name := range names {
			followed[name] = true
		}
	}
	taken := map[core.Kind]bool{}
	for name, steps := range runs {
		assert.True(t, followed[name], "no golden cfg and no mutant follows the run %s", name)
		for _, step := range steps {
			taken[step.Kind] = true
		}
	}
	for _, kind := range core.Kinds() {
		assert.True(t, taken[kind], "no run takes %s", kind)
	}
}

// The validator checks only what a step can have changed. On the run of each mutant, that must find
// a violation at the same step as a check of the whole state.
func TestTheValidatorFindsEachMutantOnItsRun(t *testing.T) {
	t.Parallel()
	runs, err := ParseRuns(string(spec.Files()["CoreRuns.tla"]))
	require.NoError(t, err)
	manifest, err := spec.Read()
	require.NoError(t, err)
	isOfRun := func(c spec.Cfg) bool { return c.Module == "CoreReplay" && !c.IsClean() }
	for _, cfg := range manifest.Select(isOfRun) {
		c := boundsOf(t, cfg)
		followed, err := cfg.Config.Constants.Set("Followed")
		require.NoError(t, err)
		found := c.violationsOn(t, Model(c).Init()[0], runs[followed[0]])
		assert.Positive(t, found, cfg.Name)
	}
}

// boundsOf returns the constants of a cfg of CoreReplay.
func boundsOf(t *testing.T, cfg spec.Cfg) Config {
	t.Helper()
	c := Config{Bugs: []Bug{Bug(cfg.Mutant)}}
	var err error
	for name, field := range map[string]*int{
		"N": &c.N, "Founders": &c.Founders, "MaxEpoch": &c.MaxEpoch, "MaxView": &c.MaxView,
		"MaxRequest": &c.MaxRequest, "MaxRead": &c.MaxRead, "MaxRestart": &c.MaxRestart,
		"MaxFault": &c.MaxFault, "MaxVictim": &c.MaxVictim, "Leavers": &c.Leavers,
	} {
		*field, err = cfg.Config.Constants.Int(name)
		require.NoError(t, err)
	}
	c.Checkpoints, err = cfg.Config.Constants.Bool("Checkpoints")
	require.NoError(t, err)
	c.Replicated, err = cfg.Config.Constants.Bool("Replicated")
	require.NoError(t, err)
	c.Faults, err = cfg.Config.Constants.Set("Faults")
	require.NoError(t, err)
	c.Seals, _ = cfg.Config.Constants.Bool("Seals") // It is off by default.
	return c
}

// violationsOn follows the actions with all their choices, and counts the paths that end in a
// violation.
func (c *Config) violationsOn(t *testing.T, s State, run []Action) (found int) {
	t.Helper()
	if len(run) == 0 {
		return 0
	}
	c.candidates(&s, step{Kind: run[0].Kind, Replica: run[0].Replica}, func(taken step) {
		next := State{s.Clone(), s.after(&taken)}
		switch {
		case next.Apply(&taken) != "":
		case next.Violations() == nil:
			found += c.violationsOn(t, next, run[1:])
		default:
			assert.NotEmpty(t, next.ViolationsAfter(&taken), "%v after %v", c.Bugs, run[0])
			found++
		}
	})
	return found
}
