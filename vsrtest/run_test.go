package vsrtest_test

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/vsrtest"
)

type nodeFunc func(vsrtest.Input) (vsrtest.Output, error)

func (f nodeFunc) Handle(in vsrtest.Input) (vsrtest.Output, error) { return f(in) }

// eager commits each request at once, without asking another replica.
func eager() vsrtest.Node {
	var log []string
	return nodeFunc(func(in vsrtest.Input) (vsrtest.Output, error) {
		switch in.Type {
		case vsrtest.Init:
			log = nil
		case vsrtest.Request:
			log = append(log, vsrtest.Entry(in.Client, in.Number))
		}
		return vsrtest.Output{
			Send:  []vsrtest.Message{{Kind: "<script>"}},
			State: vsrtest.State{Status: vsrtest.Normal, Log: log, Commit: len(log)},
		}, nil
	})
}

func ExampleRun() {
	result, err := vsrtest.Run(context.Background(), eager, vsrtest.Options{})
	if err != nil {
		panic(err)
	}
	fmt.Println(result.Violation.Rule, "after", len(result.Violation.Schedule.Steps), "step")
	// Output: commit-on-quorum after 1 step
}

func TestAFailureIsSavedReplayedAndDrawn(t *testing.T) {
	t.Parallel()
	result, err := vsrtest.Run(t.Context(), eager, vsrtest.Options{})
	require.NoError(t, err)
	var file, page bytes.Buffer
	require.NoError(t, result.Violation.Schedule.Write(&file))
	saved := file.String()
	schedule, err := vsrtest.ReadSchedule(&file)
	require.NoError(t, err)
	again, err := vsrtest.Replay(t.Context(), eager, schedule, vsrtest.Options{})
	require.NoError(t, err)
	require.Equal(t, result.Violation.Finding, again.Violation.Finding)

	require.NoError(t, again.Violation.WriteHTML(&page))
	require.Contains(t, page.String(), `and sends \u003cscript\u003e`)

	_, err = vsrtest.ReadSchedule(strings.NewReader(
		strings.Replace(saved, `"replica":0`, `"replica":9`, 1)))
	require.ErrorContains(t, err, "step 1 is for replica 9")
}

func TestANodeThatDoesNothingDoesNotPass(t *testing.T) {
	t.Parallel()
	result, err := vsrtest.Run(t.Context(), func() vsrtest.Node {
		return nodeFunc(func(vsrtest.Input) (vsrtest.Output, error) {
			return vsrtest.Output{State: vsrtest.State{Status: vsrtest.Normal}}, nil
		})
	}, vsrtest.Options{SafetyOnly: true})
	require.NoError(t, err)
	require.Equal(t, vsrtest.Liveness, result.Violation.Class)
}

func TestAPanicAtInitIsANodeError(t *testing.T) {
	t.Parallel()
	_, err := vsrtest.Run(t.Context(), func() vsrtest.Node {
		return nodeFunc(func(vsrtest.Input) (vsrtest.Output, error) { panic("boom") })
	}, vsrtest.Options{})
	require.ErrorContains(t, err, "panic: boom")
}

func TestACrashIsAFindingWithItsSteps(t *testing.T) {
	t.Parallel()
	nodes := tampered(func(v *variant, in vsrtest.Input) bool {
		if in.Type == vsrtest.Tick && v.commit > 0 {
			panic("boom")
		}
		return true
	})
	result, err := vsrtest.Run(t.Context(), nodes, vsrtest.Options{FirstSeed: 1})
	require.NoError(t, err)
	f := result.Violation
	require.Equal(t, vsrtest.Crash, f.Class)
	require.LessOrEqual(t, len(f.Schedule.Steps), 10)
	require.Regexp(t, `(?s)crashed on tick: panic: boom\n  \S*run_test.go:.* tick +crashed\n`,
		f.String())

	again, err := vsrtest.Replay(t.Context(), nodes, f.Schedule, vsrtest.Options{})
	require.NoError(t, err)
	require.Equal(t, f.Finding, again.Violation.Finding)
}

// The nodes watch for inputs that the node protocol rules out.
func TestRunsKeepToTheProtocolAndRepeat(t *testing.T) {
	t.Parallel()
	run := func() vsrtest.Result {
		var nodes []*variant
		result, err := vsrtest.Run(t.Context(), func() vsrtest.Node {
			v := &variant{}
			nodes = append(nodes, v)
			return nodeFunc(func(in vsrtest.Input) (vsrtest.Output, error) {
				out, err := v.Handle(in)
				lost := 0
				for _, other := range nodes {
					if other.lost {
						lost++
					}
				}
				require.LessOrEqual(t, lost, 2)
				return out, err
			})
		}, vsrtest.Options{Replicas: 5, Recovery: vsrtest.Diskless, Seeds: 20})
		require.NoError(t, err)
		return result
	}
	first := run()
	require.Positive(t, first.Coverage.Recoveries)
	require.Equal(t, first, run())
}
