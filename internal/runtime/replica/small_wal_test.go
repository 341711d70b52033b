package replica_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// The other replicas still hold every op, so they offer no state transfer. The backup must pass
// many times its whole WAL through repair (R17).
func TestABackupWithASmallerWALCatchesUp(t *testing.T) {
	t.Parallel()
	for _, groups := range []int{1, 3} {
		for _, files := range []int{4, 16} {
			for _, bodyBytes := range []int{100, 3000, 12_000} {
				name := fmt.Sprintf("%d groups, %d files, ops of %d bytes", groups, files, bodyBytes)
				t.Run(name, func(t *testing.T) {
					t.Parallel()
					l := lag{groups: groups, ops: 150, bodyBytes: bodyBytes, files: files, fileBytes: 16 << 10}
					for _, h := range l.catchUp(t, 30_000).hosts {
						require.Zero(t, h.Counters().Installed)
					}
				})
			}
		}
	}
}

// lag describes a backup that has missed so many ops in each group, and the files of its WAL.
type lag struct {
	groups, ops, bodyBytes, files int
	fileBytes                     int64
}

// catchUp boots the backup, and requires that it executes all ops within so many ticks.
func (l lag) catchUp(t *testing.T, ticks int) *process {
	t.Helper()
	c := newCluster(t, vsr.PolicyPersisted, l.groups)
	backup := c.processes[2]
	c.options = func(o *replica.Options) {
		o.Log.FileBytes = 16 << 20
		if o.Incarnation.Hi == uint64(backup.id)+1 {
			o.Log.FileBytes, o.Log.FilesMax = l.fileBytes, l.files
		}
	}
	c.boot()
	c.ticks(20)
	backup.kill(false)
	for group := range wire.GroupID(l.groups) {
		session := c.register(group)
		for number := 1; number < l.ops; number++ {
			c.request(pad(write(group, session, number, 1, 1), l.bodyBytes))
		}
	}
	backup.boot()
	behind := func(h *replica.Host) bool { return h.Standing().CommitMin < wire.Op(l.ops) }
	hosts := slices.Collect(maps.Values(backup.hosts))
	for tick := 0; tick < ticks && slices.ContainsFunc(hosts, behind); tick++ {
		c.ticks(1)
	}
	for group, h := range backup.hosts {
		require.EqualValues(t, l.ops, h.Standing().CommitMin, "group %d: %+v", group, h.Standing())
	}
	return backup
}

func TestALongWALIsReleasedInStepsBetweenAppends(t *testing.T) {
	t.Parallel()
	released := func(releaseMax int) (files, batches int) {
		c := newCluster(t, vsr.PolicyPersisted, 1)
		c.options = func(o *replica.Options) {
			o.Log.FileBytes, o.Log.FilesMax, o.Log.ReleaseMax = 64<<10, 1024, releaseMax
		}
		c.boot()
		c.ticks(20)
		session := c.register(0)
		for number := 1; number < 40; number++ {
			c.request(pad(write(0, session, number, 1, 1), 40<<10))
		}
		c.ticks(50)
		batches, _ = c.processes[0].storage.Counts()
		return c.processes[0].storage.Released(), batches
	}
	files, batches := released(0)
	filesInSteps, batchesInSteps := released(1)
	require.Positive(t, files)
	require.Equal(t, files, filesInSteps)
	require.Greater(t, batchesInSteps, batches, "each step is followed by a look at the queue")
}

// The backup learns the headers of all groups before it has their bodies. Those headers alone are
// larger than its WAL.
func TestTheHeadersOfManyLaggingGroupsDoNotFillAWAL(t *testing.T) {
	t.Parallel()
	lag{groups: 24, ops: 30, files: 6, fileBytes: 32 << 10}.catchUp(t, 3000)
}
