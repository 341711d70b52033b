package corecheck_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/traces"
)

// validate runs a simulation against a checker with a small margin. It returns how many prepares
// the run has made, and the most that the checker has remembered.
func validate(t *testing.T, options nodes.Options) (made, most int) {
	t.Helper()
	options.Judge = func(header traces.Header) (nodes.Judge, error) {
		checker := corecheck.New(header.Replicas)
		checker.Margin = 64
		return func(e traces.Event) string {
			if e.Action == traces.ActionClientRequest {
				made++
			}
			most = max(most, checker.Remembered())
			return checker.Add(&e)
		}, nil
	}
	result, err := nodes.Run(options)
	require.NoError(t, err)
	require.Nil(t, result.Failure)
	return made, most
}

func TestALongRunIsAcceptedWhileTheCheckerForgetsMostOfIt(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it simulates a long run")
	}
	made, most := validate(t, nodes.Options{
		Seed: 1, Ticks: 12000, Replicas: 3, Groups: 1, Clients: 4, Writes: true, Workload: "register",
		Season: nodes.SeasonRush, Only: []string{"kill", "leave_view"},
	})
	t.Logf("the checker has remembered at most %d prepares and views, of %d prepares", most, made)
	assert.Less(t, most, made/4)
}
