package nodes_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
)

func parse(t *testing.T, text string) nodes.Options {
	t.Helper()
	options, err := nodes.ParseScenario("story.txt", text)
	require.NoError(t, err)
	return options
}

func TestAScenarioHasItsFaultsAndNoOthers(t *testing.T) {
	t.Parallel()
	result := run(t, parse(t, "# Two deaths.\r\nnodes seed=5 ticks=300 replicas=3\r\n\r\n"+
		"20 lose commit p0>p1\n100  kill p0 # the primary\n200 kill p2\n250 kill p5\n"))
	require.True(t, result.Passed, result.String())
	assert.Equal(t, 2, result.Crashes)
	assert.Equal(t, []nodes.Fault{
		{Tick: 20, Kind: "lose", Where: "commit p0>p1"},
		{Tick: 100, Kind: "kill", Where: "p0"},
		{Tick: 200, Kind: "kill", Where: "p2"},
	}, result.Faults, "there is no process 5")
}

// A replica that forgets its view needs a view change and a death. Little else is left of all the
// faults of a seed, and the text is the run, to the byte.
func TestWhatIsShrunkIsAScenarioThatFailsAlike(t *testing.T) {
	t.Parallel()
	options := nodes.Options{Ticks: 400, Replicas: 3, Clients: 2, Core: vsr.DefectVolatileView}
	for run(t, options).Passed {
		options.Seed++
		require.Less(t, options.Seed, uint64(60))
	}
	smallest, err := nodes.Shrink(t.Context(), options, nil)
	require.NoError(t, err)
	assert.NotEmpty(t, smallest.Faults)
	assert.Less(t, len(smallest.Faults), 20, smallest.Scenario())
	story := parse(t, smallest.Scenario())
	again := run(t, story)
	assert.Equal(t, smallest.Failure, again.Failure)
	assert.Equal(t, smallest.Digest, again.Digest)
	story.Core = 0
	assert.True(t, run(t, story).Passed, "without the defect")
}

func TestAScenarioSaysWhatIsWrongAndWhere(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"":                             `s: expected a first line that begins with "nodes"`,
		"\nnodes seed=x":               `s:2: "seed=x": expected a number`,
		"nodes size=3":                 `s:1: "size=3": expected seed=, `,
		"nodes replicas=9":             "s:1: replicas 9: expected 1 to 6",
		"nodes defect=typo":            `s:1: mutant "typo": expected one of`,
		"nodes\nkill p0":               `s:2: "kill p0": expected a tick and a kind`,
		"nodes\n3 flood":               `s:2: "flood": expected one of lose, `,
		"nodes\n3 kill 0":              `s:2: "0": expected a process such as p1`,
		"nodes faults=none\n3 kill p0": "s:2: a fault, expected none",
	} {
		_, err := nodes.ParseScenario("s", text)
		require.ErrorContains(t, err, want)
	}
}
