package verify

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/tamper"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/traces"
)

func TestEachWrongCheckpointIsMadeAndRejectedAtItsLine(t *testing.T) {
	t.Parallel()
	c := passed(t, controlCheckpoints(tamper.CheckpointChanges, 1))
	assert.InDelta(t, len(tamper.CheckpointChanges), c.Figures[runner.FigureRejected], 0)
	assert.Positive(t, c.Figures[runner.FigureTraces])
}

// The control can fail: by a change that is none, and by an event that no run has.
func TestAControlOfCheckpointsThatShowsNothingFails(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	nothing := func(*traces.Event) {}
	for name, tc := range map[string]struct {
		change tamper.Change
		want   string
	}{
		"what stays right is accepted": {
			tamper.Change{What: "nothing", Action: traces.EventTakeCheckpoint, Change: nothing},
			"accepted, expected a rejection",
		},
		"what never happens is no evidence": {
			tamper.Change{What: "nothing", Action: "NoSuchEvent", Change: nothing},
			"no NoSuchEvent in a recorded run",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := controlCheckpoints([]tamper.Change{tc.change}, 1).Run(t.Context())[0]
			require.Equal(t, runner.Failed, c.Status)
			require.Contains(t, c.Reason, tc.want)
		})
	}
}
