package vsrtest_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/vsrtest"
)

// inView returns cores of a group of three that begin in a view, with that view's primary.
func inView(view int, f flaws) func() vsrtest.Node {
	return func() vsrtest.Node {
		node := cores(f)()
		return nodeFunc(func(in vsrtest.Input) (vsrtest.Output, error) {
			in.Replica, in.From = (in.Replica+3-view%3)%3, (in.From+3-view%3)%3
			out, err := node.Handle(in)
			out.State.View += view
			for i := range out.Send {
				out.Send[i].To = (out.Send[i].To + view) % 3
			}
			return out, err
		})
	}
}

func TestAGroupMayBeginInAnyView(t *testing.T) {
	t.Parallel()
	for _, view := range []int{1, 1001} {
		// A one-way cut passes only if the pre-vote has been recognised.
		vsrtest.Test(t, inView(view, flaws{}), vsrtest.Options{Seeds: 24, Steps: 24, OneWay: true})
	}
	o := vsrtest.Options{FirstSeed: 4, Seeds: 200}
	result := run(t, inView(1, flaws{defects: vsr.DefectNackFaulty}), o)
	require.NotNil(t, result.Violation, "%v", result)
	require.Equal(t, "lost_body_is_nacked", result.Violation.Script)
}

func TestAGroupMayBeginInAViewChange(t *testing.T) {
	t.Parallel()
	vsrtest.Test(t, reporting(func(v *variant, in vsrtest.Input, out *vsrtest.Output) {
		if in.Type == vsrtest.Init && in.Replica == 0 {
			*out, _ = v.Handle(vsrtest.Input{Type: vsrtest.Timeout})
		}
	}), vsrtest.Options{Seeds: 12, Steps: 48})
}

func TestAViewMustNotOutliveInit(t *testing.T) {
	t.Parallel()
	views := map[int]int{}
	nodes := reporting(func(v *variant, in vsrtest.Input, out *vsrtest.Output) {
		if in.Type == vsrtest.Init {
			out.State.View = views[v.me]
		}
		views[v.me] = out.State.View
	})
	_, err := vsrtest.Run(t.Context(), nodes, vsrtest.Options{Seeds: 2})
	require.ErrorContains(t, err, "an earlier init began in view 0")
}

// Replica 1 starts view 1, sends one message, and loses the view in a restart.
func TestAMessageToItselfIsNoPromise(t *testing.T) {
	t.Parallel()
	s := readSchedule(t, `{"format":"viewstamp.schedule","version":1,
		"replicas":3,"recovery":"durable","steps":[{"type":"timeout","replica":2},
		{"type":"deliver","replica":1,"from":2,"kind":"StartViewChange"},
		{"type":"deliver","replica":2,"from":1,"kind":"StartViewChange"},
		{"type":"deliver","replica":1,"from":2,"kind":"DoViewChange"},
		{"type":"restart","replica":1}]}`)
	for _, to := range []int{1, 2} {
		nodes := reporting(func(v *variant, in vsrtest.Input, out *vsrtest.Output) {
			v.variations = variations{}
			switch {
			case in.Type == vsrtest.Restart:
				*out, _ = v.Handle(vsrtest.Input{Type: vsrtest.Init, Replica: 1, Replicas: 3})
			case noteOf(in).Kind == "DoViewChange" && v.leads() && v.view == 1:
				out.Send = []vsrtest.Message{{To: to, Kind: "Written", Message: []byte("{}")}}
			}
		})
		result := replay(t, nodes, s, vsrtest.Options{})
		require.Equal(t, to == 1, result.Passed(), "%v", result)
	}
}

func TestAnOfferOfDamageTurnsRestartsOn(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		nodes            func() vsrtest.Node
		recovery         vsrtest.Recovery
		restarts, unused bool
	}{
		{cores(flaws{}), "", true, false},
		{cores(flaws{}), vsrtest.NoRestarts, false, true},
		{cores(flaws{}), vsrtest.Diskless, true, true},
		{plain(variations{}, false), "", false, false},
	} {
		o := vsrtest.Options{Recovery: tc.recovery, Seeds: 4}
		result := run(t, tc.nodes, o)
		require.Equal(t, tc.restarts, result.Coverage.Restarts > 0, "%v", result)
		require.Equal(t, tc.unused, strings.Contains(result.String(), "was not used"), "%v", result)
	}
}

func TestACommitMustNotRelyOnAnUnfinishedWrite(t *testing.T) {
	t.Parallel()
	nodes := reporting(func(v *variant, _ vsrtest.Input, out *vsrtest.Output) {
		for op := v.synced + 1; op <= len(v.log); op++ {
			out.State.Unstored = append(out.State.Unstored, op)
		}
	})
	result := run(t, nodes, vsrtest.Options{Seeds: 4})
	require.NotNil(t, result.Violation, "%v", result)
	require.Equal(t, "commit-on-quorum", result.Violation.Rule)
	require.Regexp(t, `(?s)has not finished its write of op 1.*unstored=\[1\]`, result.String())
}

func TestANodeNeedNotListAMissingHeaderAsHollow(t *testing.T) {
	t.Parallel()
	missing := 0
	vsrtest.Test(t, watched(func(_ int, _ vsrtest.Input, out *vsrtest.Output) {
		s := &out.State
		s.Log = slices.Clone(s.Log)
		for _, op := range s.Hollow {
			s.Log[op-s.LogStart] = ""
			missing++
		}
		s.Hollow = nil
	}), vsrtest.Options{Seeds: 40, Steps: 100})
	require.Positive(t, missing)
}

func TestAMissingHeaderIsWrittenAsNull(t *testing.T) {
	t.Parallel()
	state := vsrtest.State{Status: vsrtest.Normal, Log: []string{"", "b.1"}}
	require.Contains(t, state.String(), "log=[null b.1]")
	node := nodeFunc(func(vsrtest.Input) (vsrtest.Output, error) {
		return vsrtest.Output{State: state}, nil
	})
	var answer strings.Builder
	require.NoError(t, vsrtest.Serve(node, strings.NewReader(`{"type":"tick"}`), &answer))
	require.JSONEq(t, `{"state":{"status":"normal","view":0,"log":[null,"b.1"],"commit":0}}`,
		answer.String())
}

func TestKeepGoingTellsStallsOfOneRuleApart(t *testing.T) {
	t.Parallel()
	nodes := tampered(func(v *variant, in vsrtest.Input) bool {
		refuses := in.Type == vsrtest.Request && in.Client == "c"
		return !refuses && v.status != vsrtest.Recovering
	})
	o := vsrtest.Options{Recovery: vsrtest.Diskless, Seeds: 12, Steps: 48, KeepGoing: true}
	result := run(t, nodes, o)
	var symptoms []string
	for _, f := range result.Failures {
		_, symptom, _ := strings.Cut(f.Message, "symptom: ")
		symptoms = append(symptoms, f.Rule+": "+symptom)
	}
	require.ElementsMatch(t, []string{
		"progress: a replica stays in recovery", "progress: the primary does not log a request",
	}, symptoms)
}

// randomRuns returns the rules that the random runs among the first 100 seeds break.
func randomRuns(t *testing.T, nodes func() vsrtest.Node, recovery vsrtest.Recovery) []string {
	t.Helper()
	var rules []string
	for seed := uint64(1); seed < 100 && len(rules) < 3; seed += 4 {
		o := vsrtest.Options{Recovery: recovery, FirstSeed: seed, Seeds: 1, SafetyOnly: true}
		result := run(t, nodes, o)
		if f := result.Failure(); f != nil {
			require.Empty(t, f.ShrinkError)
			rules = append(rules, f.Rule)
		}
	}
	return rules
}

func TestAGroupMustRecoverWithoutClients(t *testing.T) {
	t.Parallel()
	// A restarted replica of a later view gives up for good unless a client comes soon.
	const ticksMax = 50
	asked, ticks := false, 0
	nodes := tampered(func(v *variant, in vsrtest.Input) bool {
		switch {
		case in.Type == vsrtest.Restart:
			asked, ticks = false, 0
		case in.Type == vsrtest.Tick && v.lost:
			ticks++
		case in.Type == vsrtest.Request && ticks < ticksMax:
			asked = true
		}
		return asked || v.view == 0 || noteOf(in).Kind != "RecoveryResponse"
	})
	require.Contains(t, randomRuns(t, nodes, vsrtest.Diskless), "progress")
}

func TestJoiningAViewOnlyWithTheNextRequestPasses(t *testing.T) {
	t.Parallel()
	nodes := tampered(func(v *variant, in vsrtest.Input) bool {
		v.durable = true
		if m := noteOf(in); m.Kind == "Prepare" && len(m.Log) == 0 { // A heartbeat.
			return m.View == v.view && v.status == vsrtest.Normal
		}
		return in.Type != vsrtest.Timeout || !v.leads()
	})
	for _, recovery := range []vsrtest.Recovery{vsrtest.NoRestarts, vsrtest.Durable} {
		vsrtest.Test(t, nodes, vsrtest.Options{Recovery: recovery, FirstSeed: 1, Seeds: 44})
	}
}

func TestCatchingUpOnlyWithTheNextRequestIsNoViolation(t *testing.T) {
	t.Parallel()
	waiting := false
	nodes := tampered(func(v *variant, in vsrtest.Input) bool {
		// The primary sends a heartbeat only after a request, and ignores its timeout.
		waiting = waiting || in.Type == vsrtest.Request
		if in.Type == vsrtest.Tick && v.leads() {
			sends := waiting
			waiting = false
			return sends
		}
		return in.Type != vsrtest.Timeout || !v.leads()
	})
	require.Empty(t, randomRuns(t, nodes, vsrtest.NoRestarts))
}
