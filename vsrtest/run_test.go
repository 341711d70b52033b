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

func run(t *testing.T, nodes func() vsrtest.Node, o vsrtest.Options) vsrtest.Result {
	t.Helper()
	result, err := vsrtest.Run(t.Context(), nodes, o)
	require.NoError(t, err)
	return result
}

func replay(
	t *testing.T, nodes func() vsrtest.Node, s vsrtest.Schedule, o vsrtest.Options,
) vsrtest.Result {
	t.Helper()
	result, err := vsrtest.Replay(t.Context(), nodes, s, o)
	require.NoError(t, err)
	return result
}

func readSchedule(t *testing.T, text string) vsrtest.Schedule {
	t.Helper()
	s, err := vsrtest.ReadSchedule(strings.NewReader(text))
	require.NoError(t, err)
	return s
}

// saved returns the text of a failure's schedule.
func saved(t *testing.T, f *vsrtest.Failure) string {
	t.Helper()
	var text strings.Builder
	require.NoError(t, f.Schedule.Write(&text))
	return text.String()
}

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
	result := run(t, eager, vsrtest.Options{})
	text := saved(t, result.Violation)
	schedule := readSchedule(t, text)
	again := replay(t, eager, schedule, vsrtest.Options{})
	require.Equal(t, result.Violation.Finding, again.Violation.Finding)

	var page bytes.Buffer
	require.NoError(t, again.Violation.WriteHTML(&page))
	require.Contains(t, page.String(), `and sends \u003cscript\u003e`)

	_, err := vsrtest.ReadSchedule(strings.NewReader(
		strings.Replace(text, `"replica":0`, `"replica":9`, 1)))
	require.ErrorContains(t, err, "step 1 is for replica 9")
}

func TestANodeThatDoesNothingDoesNotPass(t *testing.T) {
	t.Parallel()
	result := run(t, func() vsrtest.Node {
		return nodeFunc(func(vsrtest.Input) (vsrtest.Output, error) {
			return vsrtest.Output{State: vsrtest.State{Status: vsrtest.Normal}}, nil
		})
	}, vsrtest.Options{SafetyOnly: true})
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
	result := run(t, nodes, vsrtest.Options{FirstSeed: 1})
	f := result.Violation
	require.Equal(t, vsrtest.Crash, f.Class)
	require.LessOrEqual(t, len(f.Schedule.Steps), 10)
	require.Regexp(t, `(?s)crashed on tick: panic: boom\n  \S*run_test.go:.* tick +crashed\n`,
		f.String())

	again := replay(t, nodes, f.Schedule, vsrtest.Options{})
	require.Equal(t, f.Finding, again.Violation.Finding)
}

// The nodes watch for inputs that the node protocol rules out.
func TestRunsKeepToTheProtocolAndRepeat(t *testing.T) {
	t.Parallel()
	once := func() vsrtest.Result {
		var nodes []*variant
		return run(t, func() vsrtest.Node {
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
	}
	first := once()
	require.Positive(t, first.Coverage.Recoveries)
	require.Equal(t, first, once())
}
