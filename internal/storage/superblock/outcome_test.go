package superblock_test

import (
	"io/fs"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// R16: three outcomes, and which file decides.
func TestOutcomes(t *testing.T) {
	t.Parallel()
	old, now := image(t, 1), image(t, 2)
	other := image(t, 2)
	foreign := []byte("#!/bin/sh\n")
	damaged := append([]byte{}, now...)
	damaged[70] ^= 1
	conflict := diskWith(t, nil, nil)
	s := formatted(t, conflict, 1)
	require.NoError(t, s.Write(state(7)))
	conflicting := content(t, conflict, "node/"+superblock.FileA)
	present := func(n int) superblock.Outcome { return superblock.Present{Record: record(n)} }
	unreadable := func(why superblock.Why, version uint16, file string) superblock.Outcome {
		return superblock.Unreadable{Version: version, Why: why, File: "node/" + file}
	}
	for name, tc := range map[string]struct {
		a, b []byte
		want superblock.Outcome
	}{
		"nothing was ever written":            {nil, nil, superblock.Empty{}},
		"both copies":                         {now, other, present(2)},
		"an update that was half done counts": {now, old, present(2)},
		"... whichever file it reached":       {old, now, present(2)},
		"the second file is missing":          {now, nil, present(2)},
		"the first file is missing":           {nil, now, present(2)},
		"the first is damaged":                {damaged, now, present(2)},
		"the second is damaged":               {now, damaged, present(2)},
		"the second is something else":        {now, foreign, present(2)},
		"both are damaged": {
			damaged, damaged, unreadable(superblock.WhyDamaged, 1, "superblock.a"),
		},
		"one is damaged, the other missing": {
			nil, damaged, unreadable(superblock.WhyDamaged, 1, "superblock.b"),
		},
		"one is something else, no other": {
			foreign, nil, unreadable(superblock.WhyForeign, 0, "superblock.a"),
		},
		"one is cut off in its header": {now, now[:63], present(2)},
		"both are cut off in their headers": {
			now[:63], now[:6], unreadable(superblock.WhyDamaged, 1, "superblock.a"),
		},
		"one is cut off before its version, no other": {
			nil, now[:3], unreadable(superblock.WhyDamaged, 0, "superblock.b"),
		},
		"a newer version that is cut off, beside one that we can": {
			now, newer(t)[:20], unreadable(superblock.WhyOtherVersion, 3, "superblock.b"),
		},
		"a file without content": {
			[]byte{}, nil, unreadable(superblock.WhyEmptyFile, 0, "superblock.a"),
		},
		"a newer version": {
			newer(t), newer(t), unreadable(superblock.WhyOtherVersion, 3, "superblock.a"),
		},
		"a newer version beside one that we can": {
			now, newer(t), unreadable(superblock.WhyOtherVersion, 3, "superblock.b"),
		},
		"one sequence with two contents": {
			now, conflicting, unreadable(superblock.WhyConflict, 1, "superblock.a"),
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			disk := diskWith(t, tc.a, tc.b)
			outcome, err := superblock.Read(disk, "node")
			require.NoError(t, err)
			assert.Equal(t, tc.want, outcome)

			before := snapshot(t, disk)
			s, err := superblock.Open(disk, "node", example.Cluster)
			switch want := tc.want.(type) {
			case superblock.Empty:
				require.ErrorIs(t, err, superblock.ErrEmpty)
				assert.Equal(t, before, snapshot(t, disk))
			case superblock.Unreadable:
				require.ErrorIs(t, err, want)
				assert.Equal(t, before, snapshot(t, disk))
				_, err = superblock.Format(disk, "node", example.Cluster)
				require.ErrorIs(t, err, want)
				assert.Equal(t, before, snapshot(t, disk))
			case superblock.Present:
				require.NoError(t, err)
				assert.Equal(t, want.Record, s.Record())
				assert.Equal(t, content(t, disk, "node/superblock.a"),
					content(t, disk, "node/superblock.b"), "Open makes the copies equal")
				_, err = superblock.Format(disk, "node", example.Cluster)
				require.ErrorIs(t, err, superblock.ErrFormatted)
			}
		})
	}
}

// R16: a superblock that is gone is not one that never was, as long as anything says so.
func TestALostSuperblockIsNoFreshDirectory(t *testing.T) {
	t.Parallel()
	for name, file := range map[string]string{
		"a file of something else": "node/notes.txt", "a WAL beside it": "node/wal/1",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			disk := memdisk.New(1)
			require.NoError(t, storage.WriteFile(disk, file, []byte("x")))
			_, err := superblock.Open(disk, "node", example.Cluster, "node/wal")
			require.ErrorContains(t, err, "no superblock, although "+filepath.Dir(file))
			_, err = superblock.Format(disk, "node", example.Cluster, "node/wal")
			require.ErrorContains(t, err, "no superblock, although "+filepath.Dir(file))
			assert.Len(t, snapshot(t, disk), 1)
		})
	}
	t.Run("what a crash in Format leaves is no such thing", func(t *testing.T) {
		t.Parallel()
		disk := memdisk.New(1)
		require.NoError(t, storage.WriteFile(disk, "node/superblock.tmp", []byte("VSSB")))
		outcome, err := superblock.Read(disk, "node", "node/wal")
		require.NoError(t, err)
		assert.Equal(t, superblock.Empty{}, outcome)
		formatted(t, disk, 1)
	})
}

func TestTheSuperblockOfAnotherClusterIsRefused(t *testing.T) {
	t.Parallel()
	disk := memdisk.New(1)
	formatted(t, disk, 1)
	require.NoError(t, disk.Remove("node/superblock.b"))
	before := snapshot(t, disk)
	_, err := superblock.Open(disk, "node", wire.ClusterID{Lo: 9})
	var foreign *superblock.ForeignError
	require.ErrorAs(t, err, &foreign)
	assert.Equal(t, "superblock in node belongs to cluster 0f0e0d0c0b0a09080706050403020100, "+
		"expected 00000000000000000000000000000009", err.Error())
	assert.Equal(t, before, snapshot(t, disk))
}

func TestADiskThatRefusesSaysNothingOfTheSuperblock(t *testing.T) {
	t.Parallel()
	for name, kind := range map[string]memdisk.OperationKind{
		"to open": memdisk.OperationOpen, "to read": memdisk.OperationRead,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			disk := memdisk.New(1)
			formatted(t, disk, 1)
			before := snapshot(t, disk)
			disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
				if op.Kind == kind {
					return &memdisk.Fault{Err: fs.ErrPermission}
				}
				return nil
			})
			outcome, err := superblock.Read(disk, "node")
			require.ErrorIs(t, err, fs.ErrPermission)
			assert.Nil(t, outcome)
			_, err = superblock.Open(disk, "node", example.Cluster)
			require.ErrorIs(t, err, fs.ErrPermission)
			disk.Inject(nil)
			assert.Equal(t, before, snapshot(t, disk))
		})
	}
}
