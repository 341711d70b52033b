package vsr

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// The backup has op 1. A stalled primary repeats that op forever, which must not keep its view.
func TestOnlyTheBytesOfThePrimarysNextOpAreAHeartbeat(t *testing.T) {
	t.Parallel()
	prepare := func(op wire.Op) wire.Preview {
		return wire.Preview{Command: wire.CommandPrepare, Op: op}
	}
	for name, tc := range map[string]struct {
		in     Arriving
		counts bool
	}{
		"the next op":     {Arriving{0, prepare(2)}, true},
		"a full link":     {Arriving{0, wire.Preview{}}, true},
		"an old op":       {Arriving{0, prepare(1)}, false},
		"a later op":      {Arriving{0, prepare(3)}, false},
		"a backup's op":   {Arriving{2, prepare(2)}, false},
		"a backup's link": {Arriving{2, wire.Preview{}}, false},
		"a repair":        {Arriving{0, wire.Preview{Command: wire.CommandRepairPrepare}}, false},
		"a chunk":         {Arriving{0, wire.Preview{Command: wire.CommandCheckpointChunk}}, false},
	} {
		primary := newVoter(t, 0, 3, Recovered{Formatted: true})
		request := &wire.Request{Client: wire.ClientID{Lo: 1}, Number: 1, Operation: 200}
		v := newVoter(t, 1, 3, Recovered{Formatted: true})
		v.Step(Receive{Message: primary.Step(Receive{Message: request}).StorePrepares[0].Prepare})
		for range timeoutTicks {
			v.Step(tc.in)
			v.Step(Tick{})
		}
		assert.Equal(t, tc.counts, !v.wantsViewChange(), name)
	}
}
