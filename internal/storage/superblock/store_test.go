package superblock_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

func TestNothingGoesBackwards(t *testing.T) {
	t.Parallel()
	checkpoint := func(op wire.Op, sum uint64) wire.PrepareID {
		return wire.PrepareID{Op: op, Checksum: wire.Checksum{Lo: sum}}
	}
	for name, tc := range map[string]struct {
		change func(*superblock.GroupState)
		want   string // Empty: it is written.
	}{
		"the same again": {func(*superblock.GroupState) {}, ""},
		"a higher view":  {func(s *superblock.GroupState) { s.View++ }, ""},
		"a lower view": {
			func(s *superblock.GroupState) { s.View-- }, "view of group 1 from 9 to 8",
		},
		"a lower log view": {
			func(s *superblock.GroupState) { s.LogView-- }, "log_view of group 1 from 4 to 3",
		},
		"a lower checkpoint": {
			func(s *superblock.GroupState) { s.Checkpoint = checkpoint(4, 5) },
			"checkpoint of group 1 from 5:",
		},
		"no checkpoint any more": {
			func(s *superblock.GroupState) { s.Checkpoint = wire.PrepareID{} },
			"checkpoint of group 1 from 5:",
		},
		"another checkpoint at its op": {
			func(s *superblock.GroupState) { s.Checkpoint = checkpoint(5, 6) },
			"checkpoint of group 1 from 5:",
		},
		"a higher checkpoint": {
			func(s *superblock.GroupState) { s.Checkpoint = checkpoint(6, 6) }, "",
		},
		"a lower commit max, which is no promise": {
			func(s *superblock.GroupState) { s.CommitMax = 1 }, "",
		},
		"another replica": {
			func(s *superblock.GroupState) { s.Replica = 1 }, "replica of group 1 from 2 to 1",
		},
		"another replica count": {
			func(s *superblock.GroupState) { s.ReplicaCount = 5 }, "replica_count of group 1 from 3 to 5",
		},
		"another cluster": {
			func(s *superblock.GroupState) { s.Cluster.Lo++ }, "group 1 belongs to cluster",
		},
		"a log view above the view": {
			func(s *superblock.GroupState) { s.LogView = 10 }, "log view 10, expected at most",
		},
		"another group is new": {
			func(s *superblock.GroupState) { s.Group, s.View, s.LogView = 0, 0, 0 }, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			disk := memdisk.New(1)
			s := formatted(t, disk, 0)
			first := state(9)
			first.CommitMax, first.Checkpoint = 7, checkpoint(5, 5)
			require.NoError(t, s.Write(first))
			before := s.Record()
			next := first
			tc.change(&next)
			err := s.Write(next)
			if tc.want == "" {
				require.NoError(t, err)
				got, found := s.Record().Find(next.Group)
				require.True(t, found)
				assert.Equal(t, next.VsrState, got)
				return
			}
			require.ErrorContains(t, err, tc.want)
			assert.Equal(t, before, s.Record())
			assert.Equal(t, before, reopened(t, disk))
		})
	}
}

// A full disk is an answer: the record stays, and Write works when there is space again.
func TestAFullDiskCostsNothing(t *testing.T) {
	t.Parallel()
	disk := memdisk.New(1)
	s := formatted(t, disk, 1)
	before := snapshot(t, disk)
	for free := range int64(200) {
		disk.Limit(disk.UsedBytes() + free)
		err := s.Write(state(2))
		if err == nil {
			require.Greater(t, free, int64(64))
			return
		}
		require.ErrorIs(t, err, storage.ErrFull)
		require.Equal(t, record(1), s.Record())
		disk.Limit(0)
		require.Equal(t, before, snapshot(t, disk), "no half of a file stays")
	}
	t.Fatal("the disk never had space")
}

func TestADiskThatFillsBetweenTheCopiesDoesNotPoisonTheStore(t *testing.T) {
	t.Parallel()
	disk := memdisk.New(1)
	s := formatted(t, disk, 1)
	renamed := false
	disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
		renamed = renamed || op.Kind == memdisk.OperationRename
		if renamed && op.Kind == memdisk.OperationWrite {
			return &memdisk.Fault{Err: storage.ErrFull}
		}
		return nil
	})
	for range 2 {
		err := s.Write(state(2))
		require.ErrorIs(t, err, storage.ErrFull)
		require.NotErrorIs(t, err, superblock.ErrPoisoned)
		require.Equal(t, record(1), s.Record())
	}
	disk.Inject(nil)
	require.NoError(t, s.Write(state(3)))
	assert.Equal(t, record(3), reopened(t, disk))
}

func TestAFailedSyncPoisonsTheStore(t *testing.T) {
	t.Parallel()
	broken := errors.New("medium error")
	disk := memdisk.New(1)
	s := formatted(t, disk, 1)
	disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
		if op.Kind == memdisk.OperationSync {
			return &memdisk.Fault{Err: broken}
		}
		return nil
	})
	require.ErrorIs(t, s.Write(state(2)), broken)
	disk.Inject(nil)
	err := s.Write(state(2))
	require.ErrorIs(t, err, superblock.ErrPoisoned)
	require.ErrorIs(t, err, broken)
	assert.Equal(t, record(1), reopened(t, disk))
}
