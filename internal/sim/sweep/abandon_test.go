package sweep

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/lazy"
)

// A caller may give up before its request has left, while it is on its way, or while its reply is.
// In virtual time a deadline can be put at each of those moments. The tests of abandoned calls do
// that under several faults, and then compare each outcome with the effects that the cluster has.

// outcome is what a call says about its effect.
type outcome string

const (
	succeeded  outcome = "succeeded"
	noEffect   outcome = "no effect"
	unknown    outcome = "unknown"
	resultLost outcome = "result lost"
)

const (
	// longHop is the time of a message and of a sync in most runs. A call with a request of its own
	// notices the end of its context only after [lazy.Grace], so it would outlast shorter hops.
	longHop = lazy.Grace
	// shortHop is so short that concurrent commands of the library share requests.
	shortHop = 250 * time.Microsecond
)

// withHop returns conditions in which each message, sync and transaction takes the same time.
func withHop(hop time.Duration) conditions {
	link := shape{2 * hop, 10_000 * megabit, 64 << 10}
	return conditions{mesh: link, clients: link, sync: hop, transaction: hop}
}

// moments returns the times after its start at which a call is disturbed. The first is before the
// call, and each further one is within the next hop.
func moments(hop time.Duration, hops int) (all []time.Duration) {
	for i := range hops + 1 {
		all = append(all, time.Duration(i)*hop-hop/2)
	}
	return all
}

// namedCall has an effect with a unique name. It must check the result of a success.
type namedCall func(ctx context.Context, name string) outcome

// ledger records the outcomes of calls.
type ledger struct {
	world *world

	mu       sync.Mutex
	names    int
	outcomes map[string]outcome
}

func (w *world) newLedger() *ledger { return &ledger{world: w, outcomes: map[string]outcome{}} }

// try makes one call with a time limit, which it must keep within the grace. Every third
// context is cancelled at that time, and the others have it as their deadline.
func (l *ledger) try(call namedCall, limit time.Duration) outcome {
	l.mu.Lock()
	l.names++
	name, cancels := fmt.Sprint("call-", l.names), l.names%3 == 0 && limit > 0
	l.mu.Unlock()
	deadline := limit
	if cancels {
		deadline = patience
	}
	ctx, cancel := context.WithTimeout(l.world.t.Context(), deadline)
	defer cancel()
	if cancels {
		defer time.AfterFunc(limit, cancel).Stop()
	}
	began := time.Now()
	result := call(ctx, name)
	assert.LessOrEqual(l.world.t, time.Since(began), max(limit, 0)+2*lazy.Grace, "%s is late", name)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.outcomes[name] = result
	return result
}

// complete makes a call that has enough time, and so must succeed.
func (l *ledger) complete(call namedCall) {
	assert.Equal(l.world.t, succeeded, l.try(call, 30*time.Second))
}

// abandonAt lets a single call give up at each of some times, and then every other call of a crowd.
// Each caller makes its next call at once, before a late reply can have arrived.
func (l *ledger) abandonAt(times []time.Duration, call namedCall, crowd int) {
	for _, at := range times {
		l.try(call, at)
		l.complete(call)
		var callers sync.WaitGroup
		for caller := range crowd {
			callers.Go(func() {
				if caller%2 == 1 {
					l.try(call, at)
				}
				l.complete(call)
			})
		}
		callers.Wait()
	}
}

// abandonDuring starts a fault while a first call is under way. Further calls follow each other
// while the fault lasts, with ever more time. The last has enough.
func (l *ledger) abandonDuring(call namedCall, at time.Duration, fault func()) {
	var disturbing sync.WaitGroup
	disturbing.Go(func() { time.Sleep(at); fault() })
	for limit := 3 * longHop; limit < time.Second; limit *= 3 {
		l.try(call, limit)
	}
	disturbing.Wait()
	l.complete(call)
}

// requireTrue compares the outcomes with the names of the effects. Each of some outcomes must have
// occurred.
func (l *ledger) requireTrue(effects []string, occurring ...outcome) {
	t, times, seen := l.world.t, map[string]int{}, map[outcome]bool{}
	for _, name := range effects {
		require.NotEmpty(t, l.outcomes[name], "no call has asked for the effect %q", name)
		times[name]++
	}
	allowed := map[outcome][]int{succeeded: {1}, resultLost: {1}, noEffect: {0}, unknown: {0, 1}}
	for name, o := range l.outcomes {
		require.True(t, slices.Contains(allowed[o], times[name]), "%s: %s, with %d effects", name, o,
			times[name])
		seen[o] = true
	}
	for _, o := range occurring {
		require.True(t, seen[o], "no call has had the outcome %q", o)
	}
}
