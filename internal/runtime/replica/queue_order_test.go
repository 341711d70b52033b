package replica_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// R12, R15: the primary writes a state record while it stores an op that never reaches its disk.
// Then all die in the middle of a write, so that no vote is trusted.
func TestLogsInDoubtGoOnWithoutAnOpThatNobodyStored(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		replicas int
		torn     bool
	}{
		"it finds no room, alone": {1, false}, "it finds no room, among three": {3, false},
		"it is torn, among three": {3, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, vsr.PolicyPersisted, 1)
			c.processes = c.processes[:tc.replicas]
			c.config = func(config *replica.Config) { config.ReplicaCount = tc.replicas }
			c.options = func(o *replica.Options) { o.Log.RecordsMax = 12 }
			session, p, n := c.start(), c.primary(0), 1
			for ; !tc.torn && !p.storage.Full(); n++ {
				p.hosts[0].Request(write(0, session, n, 1, uint64(n)))
				c.settle()
			}
			stored := p.hosts[0].Standing().Head
			p.hosts[0].Request(pad(write(0, session, n, 1, 0), rotLong))
			p.hosts[0].RepeatState()
			p.work()
			if tc.torn {
				p.rotBody()
			}
			for _, p := range c.processes {
				p.dieInWrite()
			}
			c.sent = nil
			c.boot()
			require.True(t, p.hosts[0].Standing().Untrusted)
			require.Equal(t, stored, c.primary(0).hosts[0].Standing().Head)
		})
	}
}

// R2: what a state record has left out is in the log of the next boot.
func TestAPrepareThatAStateRecordPassesStaysInTheLog(t *testing.T) {
	t.Parallel()
	c := soloCluster(t, 1)
	session, p := c.start(), c.processes[0]
	p.hosts[0].Request(write(0, session, 1, 1, 7))
	p.hosts[0].RepeatState()
	p.work()
	p.kill(true)
	p.boot()
	c.primary(0)
	require.Equal(t, uint64(7), p.value(1))
}

// dieInWrite kills the process, and leaves garbage behind the last batch of its log.
func (p *process) dieInWrite() {
	p.kill(false)
	writes := p.logWrites(0)
	last := writes[len(writes)-1]
	require.NoError(p.c.t, p.disk.FlipBits(last.Path, last.Offset+last.Bytes-memdisk.SectorBytes, 1))
}
