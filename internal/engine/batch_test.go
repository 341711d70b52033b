package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// timedStore is a machine on disk whose calls advance a clock.
type timedStore struct {
	plain
	now, perCall, perCommand time.Duration
	index                    uint64
	// batches has the size of each call. late counts those that outlasted their patience.
	batches []int
	late    int
	applier *Applier
}

func (s *timedStore) ApplyBatch(commands []Command) ([][]byte, error) {
	took := s.perCall + time.Duration(len(commands))*s.perCommand
	s.now, s.index = s.now+took, commands[len(commands)-1].Index
	s.batches = append(s.batches, len(commands))
	if took >= s.applier.watch.running.Load().patience {
		s.late++
	}
	return make([][]byte, len(commands)), nil
}

func (s *timedStore) AppliedIndex() (uint64, error) { return s.index, nil }
func (*timedStore) Sync() error                     { return nil }

// applyOps applies ops of the largest size, and returns the sizes of the batches.
func (s *timedStore) applyOps(t *testing.T, ops int) []int {
	t.Helper()
	if s.applier == nil {
		s.applier = NewApplier(func() (*Machine, error) { return Adapt[Command, Traits](s), nil }, nil)
		s.applier.pace.now = func() uint64 { return uint64(s.now.Microseconds()) }
		require.NoError(t, s.applier.open())
	}
	s.batches = nil
	for range ops {
		requests, answered := make([]request, runCommandsMax), 0
		for i := range requests {
			requests[i].Index = s.index + uint64(i) + 1
		}
		require.NoError(t, s.applier.apply(requests, func(*request, []byte, bool) { answered++ }))
		require.Equal(t, runCommandsMax, answered)
	}
	return s.batches
}

func TestBatchesAreSizedByTime(t *testing.T) {
	t.Parallel()
	s := &timedStore{perCommand: 20 * time.Millisecond}
	assert.Equal(t, 25, slices.Max(s.applyOps(t, 2)))

	s.perCall, s.perCommand = 100*time.Millisecond, time.Microsecond
	assert.Equal(t, runCommandsMax, slices.Max(s.applyOps(t, 3)), "a slow sync keeps batches large")

	s.perCommand = 100 * time.Millisecond
	assert.Less(t, slices.Max(s.applyOps(t, 2)[1:]), 5, "one batch shows that commands are slower")
	assert.Zero(t, s.late)
}

func TestOneCheapCommandDoesNotAdmitManyExpensiveOnes(t *testing.T) {
	t.Parallel()
	s := &timedStore{perCommand: 40 * time.Millisecond}
	s.applyOps(t, 1)
	p := &s.applier.pace
	assert.Equal(t, 13, p.inFlight())
	require.NoError(t, p.measure(1, func() error { return nil }))
	assert.Equal(t, 13, p.inFlight())
}

func TestASlowTransactionGetsMoreThanOneCommand(t *testing.T) {
	t.Parallel()
	s := &timedStore{perCall: 300 * time.Millisecond}
	assert.Greater(t, slices.Max(s.applyOps(t, 3)), 100)
}

// serve lets 128 callers submit for some time, and returns the commands of a second in its last
// half. A batch takes the commands that have waited for it, and their callers return during the
// next.
func (s *timedStore) serve(t *testing.T, lasting time.Duration) float64 {
	t.Helper()
	const callers = 128
	p, began, counted := &s.applier.pace, s.now, 0
	for waiting := 1; s.now-began < lasting; {
		batch := min(waiting, p.limit())
		waiting = max(min(callers, p.inFlight()), waiting) - batch
		require.NoError(t, p.measure(batch, func() error {
			s.now += s.perCall + time.Duration(batch)*s.perCommand
			return nil
		}))
		if waiting = max(waiting, 1); s.now-began > lasting/2 {
			counted += batch
		}
	}
	return float64(counted) / (lasting / 2).Seconds()
}

func TestTheBoundOnCommandsInFlightKeepsHalfOfTheRateAtAnyCost(t *testing.T) {
	t.Parallel()
	for perCall := time.Millisecond; perCall < 2*time.Second; perCall = perCall * 5 / 4 {
		for _, perCommand := range []time.Duration{0, time.Millisecond, 10 * time.Millisecond, perCall} {
			for _, wasQuick := range []bool{false, true} {
				s := &timedStore{perCall: time.Millisecond}
				s.applyOps(t, 0)
				if wasQuick {
					s.serve(t, time.Second)
				}
				s.perCall, s.perCommand = perCall, perCommand
				allowed := 64 / (perCall + 64*perCommand).Seconds()
				assert.Greater(t, s.serve(t, 400*perCall+time.Minute), allowed/2, "%v and %v each, %v",
					perCall, perCommand, wasQuick)
			}
		}
	}
}
