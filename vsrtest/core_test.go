package vsrtest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/vsrtest"
)

func defaultRun(replicas int, recovery vsrtest.Recovery) vsrtest.Options {
	return vsrtest.Options{Replicas: replicas, Recovery: recovery, FirstSeed: 1, Seeds: 200}
}

// The core is checked against spec/Core.tla elsewhere, so a failure here is the tester's. A test of
// internal/verify/mutants runs this one on patched cores.
func TestTheCorePassesEveryMode(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("takes a minute")
	}
	modes := []vsrtest.Recovery{vsrtest.NoRestarts, vsrtest.Diskless, vsrtest.Durable}
	for i := range 4 * len(modes) {
		o := defaultRun(3+i%2*2, modes[i/4])
		name := fmt.Sprintf("%d_%s", o.Replicas, o.Recovery)
		if o.OneWay = i%4 >= 2; o.OneWay {
			name = "one_way_" + name
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			result := run(t, cores(flaws{}), o)
			require.True(t, result.Passed(), "%v", result)
			require.Equal(t, o.OneWay, result.Coverage.OneWayCuts > 0)
			require.Equal(t, o.Recovery == vsrtest.Durable, result.Coverage.Damaged > 0)
			require.Equal(t, o.Recovery == vsrtest.Durable, result.Coverage.Excused > 0)
		})
	}
}

// This is the short form of the test above.
func TestTheCorePassesWithDamage(t *testing.T) {
	t.Parallel()
	o := defaultRun(3, vsrtest.Durable)
	o.OneWay, o.Steps = true, 24
	result := run(t, cores(flaws{}), o)
	require.True(t, result.Passed(), "%v", result)
	require.Positive(t, result.Coverage.OneWayCuts)
	require.NotContains(t, result.String(), `see "damage"`)
	require.Regexp(t, `damage: +[1-9]\d* restarts lost data; [1-9]\d* more outages were excused`,
		result.String())
}

func TestADirectedScheduleFindsEachFlawOfTheCore(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		flaws                flaws
		script, rule, report string
	}{
		{
			flaws{defects: vsr.DefectStallIsPipeline},
			"new_primary_inherits_committed_op", "no-crash",
			`crash at step \d+: replica 1 crashed on tick: .*committed prepare must be in journal`,
		},
		{
			flaws{defects: vsr.DefectNarrowRepair},
			"hollow_op_is_needed", "progress-with-minority-down",
			`(?s)replica 2 has lacked the body of op 1 since step \d+.*StartView from 1 [^\n]*hollow=\[1\]`,
		},
		{
			flaws{cutsToRecord: true},
			"", "committed-ops-survive",
			`replica \d lost that op in its restart at step \d+`,
		},
		{
			flaws{defects: vsr.DefectVolatileView},
			"", "committed-ops-survive",
			`replica \d forgot its view in its restart at step \d+`,
		},
		{
			flaws{guessesLogView: true},
			"restart_forgets_log_view", "committed-ops-survive",
			`replica 2 voted with \[a.1\] from view 2 after its restart at step \d+`,
		},
		{flaws{defects: vsr.DefectNoNonce}, "", "committed-ops-survive", `restart at step \d+`},
		{
			flaws{defects: vsr.DefectNackFaulty},
			"lost_body_is_nacked", "committed-ops-survive",
			`(?s)must not nack op 1.*restart, loses the body of op 1 `,
		},
		{
			flaws{keepsLogView: true},
			"damaged_log_keeps_log_view", "committed-ops-survive",
			`restart, loses the log from op 1 [^\n]* untrusted`,
		},
		{flaws{defects: vsr.DefectWipedVotes}, "lost_disk_joins_old_view", "agreement", "loses its disk"},
		{flaws{defects: vsr.DefectWipedAnyView}, "lost_disk_joins_old_view", "agreement", "its disk"},
		{
			flaws{withoutSeals: true},
			"announcement_outlives_disk", "committed-ops-survive",
			`(?s)loses its disk.*loses its disk`,
		},
	} {
		t.Run(fmt.Sprintf("%+v", tc.flaws), func(t *testing.T) {
			t.Parallel()
			if testing.Short() && tc.flaws.defects != vsr.DefectNackFaulty {
				t.Skip("shrinks for seconds")
			}
			o := defaultRun(3, vsrtest.Durable)
			o.FirstSeed = 4 // The first seeds are random, and find some of the flaws by chance.
			if tc.flaws.defects == vsr.DefectNarrowRepair {
				o.FirstSeed = 112 // It also stalls a backup that lags, which earlier seeds show first.
			}
			result := run(t, cores(tc.flaws), o)
			f := result.Violation
			require.NotNil(t, f, "%v", result)
			require.Equal(t, tc.rule, f.Rule, "%v", f)
			require.Regexp(t, tc.report, f.String())
			require.NotEmpty(t, f.Script, "%v", f)
			require.Contains(t, f.Script, tc.script)

			text := saved(t, f)
			schedule := readSchedule(t, text)
			require.Equal(t, strings.Contains(text, `"damage"`), schedule.Version == 3)
			again := replay(t, cores(tc.flaws), schedule, vsrtest.Options{})
			require.Equal(t, f.Finding, again.Violation.Finding)
		})
	}
}

// Without the pre-vote, a repeated Prepare still restarts a backup's timer.
func TestTheCoreNeedsThePreVoteUnderAOneWayCut(t *testing.T) {
	t.Parallel()
	o := vsrtest.Options{OneWay: true, FirstSeed: 7, Seeds: 24, Steps: 24}
	result := run(t, cores(flaws{withoutPreVote: true}), o)
	require.NotNil(t, result.Violation, "%v", result)
	require.Equal(t, "progress-with-one-way-cut", result.Violation.Rule)
}

// In this run a primary that cannot receive has nothing to commit, and a backup lags in an earlier
// view. The backup catches up only after a new request has stalled that primary.
func TestAnIdlePrimaryThatCannotReceiveMayKeepItsView(t *testing.T) {
	t.Parallel()
	o := vsrtest.Options{Recovery: vsrtest.Durable, OneWay: true, FirstSeed: 1495, Seeds: 1}
	result := run(t, cores(flaws{}), o)
	require.True(t, result.Passed(), "%v", result)
	require.Equal(t, 1, result.Coverage.OneWayCuts)
}
