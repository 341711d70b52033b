package vsr

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// A prepare that finds the WAL full holds up a change of view. Only a checkpoint frees the space,
// so the replica must still execute its committed ops, as far as the new log has them (R17).
func TestADrainingReplicaExecutesInTheEnd(t *testing.T) {
	t.Parallel()
	chain := chainOf(3)
	first, second := chain[0].Header.ID(), chain[1].Header.ID()
	for name, tc := range map[string]struct {
		change   Input
		executes []wire.PrepareID
	}{
		"view change": {LeaveView{}, []wire.PrepareID{second}},
		"new log": {
			Receive{Message: &wire.StartView{Replica: 2, View: 2, Headers: logOf(chain[:2])}},
			[]wire.PrepareID{second},
		},
		"new log without the op": {
			Receive{Message: &wire.StartView{Replica: 2, View: 2, Headers: logOf(chain[:1])}}, nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := running(t, 1)
			for _, p := range chain[:2] {
				r.Step(Receive{Message: p})
				r.Step(PrepareStored{ID: p.Header.ID()})
			}
			require.Len(t, r.Step(Receive{Message: chain[2]}).StorePrepares, 1, "it finds no space")
			r.Step(Receive{Message: &wire.Commit{Commit: 2}})
			r.Step(tc.change)
			require.True(t, r.InTransition())
			require.Empty(t, r.Step(Executed{ID: first}).Executes)

			var executes []wire.PrepareID
			for range 1000 {
				executes = append(executes, r.Step(Tick{}).Executes...)
			}
			require.Equal(t, tc.executes, executes)
		})
	}
}
