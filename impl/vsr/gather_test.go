package vsr

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func gathering(t *testing.T, limits Limits) *reader {
	t.Helper()
	r := limited(t, limits)
	r.config.Gather, r.config.EarlyPrepare = true, true
	return r
}

type ops = [][]wire.RequestNumber

// opsOf returns the request numbers of each op that an output stores.
func opsOf(t *testing.T, out Output) (all ops) {
	t.Helper()
	for _, p := range out.StorePrepares {
		all = append(all, numbersOf(t, p.Prepare))
	}
	return all
}

func TestGatheredRequestsWaitForTheHostAndForThePreviousOp(t *testing.T) {
	t.Parallel()
	r := gathering(t, Limits{BatchRequests: 8})
	assert.Empty(t, r.request(numbered(1)).StorePrepares)
	assert.Empty(t, r.request(numbered(2)).StorePrepares)
	require.True(t, r.Gathered())
	require.False(t, r.Idle())
	out := r.step(PrepareGathered{})
	require.Equal(t, ops{{1, 2}}, opsOf(t, out))
	assert.Len(t, out.Messages, 2)
	first := out.StorePrepares[0].Prepare.Header.ID()

	r.request(numbered(3))
	r.request(numbered(4))
	require.False(t, r.Gathered())
	assert.Empty(t, r.step(PrepareGathered{}).StorePrepares)
	r.step(PrepareStored{ID: first})
	require.False(t, r.Gathered(), "the first op has not committed")
	assert.Equal(t, ops{{3, 4}}, opsOf(t, r.step(Tick{})), "the backups are slow")
}

func TestGatheringRefusesNothingAndKeepsTheOrder(t *testing.T) {
	t.Parallel()
	large := numbered(3)
	large.Body = make([]byte, gatherBytes)
	for name, tc := range map[string]struct {
		limits Limits
		third  *wire.Request
		want   ops
	}{
		"a full batch":  {Limits{BatchRequests: 3}, numbered(3), ops{{1, 2, 3}}},
		"a full queue":  {Limits{BatchRequests: 8, Queue: 2}, numbered(3), ops{{1, 2}}},
		"a large body":  {Limits{BatchRequests: 8}, large, ops{{1, 2, 3}}},
		"no batches":    {Limits{}, numbered(3), ops{{1}, {2}, {3}}},
		"no queue":      {Limits{BatchRequests: 8, Queue: -1}, numbered(3), ops{{1}, {2}, {3}}},
		"too few bytes": {Limits{BatchRequests: 8, QueueBytes: 9}, large, ops{{1, 2}, {3}}},
	} {
		r := gathering(t, tc.limits)
		var all ops
		for _, m := range []*wire.Request{numbered(1), numbered(2), tc.third} {
			out := r.request(m)
			assert.Empty(t, out.Replies, name)
			all = append(all, opsOf(t, out)...)
		}
		assert.Equal(t, tc.want, all, name)
	}
}

// Without the host's preflight, resends that each take an op would fill the queue for good.
func TestARequestThatTakesAWholeOpIsQueuedOnce(t *testing.T) {
	t.Parallel()
	r := gathering(t, Limits{BatchRequests: 8, Pipeline: 1})
	r.request(numbered(1))
	r.step(PrepareGathered{})
	for range 3 {
		logout := numbered(2)
		logout.Operation = wire.OperationLogout
		r.request(logout)
	}
	assert.Len(t, r.queue.requests, 1)
}
