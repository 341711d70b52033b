package checkpoint

import (
	"path"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// R17: a boot that adopts a newer snapshot leaves the one that the superblock names, until the
// newer one is named, too: if it is lost there is the other.
func TestThePairedSnapshotStaysBesideANewerOne(t *testing.T) {
	t.Parallel()
	disk := memdisk.New(1)
	for _, op := range []wire.Op{3, 4} {
		content, _ := example(op).encode()
		require.NoError(t, storage.WriteFile(disk, path.Join("s", fileName(op)), content))
	}
	_, sum := example(3).encode()
	state := superblock.VsrState{
		Cluster: wire.ClusterID{Lo: 7}, ReplicaCount: 1,
		Checkpoint: wire.PrepareID{Op: 3, Checksum: sum},
	}
	r, err := Recover(disk, "s", 5, state)
	require.NoError(t, err)
	require.Equal(t, wire.Op(4), r.Checkpoint.Op)
	require.NoError(t, disk.Remove(path.Join("s", fileName(4))))
	r, err = Recover(disk, "s", 5, state)
	require.NoError(t, err)
	require.Equal(t, wire.Op(3), r.Checkpoint.Op)
}

// R17: the process died before it synced the name of a snapshot. The next boot relies on that
// snapshot, so a later power loss must not take it away.
func TestANewerSnapshotSurvivesAPowerLossAfterTheBoot(t *testing.T) {
	t.Parallel()
	disk := memdisk.New(1)
	content, _ := example(4).encode()
	require.NoError(t, storage.WriteFile(disk, path.Join("s", fileName(4)), content))
	state := superblock.VsrState{Cluster: wire.ClusterID{Lo: 7}, ReplicaCount: 1}
	for range 2 {
		r, err := Recover(disk, "s", 5, state)
		require.NoError(t, err)
		require.Equal(t, wire.Op(4), r.Checkpoint.Op)
		disk.PowerLoss(memdisk.Nothing)
	}
}
