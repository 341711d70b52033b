package wal_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// batchBytes is the size of every batch here: the boot's, and those of one prepare.
const batchBytes = 1024

func ruin(t *testing.T, disk *memdisk.Disk, batches ...int64) {
	for _, n := range batches {
		for at := n * batchBytes; at < (n+1)*batchBytes; at++ {
			require.NoError(t, disk.FlipBits(firstFile, at, 0x55))
		}
	}
}

// Each reason for which recovery does not adopt bytes, by what causes it. Of five batches the
// first is the boot's.
func TestEachReason(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		flushed  bool
		harm     func(*testing.T, *memdisk.Disk)
		want     wal.Discard // File is the first one.
		records  int
		doubtful bool
	}{
		"torn tail: nobody can read the last batch": {
			true, func(t *testing.T, d *memdisk.Disk) { ruin(t, d, 4) },
			wal.Discard{Offset: 4096, Bytes: 1024, Reason: wal.TornTail},
			3, true,
		},
		"torn tail: or the last two, of which nothing says that they were flushed": {
			false, func(t *testing.T, d *memdisk.Disk) { ruin(t, d, 3, 4) },
			wal.Discard{Offset: 3072, Bytes: 2048, Reason: wal.TornTail},
			2, true,
		},
		"torn tail: half of the last batch, which its other half tells": {
			true, func(t *testing.T, d *memdisk.Disk) {
				require.NoError(t, d.FlipBits(firstFile, 4096+700, 1))
			}, wal.Discard{Offset: 4096 + 192, Bytes: 1024 - 2*192, Reason: wal.TornTail}, 4, false,
		},
		"rot: a batch behind says that it was flushed": {
			true, func(t *testing.T, d *memdisk.Disk) { ruin(t, d, 2) },
			wal.Discard{Offset: 2048, Bytes: 1024, Reason: wal.Corrupt},
			3, true,
		},
		"rot: of a body, in a batch that was flushed": {
			true, func(t *testing.T, d *memdisk.Disk) {
				require.NoError(t, d.FlipBits(firstFile, 2048+300, 1))
			},
			wal.Discard{Offset: 2048 + 192, Bytes: 1024 - 2*192, Reason: wal.Corrupt},
			4, false,
		},
		"orphaned: a batch behind one that was never flushed": {
			false, func(t *testing.T, d *memdisk.Disk) { ruin(t, d, 3) },
			wal.Discard{
				Offset: 4096, Bytes: 1024, Records: 1, BodyBytes: 100, Reason: wal.Orphaned,
			},
			2, true,
		},
		"foreign incarnation: behind the cut of a boot that died before it cleared": {
			false, func(t *testing.T, d *memdisk.Disk) {
				ruin(t, d, 3)
				dieBeforeClearing(t, d)
			},
			wal.Discard{
				Offset: 4096, Bytes: 1024, Records: 1, BodyBytes: 100, Reason: wal.ForeignIncarnation,
			},
			2, true,
		},
		"misdirected: a batch in a place not its own": {
			true, func(t *testing.T, d *memdisk.Disk) { copyBatch(t, d, 2, 8) },
			wal.Discard{
				Offset: 8192, Bytes: 1024, Records: 1, BodyBytes: 100, Reason: wal.Misdirected,
			},
			4, true,
		},
		"stale: bytes behind the end that nothing knows": {
			true, func(t *testing.T, d *memdisk.Disk) { require.NoError(t, d.FlipBits(firstFile, 9000, 1)) },
			wal.Discard{Offset: 8704, Bytes: 512, Reason: wal.StaleRecycled},
			4, false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			disk, l := fresh(t)
			for op := wire.Op(1); op <= 4; op++ {
				mustAppend(t, l, prepare(1, op, 100))
				if tc.flushed {
					require.NoError(t, l.Sync())
				}
			}
			disk.Kill()
			tc.harm(t, disk)
			l, report := open(t, disk, 3)
			tc.want.File = firstFile[len(directory)+1:]
			assert.Contains(t, report.Discarded, tc.want, report.String())
			assert.Len(t, report.Records, tc.records)
			assert.Equal(t, tc.doubtful, report.Untrusted(1, true))
			assert.Equal(t, tc.doubtful, report.Untrusted(2, true), "rot does not say whose it took")
			store(t, l, prepare(1, 9, 100))
			_, again := open(t, disk, 4)
			assert.Len(t, again.Records, tc.records+1, "the log works on")
		})
	}
}

// Otherwise a later boot could take an orphaned batch for the continuation of a longer log (R14).
func TestABootErasesWhatLiesBehindItsCut(t *testing.T) {
	t.Parallel()
	disk, l := fresh(t)
	for op := wire.Op(1); op <= 4; op++ {
		mustAppend(t, l, prepare(1, op, 100))
	}
	disk.Kill()
	ruin(t, disk, 3)
	orphan := func() []byte { return readFirstFile(t, disk)[4*batchBytes:][:batchBytes] }
	require.NotEqual(t, make([]byte, batchBytes), orphan())
	open(t, disk, 2)
	assert.Equal(t, make([]byte, batchBytes), orphan())
}

// copyBatch copies a batch to another place of the file.
func copyBatch(t *testing.T, disk *memdisk.Disk, from, to int64) {
	overwrite(t, disk, firstFile, to*batchBytes, readFirstFile(t, disk)[from*batchBytes:][:batchBytes])
}

// dieBeforeClearing boots up to where the boot's own batch is flushed, and puts back what the
// boot has cleared behind it.
func dieBeforeClearing(t *testing.T, disk *memdisk.Disk) {
	left := readFirstFile(t, disk)[4*batchBytes:][:batchBytes]
	_, report := open(t, disk, 2)
	require.True(t, report.Damaged)
	overwrite(t, disk, firstFile, 4*batchBytes, left)
	disk.Kill()
}

// A later boot syncs the torn batch that it has adopted. That does not make the damage corruption.
func TestATornWriteIsNotCalledCorruptionAtLaterBoots(t *testing.T) {
	t.Parallel()
	disk, l := fresh(t)
	mustAppend(t, l, prepare(1, 1, 100))
	disk.Kill()
	require.NoError(t, disk.FlipBits(firstFile, batchBytes+300, 1))
	for boot := range uint64(3) {
		l, report := open(t, disk, 2+boot)
		require.NotEmpty(t, report.Discarded)
		for _, d := range report.Discarded {
			assert.Equal(t, wal.TornTail, d.Reason, "boot %d", boot)
		}
		store(t, l, prepare(1, wire.Op(2+boot), 100))
		disk.Kill()
	}
}
