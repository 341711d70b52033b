package testbed

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

func TestAShardRefusesEventsWhileItIsFullAndOnceItHasStopped(t *testing.T) {
	t.Parallel()
	full, handled := false, 0
	s := Shard{Full: func() bool { return full }, Dispatch: func(groups.Event) { handled++ }}
	assert.True(t, s.Offer(groups.Event{}))
	full = true
	assert.False(t, s.Offer(groups.Event{}))
	full = false
	s.Stop()
	assert.False(t, s.Offer(groups.Event{}))
	assert.Equal(t, 1, handled)
}

func TestACallWhoseContextEndsDuringAStallDoesNotRun(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	s := Shard{Stall: func(context.Context) { cancel() }}
	assert.ErrorIs(t, s.Do(ctx, func() { t.Error("the call has run") }), context.Canceled)
}
