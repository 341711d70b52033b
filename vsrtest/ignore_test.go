package vsrtest_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/vsrtest"
)

// defect is a function for tampered.
type defect = func(*variant, vsrtest.Input) bool

func with(defects ...defect) func() vsrtest.Node {
	return tampered(func(v *variant, in vsrtest.Input) bool {
		return !slices.ContainsFunc(defects, func(d defect) bool { return !d(v, in) })
	})
}

// needsAllBackups takes no request until each backup has answered in its view.
func needsAllBackups(v *variant, in vsrtest.Input) bool {
	return in.Type != vsrtest.Request || len(v.oks) == v.n-1
}

// neverAnswersAgain stalls in most fault-free phases.
func neverAnswersAgain(v *variant, in vsrtest.Input) bool {
	return in.Type != vsrtest.Request || !slices.Contains(v.log, vsrtest.Entry(in.Client, in.Number))
}

// dropsUncommittedOps loses committed ops in a view change.
func dropsUncommittedOps(v *variant, in vsrtest.Input) bool {
	if in.Type == vsrtest.Timeout {
		v.log = slices.Clip(v.log[:min(v.commit, len(v.log))])
	}
	return true
}

// neverCatchesUp learns of committed ops only with the next request.
func neverCatchesUp(v *variant, in vsrtest.Input) bool {
	m := noteOf(in)
	return m.Kind != "Prepare" || len(m.Log) > 0 || m.Commit <= len(v.log)
}

// executesBackwards returns nodes that report one executed op fewer on each timeout. Their lists of
// applied requests show that this does no harm, so it is only the deviation execute-forward.
func executesBackwards(nodes func() vsrtest.Node) func() vsrtest.Node {
	return func() vsrtest.Node {
		node := nodes()
		return nodeFunc(func(in vsrtest.Input) (vsrtest.Output, error) {
			out, err := node.Handle(in)
			s := &out.State
			s.Applied = new(slices.Clone(s.Log[:min(*s.Executed, len(s.Log))]))
			if in.Type == vsrtest.Timeout && *s.Executed > 0 {
				s.Executed = new(*s.Executed - 1)
			}
			return out, err
		})
	}
}

func ignoring(t *testing.T, nodes func() vsrtest.Node, rules ...string) vsrtest.Result {
	t.Helper()
	o := vsrtest.Options{FirstSeed: 1, Seeds: 24, Ignore: rules}
	return run(t, nodes, o)
}

func TestAnIgnoredRulePassesAndIsCounted(t *testing.T) {
	t.Parallel()
	for rule, nodes := range map[string]func() vsrtest.Node{
		"progress-with-minority-down": with(needsAllBackups),
		"reply-again":                 with(neverAnswersAgain),
		"catch-up":                    with(neverCatchesUp),
		"execute-forward":             executesBackwards(with()),
	} {
		t.Run(rule, func(t *testing.T) {
			t.Parallel()
			other := ignoring(t, nodes, "vote-binds")
			require.NotNil(t, other.Failure(), "the negative control")
			require.Equal(t, rule, other.Failure().Rule)

			result := ignoring(t, nodes, rule, "vote-binds", rule)
			require.True(t, result.Passed(), "%v", result)
			require.Len(t, result.Coverage.Ignored, 2)
			counts, idle := result.Coverage.Ignored[0], result.Coverage.Ignored[1]
			require.Positive(t, counts.Broken)
			require.Equal(t, vsrtest.IgnoredRule{Rule: rule, Broken: counts.Broken}, counts)
			require.Contains(t, result.String(), fmt.Sprintf(
				"unchecked:  %s: ignored; %d of %d runs broke it, and 0 left it unjudged", rule,
				counts.Broken, result.Coverage.Runs))

			require.Equal(t, vsrtest.IgnoredRule{Rule: "vote-binds"}, idle)
		})
	}
}

func TestAStallThatEndsARunLeavesProgressUnjudged(t *testing.T) {
	t.Parallel()
	counts := ignoring(t, with(neverAnswersAgain), "reply-again", "progress").Coverage.Ignored
	require.Positive(t, counts[0].Unjudged)
	require.LessOrEqual(t, counts[0].Unjudged, counts[1].Broken)

	// The fault-free phase follows a stall in an outage.
	result := ignoring(t, with(needsAllBackups), "progress-with-minority-down", "progress")
	require.Equal(t, vsrtest.IgnoredRule{Rule: "progress"}, result.Coverage.Ignored[0])
}

func TestASafetyBugFailsBesideAnIgnoredStallAndPassesOnceItIsRepaired(t *testing.T) {
	t.Parallel()
	stalls := func(v *variant, in vsrtest.Input) bool { // Only view 0 takes requests.
		return in.Type != vsrtest.Request || v.view == 0
	}
	ignore := vsrtest.Options{Ignore: []string{"progress", "progress-with-minority-down"}}
	f := ignoring(t, with(stalls, dropsUncommittedOps), ignore.Ignore...).Violation
	require.NotNil(t, f)
	require.Equal(t, vsrtest.Safety, f.Class)

	again := replay(t, with(stalls, dropsUncommittedOps), f.Schedule, ignore)
	require.Equal(t, f.Rule, again.Violation.Rule)
	stalled := replay(t, with(stalls), f.Schedule, vsrtest.Options{})
	require.Contains(t, stalled.String(), "rule progress")
	repaired := replay(t, with(stalls), f.Schedule, ignore)
	require.True(t, repaired.Passed(), "%v", repaired)
}

// The saved steps lose the only Prepare, so the replay commits an op only if a new request follows.
func TestASavedFailureWithoutACommitPassesBesideAnIgnoredStall(t *testing.T) {
	t.Parallel()
	neverRetransmits := func(_ *variant, in vsrtest.Input) bool { return in.Type != vsrtest.Tick }
	commitsAlone := func(v *variant, _ vsrtest.Input) bool {
		if v.leads() {
			v.commit = len(v.log)
		}
		return true
	}
	ignore := vsrtest.Options{Ignore: []string{"progress", "progress-with-minority-down", "catch-up"}}
	f := ignoring(t, with(neverRetransmits, commitsAlone), ignore.Ignore...).Violation
	require.NotNil(t, f)
	require.Equal(t, "commit-on-quorum", f.Rule)

	repaired := replay(t, with(neverRetransmits), f.Schedule, ignore)
	require.True(t, repaired.Passed(), "%v", repaired)
	require.Contains(t, repaired.Coverage.Ignored, vsrtest.IgnoredRule{Rule: "progress", Broken: 1})
}

// Each replica has two bugs. The report, the shrunk run and its replay have the one that counts.
func TestAnIgnoredRuleHidesNoOtherFinding(t *testing.T) {
	t.Parallel()
	takesOneRequest := func(_ *variant, in vsrtest.Input) bool {
		return in.Type != vsrtest.Request || in.Number < 2
	}
	for _, c := range []struct {
		nodes    func() vsrtest.Node
		ignored  []string
		reported string
	}{
		{
			executesBackwards(with(takesOneRequest)),
			[]string{"progress", "progress-with-minority-down"},
			"execute-forward",
		},
		{
			executesBackwards(with(needsAllBackups)),
			[]string{"execute-forward"},
			"progress-with-minority-down",
		},
		{executesBackwards(with(neverCatchesUp)), []string{"catch-up"}, "execute-forward"},
		{with(needsAllBackups, neverCatchesUp), []string{"progress-with-minority-down"}, "catch-up"},
		{
			with(needsAllBackups, neverAnswersAgain),
			[]string{"progress-with-minority-down"},
			"reply-again",
		},
	} {
		for _, keepGoing := range []bool{false, true} {
			o := vsrtest.Options{FirstSeed: 1, Seeds: 16, Ignore: c.ignored, KeepGoing: keepGoing}
			result := run(t, c.nodes, o)
			require.NotNil(t, result.Failure(), "%v", c.ignored)
			require.Contains(t, result.String(), "rule "+c.reported+" ", "%v", c.ignored)
			for _, f := range append(result.Failures, result.Failure()) {
				require.NotContains(t, c.ignored, f.Rule)
				require.True(t, f.Cause == nil || !slices.Contains(c.ignored, f.Cause.Rule))
				require.Empty(t, f.ShrinkError)
				again := replay(t, c.nodes, f.Schedule, o)
				require.Equal(t, f.Finding, again.Failure().Finding)
			}
		}
	}
}

func TestAnIgnoredDeviationIsStillFollowedToItsHarm(t *testing.T) {
	t.Parallel()
	result := ignoring(t, with(dropsUncommittedOps), "keep-acknowledged-ops", "view-start")
	require.NotNil(t, result.Violation)
	require.Equal(t, vsrtest.Safety, result.Violation.Class)
}

func TestATestWithoutACommitIsUndecidedAlthoughItsStallsAreIgnored(t *testing.T) {
	t.Parallel()
	deaf := func(_ *variant, in vsrtest.Input) bool { return in.Type != vsrtest.Request }
	result := ignoring(t, with(deaf), "progress", "progress-with-minority-down")
	require.Nil(t, result.Failure())
	require.False(t, result.Passed())
}

func TestATestThatComparesNoExecutionIsUndecidedAlthoughItsStallsAreIgnored(t *testing.T) {
	t.Parallel()
	backupsNeverExecute := func() vsrtest.Node {
		node, isFirstPrimary := with(func(_ *variant, in vsrtest.Input) bool {
			return in.Type != vsrtest.Timeout
		})(), false
		return nodeFunc(func(in vsrtest.Input) (vsrtest.Output, error) {
			if in.Type == vsrtest.Init {
				isFirstPrimary = in.Replica == 0
			}
			out, err := node.Handle(in)
			if !isFirstPrimary {
				out.State.Executed = new(0)
			}
			return out, err
		})
	}
	result := ignoring(t, backupsNeverExecute, "progress", "progress-with-minority-down", "catch-up")
	require.Nil(t, result.Failure())
	require.Positive(t, result.Coverage.Committed)
	require.Contains(t, result.Undecided, "no op was executed by two replicas")
}

func TestOnlyDeviationsAndRulesOfLivenessCanBeIgnored(t *testing.T) {
	t.Parallel()
	schedule := vsrtest.Schedule{
		Format: "viewstamp.schedule", Version: 1, Replicas: 3, Recovery: vsrtest.NoRestarts,
	}
	for name, want := range map[string]string{
		"commit-on-quorum": "rule of safety.* the nearest is commit-in-view",
		"no-crash":         "a crash always fails.* the nearest is ",
		"view_start":       "no such rule.* the nearest is view-start",
		"":                 "no such rule",
	} {
		o := vsrtest.Options{Ignore: []string{"progress", name}}
		_, err := vsrtest.Run(t.Context(), with(), o)
		require.Regexp(t, want, err)
		_, err = vsrtest.Replay(t.Context(), with(), schedule, o)
		require.Regexp(t, want, err)
	}
}
