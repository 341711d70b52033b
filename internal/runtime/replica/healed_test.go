package replica_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

// R15: each of these faults leaves its traces in the middle of the WAL, where no boot erases them.
// The node must distrust its log until the repair, and no longer.
func TestAFaultOfTheWALEndsWithItsRepair(t *testing.T) {
	t.Parallel()
	file := func(p *process, n int) string { return p.file(datadir.Log, ".wal", n) }
	flipBatch := func(p *process) {
		for at := p.batchEnd(4); at < p.batchEnd(5); at += 64 {
			require.NoError(p.c.t, p.disk.FlipBits(file(p, 0), at, 1))
		}
	}
	for name, tc := range map[string]struct {
		sends int
		fault func(*process)
	}{
		"a batch of the only file":    {8, flipBatch},
		"a batch of the oldest file":  {70, flipBatch},
		"the oldest file is deleted":  {70, func(p *process) { _ = p.disk.Remove(file(p, 0)) }},
		"the oldest file is zeroed":   {70, func(p *process) { p.zero(file(p, 0), 0) }},
		"a middle file is deleted":    {70, func(p *process) { _ = p.disk.Remove(file(p, 1)) }},
		"the end of a file is zeroed": {70, func(p *process) { p.zero(file(p, 1), 20_000) }},
	} {
		for _, checkpointOps := range []int{16, 1000} {
			t.Run(fmt.Sprint(name, "/", checkpointOps), func(t *testing.T) {
				t.Parallel()
				c := newPartitions(t, checkpointOps, func(o *replica.Options) {
					o.Log.FileBytes = 96 << 10
				})
				c.register(0) // The quiet group holds the oldest file.
				c.send(tc.sends)
				c.ticks(replica.RestTicks)
				p := c.processes[1]
				p.kill(false)
				tc.fault(p)
				p.boot()
				require.True(t, p.hosts[0].Doubts() && p.hosts[1].Doubts())
				c.ticks(300)
				c.agree()

				c.processes[0].kill(false)
				p.kill(false)
				p.boot()
				assert.False(t, p.hosts[0].Doubts() || p.hosts[1].Doubts())
				c.send(1)
			})
		}
	}
}
