package verify

import (
	"cmp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/judge/export"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/model/vsr"
)

// cleanPrefix returns how many steps of a counterexample of VSR the correct model takes. It begins
// at that model's own initial state, and tries all its actions.
func cleanPrefix(found *check.Counterexample) int {
	clean := found.VSRConfig.Clean()
	model, now := vsr.Model(clean).Unreduced(), vsr.Init(clean)
	for i, step := range found.VSR[1:] {
		isTaken := false
		model.Next(now, func(a vsr.Action, next vsr.State) {
			if a == step.Action && slices.Equal(model.Format(next), model.Format(step.State)) {
				now, isTaken = next, true
			}
		})
		if !isTaken {
			return i
		}
	}
	return len(found.VSR) - 1
}

// markedActions has the action of the marked step for the mutants whose events do not show it.
var markedActions = map[string]string{
	"bug-longest_log": "MergeVotes", "bug-join_is_silent": "ReceiveStartViewChange",
}

func TestThePageOfAMutantMarksTheFirstStepThatTheCorrectModelRefuses(t *testing.T) {
	t.Parallel()
	const quickStates = 10 // A shorter counterexample takes a few milliseconds.
	manifest, err := spec.Read()
	require.NoError(t, err)
	for _, cfg := range manifest.Select(func(c spec.Cfg) bool {
		hasPage := slices.Contains([]string{"VSR", "Core", "CoreReplay"}, c.Module)
		isWanted := !testing.Short() || c.Counterexample < quickStates
		return c.Mutant != "" && c.Tier == spec.TierCI && hasPage && isWanted
	}) {
		t.Run(cfg.Name, func(t *testing.T) {
			t.Parallel()
			outcome, err := check.Go(t.Context(), cfg, check.Options{Workers: 1})
			require.NoError(t, err)
			requireMark(t, cfg, outcome.Counterexample)
		})
	}
}

func requireMark(t *testing.T, cfg spec.Cfg, found *check.Counterexample) {
	t.Helper()
	page, trace, err := CounterexamplePage(found)
	require.NoError(t, err)
	assert.Equal(t, cfg.Mutant, trace.Header.Mutant)
	assert.Len(t, page.Changes, len(trace.Events))
	found = cmp.Or(found.WithLoop, found)
	taken := cleanPrefix
	if found.Core != nil {
		taken = cleanCorePrefix
	}
	steps, action := taken(found), markedActions[cfg.Name]
	isMark := func(f export.Failure) bool { return f.Title == refusedTitle }
	at := slices.IndexFunc(page.Failures, isMark)
	if at < 0 {
		assert.Empty(t, action)
		assert.Len(t, trace.Events, steps)
		assert.Contains(t, page.Failures[0].Why, "none is marked")
		return
	}
	require.Equal(t, steps+1, page.Failures[at].Step)
	if action != "" {
		assert.Equal(t, action, trace.Events[steps].Action)
	}
}

func TestThePageOfAFailureOfLivenessSaysWhatIsRequiredAndHasTheLoop(t *testing.T) {
	t.Parallel()
	manifest, err := spec.Read()
	require.NoError(t, err)
	cfgs := manifest.Select(func(c spec.Cfg) bool { return c.Name == "live-bug-same_view_sv" })
	require.Len(t, cfgs, 1)
	outcome, err := check.Go(t.Context(), cfgs[0], check.Options{Workers: 1})
	require.NoError(t, err)
	page, trace, err := CounterexamplePage(outcome.Counterexample)
	require.NoError(t, err)
	require.Len(t, trace.Events[page.Loop:], 8)
	stall := page.Failures[0]
	assert.True(t, stall.AtEnd)
	assert.Equal(t, new(0), stall.Lane)
	for _, words := range []string{
		"its whole log eventually commits", "Steps 17 to 24 repeat forever",
		"a normal replica adopts a StartView of its own view",
		"r0 is a backup in view 1, with log [1.1.1] and commit number 1. It has executed 0",
	} {
		assert.Contains(t, stall.Why, words)
	}
}

// cleanCorePrefix is cleanPrefix for Core, whose model has judged each step without the mutant.
func cleanCorePrefix(found *check.Counterexample) (steps int) {
	for steps < len(found.Core.Steps) && found.Core.Steps[steps].Objection == "" {
		steps++
	}
	return steps
}
