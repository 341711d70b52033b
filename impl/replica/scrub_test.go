package replica_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/replica"
)

func TestTheScrubDoesNotFillTheQueueOfASlowDisk(t *testing.T) {
	t.Parallel()
	c := newPartitions(t, 10, func(o *replica.Options) { o.ScrubTicks = 100 })
	storage := c.processes[0].storage
	for range 10_000 {
		storage.Tick()
	}
	jobs := 0
	for ; storage.Ready(replica.LaneData); jobs++ {
		_, err := storage.Work(replica.LaneData)
		require.NoError(t, err)
	}
	require.Equal(t, 1, jobs)
}
