package ages_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/runtime/ages"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

func open(t *testing.T, disk *memdisk.Disk, boot uint64) *ages.Book {
	t.Helper()
	book, err := ages.Open(disk, boot, 1_000_000)
	require.NoError(t, err)
	return book
}

// stored stores a batch, and returns the age that the node then announces.
func stored(t *testing.T, book *ages.Book, batch uint64) ages.Age {
	t.Helper()
	require.NoError(t, book.Store(batch, func() error { return nil }))
	return book.Own()
}

func TestACopyHasHadOnlyTheAgesBeforeIt(t *testing.T) {
	t.Parallel()
	disk := memdisk.New(1)
	book := open(t, disk, 11)
	assert.Zero(t, book.Own(), "nothing is stored yet")
	before := stored(t, book, 5)
	saved, err := disk.Copy(2)
	require.NoError(t, err)
	laterBatch, laterBoot := stored(t, book, 6), stored(t, open(t, disk, 12), 6)

	latest, old := open(t, disk, 13), open(t, saved, 14)
	stored(t, old, 100) // Neither a boot nor batches of its own hide the copy.
	for _, age := range []ages.Age{{}, before, laterBatch, laterBoot} {
		assert.True(t, latest.HasHad(age), age)
		assert.Equal(t, age != laterBatch && age != laterBoot, old.HasHad(age), age)
	}
	old.Renew(laterBoot.Number)
	assert.True(t, old.HasHad(laterBatch) && old.HasHad(laterBoot), "it is noticed once")
}

func TestNoCrashMakesADirectoryLookOld(t *testing.T) {
	t.Parallel()
	for failing, finished := 0, false; !finished; failing++ {
		for _, survival := range []memdisk.Survival{memdisk.Nothing, memdisk.Everything, nil} {
			disk := memdisk.New(uint64(failing))
			book := open(t, disk, 11)
			stored(t, book, 5)
			disk.InjectAt(failing, memdisk.Fault{Err: assert.AnError})
			finished = book.Store(6, func() error { return nil }) == nil
			disk.Inject(nil)
			disk.PowerLoss(survival)
			assert.True(t, open(t, disk, 12).HasHad(book.Own()), "operation %d", failing)
		}
	}
}

func TestACorruptBookIsNoOldCopy(t *testing.T) {
	t.Parallel()
	disk := memdisk.New(1)
	announced := stored(t, open(t, disk, 11), 5)
	require.NoError(t, disk.FlipBits(ages.Path, 9, 1))
	assert.True(t, open(t, disk, 12).HasHad(announced))
}

func TestAPeersAgeOnlyRisesWithinOneDirectory(t *testing.T) {
	t.Parallel()
	disk := memdisk.New(1)
	book := open(t, disk, 11)
	newest := ages.Sighting{Directory: 7, Age: ages.Age{Number: 3, Boot: 30, Batch: 9}}
	book.Hear(1, newest)
	for _, older := range []ages.Age{{}, {Number: 2, Batch: 99}, {Number: 3, Boot: 30, Batch: 8}} {
		book.Hear(1, ages.Sighting{Directory: 7, Age: older})
	}
	stored(t, book, 0)
	assert.Equal(t, newest, open(t, disk, 12).Remembered(1))

	replacement := ages.Sighting{Directory: 8, Age: ages.Age{Number: 1}}
	book.Hear(1, replacement)
	assert.Equal(t, replacement, book.Remembered(1))
}

func TestPruningKeepsTheFileSmallAndTheEvidenceValid(t *testing.T) {
	t.Parallel()
	disk, sizes := memdisk.New(1), map[int]bool{}
	var announced []ages.Age
	for boot := range uint64(20) {
		book := open(t, disk, boot)
		if boot > 0 {
			book.Prune(announced[boot-1].Number)
		}
		announced = append(announced, stored(t, book, boot))
		sizes[len(disk.Contents(ages.Path, true))] = true
		for _, age := range announced {
			require.True(t, book.HasHad(age), fmt.Sprint(boot, age))
		}
	}
	assert.Len(t, sizes, 2, "one boot, and then always two")
}
