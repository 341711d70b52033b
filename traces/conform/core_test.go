package conform_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

// refusals returns a trace of version 3 in which a backup boots and refuses three messages.
func refusals() *traces.Trace {
	trace := &traces.Trace{Header: traces.Header{Version: traces.VersionChoices, Replicas: 3}}
	for i, action := range []string{"Create", "Refuse", "Refuse", "Refuse"} {
		trace.Events = append(trace.Events, traces.Event{
			Step: i + 1, Group: "0", Replica: 1, Action: action, Stutter: true,
			After:   traces.ReplicaState{Status: traces.StatusNormal, Incarnation: "1"},
			Choices: &traces.Choices{},
		})
	}
	return trace
}

func TestARejectionByCoreIsTheVerdictWhateverFollows(t *testing.T) {
	t.Parallel()
	trace := refusals()
	require.True(t, reportOf(t, trace).Passed())

	trace.Events[2].Choices.Wiped = true // Only Core reads the choices.
	c, err := conform.New(trace.Header, "")
	require.NoError(t, err)
	for i, e := range trace.Events {
		assert.Equal(t, i >= 2, c.Judge(e) != "", "event %d", i)
	}
	report := c.Report()
	require.NotNil(t, report.Mismatch)
	assert.Equal(t, trace.Events[2].Line(), report.Mismatch.Line)
	assert.Contains(t, report.Mismatch.String(), "wiped want false, got true")
}

func TestATraceWithoutCheckpointsMustBeABehaviourOfVSRToo(t *testing.T) {
	t.Parallel()
	trace := refusals()
	trace.Events[2].After.Stop = traces.StopMissingBody // Core has no reason for a stop.
	mismatch := reportOf(t, trace).Mismatch
	require.NotNil(t, mismatch)
	assert.Equal(t, trace.Events[2].Line(), mismatch.Line)

	trace.Header.Checkpoints = true
	assert.True(t, reportOf(t, trace).Passed())
}

func TestATraceOfMoreReplicasThanCoreHasIsRefused(t *testing.T) {
	t.Parallel()
	_, err := conform.New(traces.Header{Version: traces.VersionChoices, Replicas: 7}, "")
	require.NoError(t, err)
	_, err = conform.New(traces.Header{Version: traces.VersionChoices, Replicas: 8}, "")
	assert.ErrorContains(t, err, "at most 7 replicas")
}
