package export_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/export"
	"github.com/viewstamp/viewstamp/traces"
)

func TestAFaultIsDrawnAtItsNodeAndNotAsAGroup(t *testing.T) {
	t.Parallel()
	trace := &traces.Trace{Header: traces.Header{Replicas: 2}, Events: []traces.Event{
		{Step: 1, Replica: 0, Action: traces.EventFault},
		{Step: 2, Group: "7", Replica: 1, Action: traces.ActionRestart},
		{Step: 3, Replica: 1, Action: traces.EventFault},
	}}
	var out strings.Builder
	require.NoError(t, export.WriteShiViz(&out, trace))
	assert.Contains(t, out.String(), `r0 {"r0":1}`)
	assert.Contains(t, out.String(), `r1 {"r1":2}`)
	assert.Empty(t, trace.Events[2].Group)
}
