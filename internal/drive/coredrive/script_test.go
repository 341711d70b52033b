package coredrive

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/judge/corerun"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/model/core"
)

func allRuns(t *testing.T) map[string]*corerun.Run {
	t.Helper()
	runs, err := check.CoreRuns()
	require.NoError(t, err)
	byName := map[string]*corerun.Run{}
	for i := range runs {
		byName[runs[i].Name] = &runs[i]
	}
	return byName
}

func TestTheHostsFollowOrRefuseEachRun(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("make verify plays them")
	}
	for name, run := range allRuns(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			v, err := Judge(t.Context(), run)
			require.NoError(t, err)
			assert.Empty(t, v.Reason, v.Story())
		})
	}
}

func TestEachCaseOfTheMergeIsRequiredOfARun(t *testing.T) {
	t.Parallel()
	required := slices.Concat(slices.Collect(maps.Values(requiredCases))...)
	for _, name := range core.Cases() {
		if strings.HasPrefix(name, "Merge/") {
			assert.Contains(t, required, name)
		}
	}
	runs := allRuns(t)
	for name := range requiredCases {
		assert.Contains(t, runs, name)
	}
	for name := range obstacles {
		assert.Contains(t, runs, name)
	}
}

func TestEachMutantOfCoreHasARun(t *testing.T) {
	t.Parallel()
	played := map[string]bool{}
	for _, run := range allRuns(t) {
		played[run.Mutant] = true
	}
	mutants, err := spec.Mutants("Core")
	require.NoError(t, err)
	for _, m := range mutants {
		assert.True(t, played[m.Name], m.Name)
	}
}

func TestARefusalIsShownToBeRealByADefect(t *testing.T) {
	t.Parallel()
	v, err := Judge(t.Context(), allRuns(t)["no_nonce_on_cores"])
	require.NoError(t, err)
	assert.Empty(t, v.Reason)
	assert.Equal(t, Refused, v.Outcome)
	assert.Equal(t, "BeginAdopt r2 view=1 op=none", v.Next)
	assert.Contains(t, v.Defective.Failure, "the log answers no probe of this boot")
}

func TestARunThatShowsNothingFails(t *testing.T) {
	t.Parallel()
	runs := allRuns(t)
	stopsEarly := *runs["disks_fill"]
	stopsEarly.Name = "unlisted"
	missesTheDefect := *runs["commit_quorum_minus_one"]
	missesTheDefect.Mutant = "core_no_nonce"
	listedInVain := *runs["disks_fill_on_cores"]
	listedInVain.Name = "disks_fill"
	for want, run := range map[string]corerun.Run{
		"the hosts do not take step 13, DropAppends r1":  stopsEarly,
		"does not expose hosts with the defect no_nonce": missesTheDefect,
		"the hosts follow it, although it is listed":     listedInVain,
	} {
		v, err := Judge(t.Context(), &run)
		require.NoError(t, err)
		assert.Contains(t, v.Reason, want)
	}
}

func TestTheRunOfAScriptRepeatsItsFailure(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"volatile_view", "learner_acknowledges", "enter_uncommitted"} {
		v, err := Judge(t.Context(), allRuns(t)[name])
		require.NoError(t, err)
		run, err := Parse(v.Defective.Run.String())
		require.NoError(t, err)
		assert.Empty(t, Play(run).Failure, name)
		run.Defect = v.Defect
		assert.Contains(t, Play(run).Failure, v.Defective.Failure, name)
	}
}
