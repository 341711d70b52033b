package wal_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// A power loss takes all of the newest file's batches: recovery removes it, and what is written
// then goes into another, whose bodies are found.
func TestBodiesAreFoundBehindAFileThatWasRemoved(t *testing.T) {
	t.Parallel()
	disk, l := fresh(t)
	op := wire.Op(0)
	for len(liveFiles(t, disk)) < 2 { // The first batch of the second file is not flushed.
		require.NoError(t, l.Sync())
		op++
		mustAppend(t, l, prepare(1, op, 900))
	}
	powerOff(disk)

	l, report := open(t, disk, 2)
	var kept []wal.Record
	for n := wire.Op(1); n < op; n++ {
		kept = append(kept, prepare(1, n, 900))
	}
	requireHolds(t, l, report, kept...)
	again := prepare(1, op, 700)
	store(t, l, again)
	requireBody(t, l, again)
}

// R15: files have their whole size before they have a name, so no crash leaves one that ends early.
func TestAFileThatWasCutShortIsNoCleanEnd(t *testing.T) {
	t.Parallel()
	for name, size := range map[string]int64{"between two batches": 2048, "to nothing": 0} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			disk, l := fresh(t)
			store(t, l, prepare(1, 1, 317))
			store(t, l, prepare(1, 2, 317))
			file, err := disk.Open(firstFile)
			require.NoError(t, err)
			require.NoError(t, file.Truncate(size))
			for boot := range uint64(2) {
				disk.Kill()
				_, report := open(t, disk, 2+boot)
				require.True(t, report.Untrusted(1, true), report)
				discarded := lists.Sum(report.Discarded, func(d wal.Discard) int { return int(d.Bytes) })
				require.Equal(t, boot == 0, int64(discarded) == config(1).FileBytes-size, report)
			}
		})
	}
}

// R14, R15: a batch lands without the one before it, in the middle of what the file's earlier use
// has left. It is no part of that.
func TestABatchWithinAStaleOneHasItsOwnReason(t *testing.T) {
	t.Parallel()
	disk, l := fresh(t)
	store(t, l, prepare(1, 1, 14_900))
	stale := slices.Clone(disk.Contents(firstFile, false)[1024:2048])
	store(t, l, state(1, 1, false))
	release(t, l, map[wire.GroupID]wire.Op{1: 1})
	for op := range wire.Op(2) {
		mustAppend(t, l, prepare(1, 2+op, 317))
	}
	overwrite(t, disk, "wal/0000000000000003.wal", 1024, stale)
	disk.Kill()
	_, report := open(t, disk, 2)
	require.Contains(t, report.String(), "offset=2048 bytes=1024 records=1 body_bytes=317 reason=orph")
}

// R15: a power loss has taken all that a group of policy replicated had in the log. That two
// batches name different kernels is all that says so, until the group has a state record.
func TestTheSignOfARestartStaysForAGroupWithoutARecord(t *testing.T) {
	t.Parallel()
	disk := memdisk.New(1)
	open(t, disk, 1)
	disk.PowerLoss(memdisk.Nothing)
	for boot := range uint64(3) {
		c := config(2 + boot)
		c.Kernel.Lo++
		l, report := openWith(t, disk, c)
		require.True(t, report.Untrusted(2, false), "at boot %d", 2+boot)
		store(t, l, prepare(1, wire.Op(1+boot), 14_900), state(1, wire.Op(1+boot), false))
		release(t, l, map[wire.GroupID]wire.Op{1: wire.Op(1 + boot), 2: 0})
		disk.Kill()
	}
}
