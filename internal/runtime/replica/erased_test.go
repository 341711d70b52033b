package replica_test

import (
	"errors"
	"path"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// zero overwrites a file from an offset on, durably.
func (p *process) zero(name string, from int64) {
	f := must(p.disk.Open(name))
	must(f.WriteAt(make([]byte, must(f.Size())-from), from))
	require.NoError(p.c.t, multierr.Combine(f.Sync(), f.Close()))
}

// logWrites returns the writes to the WAL behind so many operations of the disk.
func (p *process) logWrites(since int) []memdisk.Operation {
	return lists.Filter(p.disk.Operations()[since:], func(op memdisk.Operation) bool {
		return op.Kind == memdisk.OperationWrite && path.Ext(op.Path) == ".wal"
	})
}

// batchEnd returns where the n-th batch of the log's first file ends.
func (p *process) batchEnd(n int) int64 { return p.logWrites(0)[n].Offset }

// removeFiles empties some directories.
func (p *process) removeFiles(directories ...string) {
	for _, directory := range directories {
		for _, name := range must(p.disk.List(directory)) {
			require.NoError(p.c.t, p.disk.Remove(path.Join(directory, name)))
		}
	}
}

// R15: each of these faults leaves a log with a clean end.
func TestALogThatHasLostItsEndIsUntrusted(t *testing.T) {
	t.Parallel()
	witness := datadir.Incoming(0)
	newest := func(p *process) string { return p.file(datadir.Log, ".wal", -1) }
	remove := func(p *process) { require.NoError(p.c.t, p.disk.Remove(newest(p))) }
	for name, tc := range map[string]struct {
		sends, checkpointOps int
		fault                func(*process)
		trusted              bool
	}{
		"no fault":               {35, 1000, func(*process) {}, true},
		"only the witness lost":  {35, 1000, func(p *process) { p.removeFiles(witness) }, true},
		"the newest file gone":   {35, 1000, remove, false},
		"the newest file zeroed": {35, 1000, func(p *process) { p.zero(newest(p), 0) }, false},
		"the last batches zeroed": {5, 1000, func(p *process) {
			p.zero(newest(p), p.batchEnd(4))
			p.removeFiles(datadir.Segments(1))
		}, false},
		"only the superblock knows": {5, 1000, func(p *process) {
			p.zero(newest(p), 0)
			p.removeFiles(witness, datadir.Segments(1))
		}, false},
		"only a checkpoint knows": {20, 16, func(p *process) {
			p.zero(newest(p), p.batchEnd(12))
			p.removeFiles(witness, datadir.Segments(1))
		}, false},
		"only a segment knows": {35, 1000, func(p *process) {
			remove(p)
			p.removeFiles(witness)
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newPartitions(t, tc.checkpointOps, func(o *replica.Options) {
				o.Log.FileBytes = 96 << 10
			})
			c.send(tc.sends)
			c.ticks(replica.RestTicks)
			p := c.processes[1]
			p.kill(false)
			tc.fault(p)
			for boot := range 2 { // The first boot erases the evidence.
				p.boot()
				assert.Equal(t, tc.trusted, !p.hosts[1].Doubts(), "boot %d", boot)
				p.kill(false)
			}
			p.boot()
			c.ticks(200)
			c.agree()
			p.kill(false)
			p.boot()
			assert.False(t, p.hosts[1].Doubts(), "after the repair")
		})
	}
}

// R15: the witness is in the page cache alone when the boot reads it.
func TestALostWritesIsStillKnownAfterAPowerLossInTheBoot(t *testing.T) {
	t.Parallel()
	c := newPartitions(t, 1000, func(*replica.Options) {})
	c.send(5)
	p := c.processes[1]
	p.kill(false)
	p.zero(p.file(datadir.Log, ".wal", -1), p.batchEnd(4))
	p.fail(errors.New("the power fails"), func(op memdisk.Operation) bool {
		return op.Kind == memdisk.OperationWrite && path.Dir(op.Path) == datadir.Log
	})
	_, err := replica.Open(p.disk, p.storageOptions())
	require.Error(t, err)
	p.disk.Inject(nil)
	p.kill(true)
	p.boot()
	assert.NotEmpty(t, p.storage.Report().Contradiction)
}

// R14: the kernel forgets a failed write-back when it evicts the inode of a closed file.
func TestAFailedWriteBackOfASegmentIsNeverLost(t *testing.T) {
	t.Parallel()
	for name, files := range map[string]int{"files stay open": 0, "no descriptor is left": -1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newPartitions(t, 1000, func(o *replica.Options) { o.SegmentFiles = files })
			p := c.processes[0]
			p.disk.EvictOnClose(true)
			c.send(30)
			c.ticks(replica.RestTicks)
			p.hosts[1].Cover()
			c.settle()
			require.NotZero(t, p.hosts[1].Checkpoint().Op)
			p.kill(true)
			p.boot()
			_, err := c.poll(p)
			require.NoError(t, err, "the checkpoint refers to messages that the disk lacks")
			assert.False(t, p.hosts[1].Progress().Corrupt)
		})
	}
}
