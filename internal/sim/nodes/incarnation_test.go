package nodes

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/sim/testbed"
)

func newLife() *incarnation {
	return &incarnation{p: &process{s: &simulation{schedule: new(testbed.Schedule)}}}
}

// finish lets ticks pass until no task is left.
func (l *incarnation) finish(t *testing.T) {
	t.Helper()
	calendar := l.p.s.schedule
	for ; l.tasks.Len() > 0; l.wake() {
		calendar.Next()
		require.Less(t, calendar.Now, 100)
	}
}

func TestATaskWaitsForWhatComesFirst(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		signal, limit, deadline int // ticks
		at                      int
		signalled               bool
	}{
		"the signal":   {signal: 3, limit: 9, deadline: 9, at: 4, signalled: true},
		"the limit":    {signal: 9, limit: 5, deadline: 9, at: 5},
		"the deadline": {signal: 9, deadline: 7, at: 7},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l, signal, at, signalled := newLife(), make(chan struct{}), 0, false
			l.spawn(func(ctx context.Context) error {
				ctx, cancel := l.WithTimeout(ctx, time.Duration(tc.deadline)*tickTime)
				defer cancel()
				signalled = l.Wait(ctx, signal, time.Duration(tc.limit)*tickTime)
				at = l.p.s.schedule.Now
				return nil
			})
			l.spawn(func(ctx context.Context) error { // It has its turn after the first.
				l.Wait(ctx, nil, time.Duration(tc.signal)*tickTime)
				close(signal)
				return nil
			})
			l.finish(t)
			assert.Equal(t, tc.at, at)
			assert.Equal(t, tc.signalled, signalled)
		})
	}
}

// A process may die in what one of its tasks does.
func TestAllTasksEndWithTheLife(t *testing.T) {
	t.Parallel()
	l, ended := newLife(), 0
	for _, deadly := range []bool{false, false, true} {
		l.spawn(func(ctx context.Context) error {
			if deadly {
				l.end()
			}
			l.Wait(ctx, nil, 0)
			ended++
			return ctx.Err()
		})
	}
	assert.Equal(t, 3, ended)
	assert.ErrorIs(t, l.err, context.Canceled)
}

// The order of a map, in a broker or here, would show in these.
func TestARunWithConnectionsAndFurtherGroupsIsThatOfItsSeed(t *testing.T) {
	t.Parallel()
	seen := map[string]int{}
	wanted := []string{brokerRouted, brokerNotCommitted, brokerAbsent, "removed"}
	for seed := range uint64(24) {
		if testing.Short() && !slices.ContainsFunc(wanted, func(n string) bool { return seen[n] == 0 }) {
			break
		}
		options := Options{Seed: seed, Groups: 2, Clients: 6}
		first := mustPass(t, options)
		again, err := Run(options)
		require.NoError(t, err)
		require.Equal(t, first, again)
		for name, n := range first.Brokers {
			seen[name] += n
		}
		seen["removed"] += first.Hosts["group_removed"]
	}
	for _, name := range wanted {
		assert.Positive(t, seen[name], name)
	}
}
