package wal_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// R17: prepares have filled the log, none commits, and view changes go
// on writing state records. With moving that goes on for as long as anybody likes; without, the
// log is full after one file of them (the twin is mutant no_slot_for_moving of the spec).
func TestStateRecordsAloneDoNotFillTheLog(t *testing.T) {
	t.Parallel()
	for name, moves := range map[string]bool{"with moving": true, "without": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			disk, l := fresh(t)
			head := untilFull(t, l, 0)
			store(t, l, prepare(2, 1, 100), state(2, 1, false)) // Another group, in the same file.
			refused, moved := 0, 0
			for range 400 {
				record := state(1, head, false)
				record.Body = make([]byte, 2000)
				if _, err := l.Append(record); err != nil {
					require.ErrorIs(t, err, wal.ErrFull)
					refused++
					continue
				}
				require.NoError(t, l.Sync())
				for round := 0; moves && l.Tight(nil); round++ {
					require.Less(t, round, l.Files(), "all of it was moved, and it is as full as before")
					moved += moveOldest(t, l)
				}
			}
			if !moves {
				assert.Greater(t, refused, 300)
				return
			}
			assert.Zero(t, refused)
			assert.Greater(t, moved, int(head), "more than once over")
			disk.PowerLoss(memdisk.Nothing)
			l, report := open(t, disk, 2)
			require.False(t, report.Damaged)
			for op := wire.Op(1); op <= head; op++ {
				requireBody(t, l, prepare(1, op, 3000))
			}
			_, err := l.Read(2, prepare(2, 1, 0).ID())
			require.NoError(t, err)
		})
	}
}

// moveOldest frees the oldest file, as a process does, whose groups repeat their state records.
func moveOldest(t *testing.T, l *wal.Log) int {
	moved, err := l.Move(nil)
	require.NoError(t, err)
	for _, group := range []wire.GroupID{1, 2} {
		if l.Blocking(nil)[group].State {
			_, err := l.AppendAwaited(state(group, 1, false))
			require.NoError(t, err)
			require.NoError(t, l.Sync())
		}
	}
	require.Positive(t, release(t, l, nil))
	require.LessOrEqual(t, l.Files(), config(1).FilesMax+2)
	return moved
}

// Mutant release_unsynced_copy: a file whose bodies have copies goes only when these are flushed.
func TestACopyThatIsNotFlushedLetsNothingGo(t *testing.T) {
	t.Parallel()
	disk, l := fresh(t)
	head := fillFiles(t, disk, l, 2)
	_, err := l.Move(nil)
	require.NoError(t, err)
	store(t, l, state(1, head, false))
	require.Equal(t, 1, release(t, l, nil), "the file that was moved")

	disk, l = fresh(t)
	head = fillFiles(t, disk, l, 2)
	store(t, l, state(1, head, false))
	written := 0
	disk.Inject(func(o memdisk.Operation) *memdisk.Fault {
		if o.Kind == memdisk.OperationWrite {
			written++
		}
		if o.Kind == memdisk.OperationSync {
			return &memdisk.Fault{Err: errBroken}
		}
		return nil
	})
	_, err = l.Move(nil)
	require.ErrorIs(t, err, errBroken)
	require.Positive(t, written, "the copies are with the system")
	_, err = l.Release(nil)
	require.ErrorIs(t, err, wal.ErrPoisoned)
	disk.Inject(nil)
	disk.PowerLoss(memdisk.Nothing)
	l, _ = open(t, disk, 2)
	for op := wire.Op(1); op <= head; op++ {
		_, err := l.Read(1, prepare(1, op, 0).ID())
		require.NoError(t, err, "op %d", op)
	}
}

// R12: a boot knows of a body that was lost after the file has gone in which it was.
func TestTheLossOfABodyIsMovedWithItsNeighbours(t *testing.T) {
	t.Parallel()
	disk, l := fresh(t)
	store(t, l, prepare(1, 1, 317), prepare(1, 2, 317))
	store(t, l, prepare(2, 1, 15_000))
	flip(1024+260)(t, disk)
	require.Equal(t, 2, moveOldest(t, l))
	disk.PowerLoss(memdisk.Nothing)
	_, report := open(t, disk, 2)
	present := map[wire.Op]bool{}
	for _, r := range report.Records {
		if r.Group == 1 && r.Kind == wal.KindPrepare {
			present[r.Op] = r.Present
		}
	}
	assert.Equal(t, map[wire.Op]bool{1: false, 2: true}, present)
}

// R17, ReserveKept and StateFits of LogSpace: who may use what is kept back.
func TestTheReserveIsForStateRecordsAlone(t *testing.T) {
	t.Parallel()
	l, _ := open(t, memdisk.New(1), 1)
	head := untilFull(t, l, 0)
	large := state(1, head, false)
	large.Body = make([]byte, 10_000)
	_, err := l.Append(large, prepare(1, head+1, 10))
	require.ErrorIs(t, err, wal.ErrFull, "a prepare does not go along with one")
	store(t, l, large)
	_, err = l.Append(prepare(1, head+1, 10))
	require.ErrorIs(t, err, wal.ErrFull, "nor behind one")
	_, err = l.Append(large)
	require.ErrorIs(t, err, wal.ErrFull, "they have one file")
	_, err = l.AppendAwaited(large)
	require.NoError(t, err)
}

// Two of these ops fill a file by two thirds, and no move would change that.
func TestALogIsNotTightByWhatItsFilesCannotHold(t *testing.T) {
	t.Parallel()
	l, _ := open(t, memdisk.New(1), 1)
	for op := wire.Op(1); !l.Brimming(); op++ {
		store(t, l, prepare(1, op, 5200))
	}
	assert.False(t, l.Tight(nil))
	assert.True(t, l.Tight(map[wire.GroupID]wire.Op{1: 8}))
}

// smallIndex opens a log with room for 40 records, 10 in a file.
func smallIndex(t *testing.T, disk *memdisk.Disk, boot uint64) *wal.Log {
	c := config(boot)
	c.RecordsMax = 40
	l, _ := openWith(t, disk, c)
	return l
}

// R17, NeededOps of LogSpace: a death between a move and the release leaves each op twice. Counted
// twice they are too many to be moved, and the file would stay for good.
func TestWhatWasMovedCountsOnceAfterABoot(t *testing.T) {
	t.Parallel()
	disk := memdisk.New(1)
	l := smallIndex(t, disk, 1)
	for op := wire.Op(1); op <= 10; op++ {
		store(t, l, prepare(1, op, 10))
	}
	for op := wire.Op(1); op <= 21; op++ {
		store(t, l, prepare(2, op, 10))
	}
	covered := map[wire.GroupID]wire.Op{2: 20}
	require.True(t, l.Tight(covered))
	moved, err := l.Move(covered)
	require.NoError(t, err)
	require.Equal(t, 10, moved)
	disk.Kill()
	assert.True(t, smallIndex(t, disk, 2).Tight(covered))
}

func TestAnOpWithTwoRecordsInAFileIsMovedOnce(t *testing.T) {
	t.Parallel()
	l, _ := open(t, memdisk.New(1), 1)
	store(t, l, prepare(1, 1, 317))
	store(t, l, prepare(1, 1, 317))
	store(t, l, prepare(2, 1, 15_000))
	assert.Equal(t, 1, moveOldest(t, l))
}

// R17: a prepare begins the next file, and none finds room.
func TestAnOnlyFileThatFillsTheIndexGoes(t *testing.T) {
	t.Parallel()
	l := smallIndex(t, memdisk.New(1), 1)
	store(t, l, slices.Repeat([]wal.Record{state(1, 0, false)}, 40)...)
	_, err := l.Append(prepare(1, 1, 10))
	require.ErrorIs(t, err, wal.ErrFull)
	release(t, l, nil)
	moveOldest(t, l)
	store(t, l, prepare(1, 1, 10))
}
