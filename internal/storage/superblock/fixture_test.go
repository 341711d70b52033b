package superblock_test

import (
	"encoding/binary"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// state is that of group 1 in a view.
func state(view wire.View) superblock.GroupState {
	return superblock.GroupState{Group: 1, VsrState: superblock.VsrState{
		Cluster: example.Cluster, Replica: 2, ReplicaCount: 3, View: view, LogView: view / 2,
	}}
}

// record is what n updates of group 1 amount to.
func record(n int) superblock.Record {
	r := superblock.Record{Sequence: uint64(n) + 1, Cluster: example.Cluster}
	if n > 0 {
		r.Groups = []superblock.GroupState{state(wire.View(n))}
	}
	return r
}

// formatted has the superblock of record(n).
func formatted(t require.TestingT, disk storage.Disk, n int) *superblock.Store {
	s, err := superblock.Format(disk, "node", example.Cluster)
	require.NoError(t, err)
	for view := range n {
		require.NoError(t, s.Write(state(wire.View(view+1))))
	}
	return s
}

// image is the bytes of record(n).
func image(t require.TestingT, n int) []byte {
	disk := memdisk.New(1)
	formatted(t, disk, n)
	return content(t, disk, "node/"+superblock.FileA)
}

func content(t require.TestingT, disk storage.Disk, name string) []byte {
	b, err := storage.ReadFile(disk, name)
	require.NoError(t, err)
	return b
}

// diskWith has files of this content; no file where it is nil.
func diskWith(t require.TestingT, a, b []byte) *memdisk.Disk {
	disk := memdisk.New(1)
	for name, content := range map[string][]byte{superblock.FileA: a, superblock.FileB: b} {
		if content != nil {
			require.NoError(t, storage.WriteFile(disk, "node/"+name, content))
		}
	}
	require.NoError(t, disk.SyncDir("node"))
	return disk
}

// newer is a record of a version that this program does not know.
func newer(t require.TestingT) []byte {
	b := image(t, 1)
	binary.LittleEndian.PutUint16(b[4:], 3)
	binary.LittleEndian.PutUint64(b[56:], 0x5eed)
	return b
}

// snapshot is all that a disk shows, for "nothing has changed".
func snapshot(t require.TestingT, disk storage.Disk) map[string]string {
	files := map[string]string{}
	for _, directory := range []string{"node", "node/wal"} {
		names, err := disk.List(directory)
		require.NoError(t, err)
		for _, name := range names {
			files[directory+"/"+name] = string(content(t, disk, directory+"/"+name))
		}
	}
	return files
}
