package journaldrive_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/drive"
	"github.com/viewstamp/viewstamp/internal/drive/journaldrive"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

func TestTheCodeFollowsEveryEdgeOfSmallGraphs(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	for _, b := range journaldrive.Graphs() {
		t.Run(b.Name, func(t *testing.T) {
			t.Parallel()
			sum, err := journaldrive.FollowEdges(t.Context(), b, journaldrive.Production, 1)
			require.NoError(t, err)
			t.Logf("%+v", sum)
			assert.Positive(t, sum.Edges)
			assert.Positive(t, sum.Discards)
			assert.Positive(t, sum.Doubts)
			assert.Equal(t, b.Config.MaxDamage > 0, sum.Refusals > 0)
		})
	}
}

func TestTheCodeFollowsSomePathsOfLargeGraphs(t *testing.T) {
	t.Parallel()
	for _, b := range journaldrive.Deep() {
		sum, err := journaldrive.FollowEdges(t.Context(), b, journaldrive.Production, 499)
		require.NoError(t, err)
		t.Logf("%+v", sum)
		assert.Positive(t, sum.Trusting)
	}
}

func TestTheCodeFollowsRandomWalks(t *testing.T) {
	t.Parallel()
	longtest.Skip(t) // make verify runs such a sample too.
	const walks = 100
	for _, b := range journaldrive.Large() {
		t.Run(b.Name, func(t *testing.T) {
			t.Parallel()
			var sum journaldrive.Counts
			for seed := range uint64(walks) {
				counts, err := journaldrive.FollowWalk(b, journaldrive.Production, seed)
				require.NoError(t, err)
				drive.Add(&sum, counts)
			}
			t.Logf("%+v", sum)
			assert.Greater(t, sum.Recoveries, walks)
			assert.Greater(t, sum.Discards, walks/2)
			assert.Greater(t, sum.Doubts, walks/2)
		})
	}
}

// A step that the machine does not know is no step that it has followed.
func TestAMismatchSaysWhatDiffers(t *testing.T) {
	t.Parallel()
	b := journaldrive.Large()[0]
	machine, err := journaldrive.NewMachine(b.Config, journaldrive.Production)
	require.NoError(t, err)
	p := journaldrive.Walk(b.Config, 1)
	for i := range p {
		p[i].State.BodiesWritten = 0
	}
	require.ErrorContains(t, machine.Follow(p), "is stored: model false, code <nil>")
}
