package vsrtest_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/vsrtest"
)

// renaming returns nodes that give some kinds of their messages another name.
func renaming(nodes func() vsrtest.Node, kinds ...string) func() vsrtest.Node {
	return func() vsrtest.Node {
		node := nodes()
		return nodeFunc(func(in vsrtest.Input) (vsrtest.Output, error) {
			out, err := node.Handle(in)
			for i, m := range out.Send {
				if slices.Contains(kinds, m.Kind) {
					out.Send[i].Kind += "2"
				}
			}
			return out, err
		})
	}
}

func TestASavedFailureDoesNotPassOnceItsMessagesAreRenamed(t *testing.T) {
	t.Parallel()
	f := ignoring(t, with(dropsUncommittedOps)).Violation
	require.NotNil(t, f)
	again := func(nodes func() vsrtest.Node) vsrtest.Result {
		return replay(t, nodes, f.Schedule, vsrtest.Options{})
	}
	require.True(t, again(with()).Passed(), "the repaired replica")
	for _, step := range f.Schedule.Steps {
		if step.Type == vsrtest.Deliver {
			require.False(t, again(renaming(with(dropsUncommittedOps), step.Kind)).Passed(), step.Kind)
			require.Contains(t, again(renaming(with(), step.Kind)).Undecided, `"`+step.Kind+`"`)
		}
	}
}

func TestAReplayMaySkipAMessageThatOtherRunsHave(t *testing.T) {
	t.Parallel()
	request := vsrtest.Step{Type: vsrtest.Request, Client: "a", Number: 1}
	prepare := vsrtest.Step{Type: vsrtest.Deliver, Replica: 1, Kind: "Prepare", SentAt: 1}
	unsent := vsrtest.Step{Type: vsrtest.Deliver, From: 1, Kind: "StartView", SentAt: 2}
	for passes, steps := range map[bool][]vsrtest.Step{
		true: {request, prepare, unsent}, false: {request, unsent},
	} {
		result := replay(t, with(), vsrtest.Schedule{
			Format: "viewstamp.schedule", Version: 1, Replicas: 3, Recovery: vsrtest.NoRestarts,
			Steps: steps,
		}, vsrtest.Options{})
		require.Equal(t, passes, result.Passed(), "%v", result)
	}
}

func FuzzSchedule(f *testing.F) {
	const head = `{"format":"viewstamp.schedule","version":3,"replicas":3,"recovery":"durable",`
	f.Add([]byte(head + `"steps":[{"type":"request","replica":0,"client":"a","number":1},
		{"type":"deliver","replica":1,"from":0,"kind":"Prepare","sent_at":1,"index":0},
		{"type":"restart","replica":1,"damage":"body","op":1},{"type":"timeout","replica":2}]}`))
	f.Add([]byte(head + `"settle":true,"outage":{"kind":"down","replicas":[1],"requests":2}}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		s, err := vsrtest.ReadSchedule(bytes.NewReader(text))
		if err != nil {
			return
		}
		var first, second bytes.Buffer
		require.NoError(t, s.Write(&first))
		again, err := vsrtest.ReadSchedule(bytes.NewReader(first.Bytes()))
		require.NoError(t, err)
		require.NoError(t, again.Write(&second))
		require.Equal(t, first.String(), second.String())
		if isQuick := s.Replicas <= 3 && (s.Outage == nil || s.Outage.Requests < 10); isQuick {
			_, _ = vsrtest.Replay(t.Context(), with(), s, vsrtest.Options{}) // It must not panic.
		}
	})
}
