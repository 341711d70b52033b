package memberlist

import (
	"path"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// removal returns the three versions of a list from which node 0 is removed.
func removal(t *testing.T) (founders, leaving, left *members.List) {
	t.Helper()
	founders = members.Founders("test", []members.Address{{Mesh: "a:1"}, {Mesh: "b:1"}})
	leaving, err := founders.Remove(0)
	require.NoError(t, err)
	return founders, leaving, leaving.Retire()
}

func TestAPowerLossNeverTakesAListThatTheNodeHasSeen(t *testing.T) {
	t.Parallel()
	founders, leaving, left := removal(t)
	for seed := range uint64(20) {
		for failing, stored := 0, false; !stored; failing++ {
			disk := memdisk.New(seed)
			store := New(disk, 1, founders)
			require.NoError(t, store.Adopt(leaving))
			disk.InjectAt(failing, memdisk.Fault{Err: storage.ErrFull})
			stored = store.Adopt(left) == nil
			require.Equal(t, stored, store.Current() == left)
			disk.Inject(nil)
			disk.PowerLoss(nil)

			rebooted := New(disk, 1, founders)
			require.NoError(t, rebooted.Load())
			require.GreaterOrEqual(t, rebooted.Current().Version, store.Current().Version)
		}
	}
}

func TestOneIntactCopyIsEnough(t *testing.T) {
	t.Parallel()
	_, leaving, _ := removal(t)
	for first := range copies {
		disk, written := memdisk.New(1), Stored{List: leaving, Since: 1}
		require.NoError(t, Write(disk, written))
		require.NoError(t, disk.FlipBits(path.Join(folder, copies[first]), headerBytes-1, 1))
		read, err := Read(disk)
		require.NoError(t, err)
		require.Equal(t, written, read)

		require.NoError(t, disk.Tear(path.Join(folder, copies[1-first]), 3))
		_, err = Read(disk)
		require.ErrorContains(t, err, "checksum does not match; let the node join")
	}
}

func TestARemovedNodeStaysRemoved(t *testing.T) {
	t.Parallel()
	founders, leaving, left := removal(t)
	disk := memdisk.New(1)
	store := New(disk, 0, founders)
	require.NoError(t, store.Adopt(left))
	require.NoError(t, store.Adopt(leaving), "an older version arrives late")
	require.True(t, store.Removed())
	require.ErrorIs(t, New(disk, 0, founders).Load(), ErrRemoved)
}
