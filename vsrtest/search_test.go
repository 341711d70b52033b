package vsrtest_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/vsrtest"
)

// tampered returns plain nodes that first show each input but init to a function. The function may
// change the node, and returns whether the node handles the input.
func tampered(before func(v *variant, in vsrtest.Input) bool) func() vsrtest.Node {
	return func() vsrtest.Node {
		v := &variant{}
		return nodeFunc(func(in vsrtest.Input) (vsrtest.Output, error) {
			v.variations = variations{}
			if in.Type != vsrtest.Init && !before(v, in) {
				return vsrtest.Output{State: v.state()}, nil
			}
			return v.Handle(in)
		})
	}
}

// noteOf returns the message of an input, which is empty unless the input is a delivery.
func noteOf(in vsrtest.Input) (m note) {
	_ = json.Unmarshal(in.Message, &m)
	return m
}

func TestProgressIsCheckedWithEachMinorityDown(t *testing.T) {
	t.Parallel()
	for name, defect := range map[string]func(*variant, vsrtest.Input) bool{
		"a view change needs every vote": func(v *variant, in vsrtest.Input) bool {
			v.waitsForAll = true
			return in.Type != vsrtest.Tick || v.status != vsrtest.ViewChange
		},
		"a view change never times out": func(v *variant, in vsrtest.Input) bool {
			return in.Type != vsrtest.Timeout || v.status == vsrtest.Normal
		},
		"a silent backup fills a buffer": func(v *variant, in vsrtest.Input) bool {
			return in.Type != vsrtest.Request || len(v.oks) == v.n-1 || len(v.log) < 50
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var f *vsrtest.Failure
			for seed := uint64(3); seed < 40 && f == nil; seed += 4 {
				result := run(t, tampered(defect),
					vsrtest.Options{FirstSeed: seed, Seeds: 1})
				if v := result.Violation; v != nil && v.Rule == "progress-with-minority-down" {
					f = v
				}
			}
			require.NotNil(t, f)

			text := saved(t, f)
			require.Contains(t, text, `"version":2`)
			schedule := readSchedule(t, text)
			again := replay(t, tampered(defect), schedule, vsrtest.Options{})
			require.Equal(t, f.Finding, again.Violation.Finding)
			again = replay(t, plain(variations{}, false), schedule, vsrtest.Options{})
			require.True(t, again.Passed(), "%v", again)

			_, err := vsrtest.ReadSchedule(strings.NewReader(
				strings.Replace(text, `"replicas":[`, `"replicas":[0,1,`, 1)))
			require.ErrorContains(t, err, "must name a minority")
		})
	}
}

func TestAOneWayCutStopsOnlyAPrimaryThatNeverStepsDown(t *testing.T) {
	t.Parallel()
	o := vsrtest.Options{FirstSeed: 1, Seeds: 60, OneWay: true}
	result := run(t, plain(variations{}, false), o)
	require.True(t, result.Passed(), "%v", result)
	require.GreaterOrEqual(t, result.Coverage.OneWayCuts, 6)

	stubborn := tampered(func(v *variant, in vsrtest.Input) bool {
		return in.Type != vsrtest.Timeout || !v.leads()
	})
	result = run(t, stubborn, o)
	require.Equal(t, "progress-with-one-way-cut", result.Violation.Rule)
	require.Contains(t, result.Violation.Message, "cannot receive")
}

func TestABackupMustCatchUpInAnIdleGroup(t *testing.T) {
	t.Parallel()
	result := run(t, with(neverCatchesUp), vsrtest.Options{FirstSeed: 1, Seeds: 12})
	require.Equal(t, "catch-up", result.Deviation.Rule)
}

// reporting returns correct nodes whose outputs a function changes.
func reporting(change func(v *variant, in vsrtest.Input, out *vsrtest.Output)) func() vsrtest.Node {
	return func() vsrtest.Node {
		v := &variant{}
		return nodeFunc(func(in vsrtest.Input) (vsrtest.Output, error) {
			out, err := v.Handle(in)
			change(v, in, &out)
			return out, err
		})
	}
}

func TestWithoutExecutedTheCommitNumberMustNotGoBack(t *testing.T) {
	t.Parallel()
	result := run(t,
		reporting(func(v *variant, _ vsrtest.Input, out *vsrtest.Output) {
			v.lowersCommit, v.logsRepeats, v.compacts = true, false, false
			out.State.Executed, out.State.Applied = nil, nil
		}), vsrtest.Options{FirstSeed: 1, Seeds: 60})
	require.NotNil(t, result.Violation)
	require.Equal(t, "at-most-once", result.Violation.Rule)
	require.Contains(t, result.Violation.Message, `report "executed"`)
	require.Contains(t, result.String(), `unchecked:  at-most-once, agreement: checked on the log`)
}

func TestAClientWithoutAReplyIsMissingProgress(t *testing.T) {
	t.Parallel()
	result := run(t,
		reporting(func(_ *variant, in vsrtest.Input, out *vsrtest.Output) {
			if in.Type == vsrtest.Request {
				out.Replies = nil
			}
		}), vsrtest.Options{FirstSeed: 1, Seeds: 60, SafetyOnly: true})
	require.NotNil(t, result.Violation)
	require.Equal(t, "reply-again", result.Violation.Rule)
	require.Contains(t, result.String(), "--safety-only ignores them")
}

func TestADefectOfLongLogsIsFound(t *testing.T) {
	t.Parallel()
	result := run(t, tampered(func(v *variant, in vsrtest.Input) bool {
		if in.Type == vsrtest.Timeout && len(v.log) > max(v.commit, 64) {
			v.log = v.log[:max(v.commit, 64)]
		}
		return true
	}), vsrtest.Options{FirstSeed: 1, Seeds: 40})
	require.Equal(t, vsrtest.Safety, result.Violation.Class)
	require.Contains(t, result.Violation.String(), "\n  ...\n")
}

// repeatsStartView takes a duplicate of StartView for a new one.
func repeatsStartView(v *variant, in vsrtest.Input) bool {
	m := noteOf(in)
	if m.Kind == "StartView" && m.View == v.view && len(m.Log) >= v.commit {
		v.waiting = true
	}
	return true
}

func TestADeviationIsFollowedToItsHarm(t *testing.T) {
	t.Parallel()
	// Few seeds have the deviation. After a change, the search goes on from the known ones.
	seed := uint64(0)
	for _, known := range []uint64{56, 81} {
		var o vsrtest.Options
		var result vsrtest.Result
		for seed = max(seed, known); result.Deviation == nil; seed++ {
			require.LessOrEqual(t, seed, uint64(300))
			o = vsrtest.Options{FirstSeed: seed, Seeds: 1}
			result = run(t, tampered(repeatsStartView), o)
		}
		require.NotNil(t, result.Violation, "%v", result)

		o.SafetyOnly = true
		result = run(t, tampered(repeatsStartView), o)
		require.Equal(t, vsrtest.Safety, result.Violation.Class)
		require.Nil(t, result.Deviation)
	}
}

func TestKeepGoingListsEachFaultOnce(t *testing.T) {
	t.Parallel()
	result := run(t, tampered(func(v *variant, in vsrtest.Input) bool {
		if in.Type == vsrtest.Request && in.Client == "d" && in.Number == 2 {
			panic("first")
		}
		if in.Type == vsrtest.Tick && v.view == 11 {
			panic("second")
		}
		return repeatsStartView(v, in)
	}), vsrtest.Options{FirstSeed: 1, Seeds: 40, KeepGoing: true})
	var faults []string
	for _, f := range result.Failures {
		faults = append(faults, string(f.Class))
	}
	require.ElementsMatch(t, []string{"crash", "crash", "safety violation"}, faults, "%v", result)
	require.Equal(t, 40+5, result.Coverage.Runs, "the seeds, and the scenarios on transfers")
}
