//go:build linux

package main

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheVerdictOnAvailability(t *testing.T) {
	t.Parallel()
	from := time.Unix(1000, 0)
	for name, tc := range map[string]struct {
		// stalls are pairs of seconds, in a fault of 40.
		stalls  [][2]float64
		resumed float64
		passes  bool
	}{
		"no stall":                  {nil, 0, true},
		"one failover":              {[][2]float64{{0, 4.9}}, 4.9, true},
		"a slow failover":           {[][2]float64{{0, 5.1}}, 5.1, false},
		"a stall that begins later": {[][2]float64{{3, 5.5}}, 5.5, false},
		"a short second stall":      {[][2]float64{{0, 2}, {10, 11.8}}, 2, true},
		"a long second stall":       {[][2]float64{{0, 2}, {10, 12}}, 2, false},
		"two early stalls":          {[][2]float64{{0, 1}, {1.5, 4}}, 1, false},
		"a stall until the end":     {[][2]float64{{37, 41}}, 0, false},
		"no write at all":           {[][2]float64{{-1, 41}}, 40, false},
	} {
		var successes []time.Time
		for tenths := -10; tenths <= 410; tenths++ {
			stalled := false
			for _, stall := range tc.stalls {
				at := float64(tenths) / 10
				stalled = stalled || at > stall[0] && at < stall[1]
			}
			if !stalled {
				successes = append(successes, from.Add(time.Duration(tenths)*100*time.Millisecond))
			}
		}
		a := measure(map[string][]time.Time{"group": successes}, from, from.Add(40*time.Second))
		assert.InDelta(t, tc.resumed, a.Resumed.Seconds(), 0.01, name)
		assert.Equal(t, tc.passes, len(a.problems(downMax)) == 0, name)
	}
}

func TestOnlyASmallMissOnASaturatedMachineIsUndecided(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		figures availability
		busy    float64
		want    verdict
	}{
		"no miss":             {availability{Down: 0.04}, 1, passed},
		"a small miss":        {availability{Resumed: 7 * time.Second, Down: 0.2}, 1, undecided},
		"with idle time":      {availability{Down: 0.06}, 0.9, failed},
		"mostly down":         {availability{Down: 0.53}, 1, failed},
		"a very late restart": {availability{Resumed: 25 * time.Second}, 1, failed},
	} {
		c := cluster{result: result{Verdict: passed, Busy: tc.busy}}
		c.judge("", tc.figures)
		assert.Equal(t, tc.want, c.result.Verdict, name)
	}
}

func TestTheLongestGapIsOneThatOverlapsThePeriod(t *testing.T) {
	t.Parallel()
	var times []time.Time
	for _, second := range []int64{0, 9, 12, 13, 15, 30} {
		times = append(times, time.Unix(second, 0))
	}
	gap := longestGap(map[string][]time.Time{"group": times}, time.Unix(10, 0), time.Unix(14, 0))
	assert.Equal(t, 3*time.Second, gap)
}

func TestTheLedgerFindsEachViolation(t *testing.T) {
	t.Parallel()
	history := func() *ledger {
		l := newLedger()
		l.wrote(write{"a", acknowledged, 0})
		l.wrote(write{text: "refused", outcome: refused})
		l.wrote(write{"b", acknowledged, 1})
		l.wrote(write{text: "unknown", outcome: unknown})
		l.readTail(2, 1, []string{"b"})
		return l
	}
	assert.Empty(t, history().compare([]string{"a", "b"}))
	assert.Empty(t, history().compare([]string{"a", "b", "unknown"}))
	for log, want := range map[string]string{
		"a":           "1 lost writes",
		"b a":         "2 moved writes",
		"a b b":       "1 duplicates",
		"a b refused": "1 refused writes that took effect",
		"a b other":   "1 messages that no client wrote",
		"a unknown":   "1 reads that the log contradicts",
	} {
		assert.Contains(t, strings.Join(history().compare(strings.Fields(log)), "\n"), want)
	}
	l := history()
	l.readTail(2, 0, []string{"a"})
	l.readTail(2, 0, []string{"other", "b"})
	problems := strings.Join(l.compare([]string{"a", "b"}), "\n")
	assert.Contains(t, problems, "1 stale reads")
	assert.Contains(t, problems, "1 offsets with two values")
}

func TestScenariosAreSelectedByNameOrTitle(t *testing.T) {
	t.Parallel()
	trials, err := selectTrials([]string{"mute", "star.5", "kv-star"})
	require.NoError(t, err)
	var names []string
	for _, trial := range trials {
		names = append(names, trial.name())
	}
	assert.Equal(t, []string{"mute.3", "mute.5", "star.5", "kv-star.3"}, names)
	_, err = selectTrials([]string{"star.4"})
	require.ErrorContains(t, err, `unknown scenario "star.4"`)
	trials, err = selectTrials([]string{"kv"})
	require.NoError(t, err)
	assert.Equal(t, "kv-deaf-primary.3", trials[0].name())
}

func TestTheSummaryFailsWithAnyScenario(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	results := []result{
		{Name: "a", Verdict: measured},
		{Name: "b", Verdict: skipped, Problems: []string{"needs FUSE"}},
		{Name: "c", Verdict: failed, Problems: []string{"lost"}},
	}
	assert.Zero(t, summarize(&out, results[:2], "logs"))
	assert.Equal(t, 1, summarize(&out, results, "logs"))
	assert.Contains(t, out.String(),
		"skipped b: needs FUSE\nfailed c: lost; logs in logs/c\n"+
			"1 passed, 1 failed, 0 undecided, 1 skipped\n")
}

func TestTheCatalogueDescribesExactlyTheScenarios(t *testing.T) {
	t.Parallel()
	var used []string
	for _, s := range allTrials() {
		assert.NotEmpty(t, s.description(), s.name())
		used = append(used, s.description())
	}
	for _, entry := range catalogue {
		assert.Contains(t, used, entry.description, "no scenario is named %s", entry.title)
	}

	selected, err := selectTrials([]string{"kv-mute"})
	require.NoError(t, err)
	var out strings.Builder
	describe(&out, selected)
	assert.Regexp(t, `^kv-mute\.3 +the minority receives from its peers, but cannot send\n`,
		out.String())
}

func TestEachScenarioHasThePromiseOfItsKind(t *testing.T) {
	t.Parallel()
	_, err := selectTrials(slices.Concat(degrading, losingClientPackets))
	require.NoError(t, err, "the lists name only scenarios that exist")
	for name, want := range map[string]float64{"killed.3": 0.05, "kv-pausing.3": 0.10} {
		down, promised := promiseFor(name)
		assert.InDelta(t, want, down, 0, name)
		assert.True(t, promised, name)
	}
	_, promised := promiseFor("lossy-clients.5")
	assert.False(t, promised)
}
