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
					catchUpWithSmallWAL(t, groups, files, bodyBytes)
				})
			}
		}
	}
}

func catchUpWithSmallWAL(t *testing.T, groups, files, bodyBytes int) {
	t.Helper()
	const ops = 150
	c := newCluster(t, vsr.PolicyPersisted, groups)
	backup := c.processes[2]
	c.options = func(o *replica.Options) {
		o.Log.FileBytes = 16 << 20
		if o.Incarnation.Hi == uint64(backup.id)+1 {
			o.Log.FileBytes, o.Log.FilesMax = 16<<10, files
		}
	}
	c.boot()
	c.ticks(20)
	backup.kill(false)
	for group := range wire.GroupID(groups) {
		session := c.register(group)
		for number := 1; number < ops; number++ {
			request := write(group, session, number, 1, 1)
			request.Body = append(request.Body, make([]byte, bodyBytes)...)
			c.request(request)
		}
	}
	backup.boot()
	behind := func(h *replica.Host) bool { return h.Standing().CommitMin < ops }
	hosts := slices.Collect(maps.Values(backup.hosts))
	for tick := 0; tick < 30_000 && slices.ContainsFunc(hosts, behind); tick++ {
		c.ticks(1)
	}
	for group := range wire.GroupID(groups) {
		require.Zero(t, backup.hosts[group].Counters().Installed)
		now := backup.hosts[group].Standing()
		require.Equal(t, wire.Op(ops), now.CommitMin, "group %d: %+v", group, now)
	}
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
			request := write(0, session, number, 1, 1)
			request.Body = append(request.Body, make([]byte, 40<<10)...)
			c.request(request)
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
	const groups, ops = 24, 30
	c := newCluster(t, vsr.PolicyPersisted, groups)
	backup := c.processes[2]
	c.options = func(o *replica.Options) {
		o.Log.FileBytes = 16 << 20
		if o.Incarnation.Hi == uint64(backup.id)+1 {
			o.Log.FileBytes, o.Log.FilesMax = 32<<10, 6
		}
	}
	c.boot()
	c.ticks(20)
	backup.kill(false)
	for group := range wire.GroupID(groups) {
		session := c.register(group)
		for number := 1; number < ops; number++ {
			c.request(write(group, session, number, 1, 1))
		}
	}
	backup.boot()
	behind := func(h *replica.Host) bool { return h.Standing().CommitMin < ops }
	hosts := slices.Collect(maps.Values(backup.hosts))
	for tick := 0; tick < 3000 && slices.ContainsFunc(hosts, behind); tick++ {
		c.ticks(1)
	}
	require.False(t, slices.ContainsFunc(hosts, behind))
}
