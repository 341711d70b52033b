package replica_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// R14: one process lags, another has executed an op that it cannot read, and the third dies.
func TestACheckpointTakesThePlaceOfAnExecutedOpThatIsUnreadable(t *testing.T) {
	t.Parallel()
	for name, of := range map[string]struct{ lags, corrupt, dies int }{
		"at the primary":      {2, 0, 1},
		"at the next primary": {2, 1, 0},
		"at its backup":       {1, 2, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const writes = 200
			c, session := started(t)
			c.processes[of.lags].kill(false)
			require.Zero(t, c.request(longWrite(session, 1)).Status)
			c.processes[of.corrupt].rotNewest(rots["body"])
			c.writes(session, 2, writes)
			c.ticks(replica.RestTicks)

			c.processes[of.dies].kill(false)
			c.processes[of.lags].boot()
			c.ticks(250) // Less than a primary keeps its log for a backup.
			c.has(writes)
			c.writes(session, writes+1, writes+1)
			assert.EqualValues(t, 1, c.processes[of.corrupt].hosts[0].Counters().Checkpoints)
			assert.False(t, c.processes[of.corrupt].hosts[0].Doubts())
		})
	}
}
