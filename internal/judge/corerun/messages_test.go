package corerun_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/judge/corerun"
)

// firstPath returns one behaviour of a run.
func firstPath(run *corerun.Run) corerun.Path {
	at := run.Start()
	path := corerun.Path{Replicas: run.Replicas, Start: at.State}
	for ; len(at.Next) > 0; at = at.Next[0].To {
		path.Steps = append(path.Steps, at.Next[0].Taken)
	}
	return path
}

func TestTheMessageThatLosesTheOpIsBlamed(t *testing.T) {
	t.Parallel()
	want := map[string]string{
		"core_longest_log":             "r0 to r2: DoViewChange view=2 log_view=0 log=[1@0 2@0]",
		"core_no_nonce":                "r1 to r2: StartView view=1 log=[]",
		"core_vote_without_seal":       "r2 to r1: DoViewChange view=1 log_view=0 log=[]",
		"core_start_hollow":            "r1 to r0: StartView view=1 log=[1@0]",
		"core_walk_by_op_not_checksum": "r1 to r0: StartView view=1 log=[1@1]",
		"core_install_truncates":       "r0 to r1: Checkpoint op=1@0",
		"core_nack_faulty": "r2 to r1: DoViewChange view=1 log_view=0 log=[1@0] nacked={1@0} " +
			"faulty={1@0}",
	}
	runs, err := check.CoreRuns()
	require.NoError(t, err)
	for i := range runs {
		text, isWanted := want[runs[i].Mutant]
		if !isWanted {
			continue
		}
		var blamed []string
		for _, m := range firstPath(&runs[i]).Messages() {
			if m.Blamed {
				blamed = append(blamed, fmt.Sprintf("r%d to r%d: %s", m.From, m.To, m.Text))
			}
		}
		assert.Contains(t, blamed, text, runs[i].Name)
		delete(want, runs[i].Mutant)
	}
	assert.Empty(t, want, "these mutants have no run")
}

func TestEachRunCanBeDrawn(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it searches all runs")
	}
	runs, err := check.CoreRuns()
	require.NoError(t, err)
	for i := range runs {
		path := firstPath(&runs[i])
		assert.Len(t, path.Trace().Events, len(path.Steps), runs[i].Name)
		assert.Equal(t, runs[i].Mutant != "", path.Objected() > 0, runs[i].Name)
		for _, m := range path.Messages() {
			assert.True(t, m.Received == 0 || m.Sent < m.Received, "%s: %v", runs[i].Name, m)
			assert.True(t, m.To >= 0 && m.To < path.Replicas, "%s: %v", runs[i].Name, m)
		}
	}
}
