package vsrtest

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func pageOf(t *testing.T, f *Failure) page {
	t.Helper()
	var text strings.Builder
	require.NoError(t, f.WriteHTML(&text))
	_, data, _ := strings.Cut(text.String(), `id="data">`)
	data, _, _ = strings.Cut(data, "</script>")
	var p page
	require.NoError(t, json.Unmarshal([]byte(data), &p))
	return p
}

func TestThePageHasEachChangeOfALogAndNoStateAfterACrash(t *testing.T) {
	t.Parallel()
	tick := Step{Type: Tick}
	p := pageOf(t, &Failure{
		Finding: Finding{Class: Crash, Step: 3}, Schedule: Schedule{Replicas: 1},
		Events: []Event{
			{Step: tick, State: State{Status: Normal, Log: []string{"a.1", "b.1", "c.1"}}},
			{Step: tick, State: State{Status: Normal, LogStart: 2, Log: []string{"b.1", ""}}},
			{Step: tick},
		},
	})
	assert.Equal(t, map[int]string{1: "", 3: "null"}, p.Tested[1].Entries)
	assert.Equal(t, "r0 handles a tick, and crashes.", p.Tested[2].Sentence)
	assert.Equal(t, []any{"crashed", "0", "", ""}, p.Events[2][5:9])
	assert.Equal(t, 3, p.Failures[0].Step)
	assert.False(t, p.Failures[0].AtEnd)
}

func TestThePageOfAStallMarksOnlyItsDeviation(t *testing.T) {
	t.Parallel()
	tick := Event{Step: Step{Type: Tick}}
	p := pageOf(t, &Failure{
		Finding: Finding{Class: Liveness}, Cause: &Finding{Class: Deviation, Step: 7},
		Schedule: Schedule{Replicas: 1}, Events: []Event{tick},
		Afterwards: []Event{tick, tick}, later: []int{7, 30},
	})
	assert.True(t, p.Failures[0].AtEnd)
	assert.Equal(t, 2, p.Failures[1].Step)
	assert.False(t, p.Failures[1].AtEnd)
	assert.Equal(t, 30, p.Tested[2].Number)
}
