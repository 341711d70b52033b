package superblock_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/faultmatrix"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// states returns those of the groups from 1 to n in a view.
func states(n int, view wire.View) (all []superblock.GroupState) {
	for id := range n {
		s := state(view)
		s.Group = wire.GroupID(id + 1)
		all = append(all, s)
	}
	return all
}

func bases(t *testing.T, disk *memdisk.Disk) []string {
	t.Helper()
	names, err := disk.List("node")
	require.NoError(t, err)
	return slices.DeleteFunc(names, func(name string) bool { return !strings.Contains(name, "base") })
}

func reopened(t *testing.T, disk *memdisk.Disk) superblock.Record {
	t.Helper()
	s, err := superblock.Open(disk, "node", example.Cluster)
	require.NoError(t, err)
	return s.Record()
}

func TestAnUpdateDoesNotRewriteAllGroups(t *testing.T) {
	t.Parallel()
	const before, added = 10_000, 600
	disk, all := memdisk.New(1), states(before+added, 1)
	s := formatted(t, disk, 0)
	require.NoError(t, s.Write(all[:before]...))
	written := int64(0)
	disk.Inject(func(o memdisk.Operation) *memdisk.Fault {
		if o.Kind == memdisk.OperationWrite {
			written += o.Bytes
		}
		return nil
	})
	for _, g := range all[before:] {
		require.NoError(t, s.Write(g))
	}
	assert.Less(t, written/added, int64(32<<10), "two whole records have 1,440,000 bytes")
	assert.Len(t, bases(t, disk), 2)
	assert.Equal(t, all, reopened(t, disk).Groups)
}

func TestDroppedGroupsLeaveTheBase(t *testing.T) {
	t.Parallel()
	disk, all := memdisk.New(1), states(258, 1)
	s := formatted(t, disk, 0)
	require.NoError(t, s.Write(all...))
	require.NoError(t, s.Drop(1))
	assert.Equal(t, all[1:], reopened(t, disk).Groups)
	require.NoError(t, s.Drop(2))
	assert.Equal(t, all[2:], reopened(t, disk).Groups)
	assert.Empty(t, bases(t, disk))
	assert.EqualValues(t, 1, content(t, disk, "node/"+superblock.FileA)[4], "the version")
}

func TestABaseSurvivesDamageToOneFile(t *testing.T) {
	t.Parallel()
	disk, all := memdisk.New(1), states(300, 1)
	require.NoError(t, formatted(t, disk, 0).Write(all...))
	for _, name := range bases(t, disk) { // Each boot repairs the damage before it.
		require.NoError(t, disk.FlipBits("node/"+name, 1000, 1))
		assert.Equal(t, all, reopened(t, disk).Groups)
	}
	for _, name := range bases(t, disk) {
		require.NoError(t, disk.FlipBits("node/"+name, 1000, 1))
	}
	_, err := superblock.Open(disk, "node", example.Cluster)
	require.ErrorAs(t, err, &superblock.Unreadable{})
}

// The first base is the migration from version 1.
func TestNoFaultDestroysARecordWithABase(t *testing.T) {
	t.Parallel()
	for name, groups := range map[string]struct{ before, changed int }{
		"the first base": {256, 257}, "a change beside it": {257, 1}, "the next base": {257, 257},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			old, changes := states(groups.before, 1), states(groups.changed, 2)
			next := append(slices.Clone(changes), old[min(len(changes), len(old)):]...)
			r := faultmatrix.Run(faultmatrix.Subject{
				Name: name, TornBytes: 75, New: func(disk *memdisk.Disk) (faultmatrix.Trial, error) {
					s := formatted(t, disk, 0)
					return faultmatrix.Trial{
						Act:   func() error { return s.Write(changes...) },
						Check: func(acted error) error { return oldOrNext(disk, acted, old, next) },
					}, s.Write(old...)
				},
			}, 1, 1)
			assert.Empty(t, r.Failures)
			assert.Greater(t, r.Cases, 20)
		})
	}
}

func oldOrNext(disk *memdisk.Disk, acted error, old, next []superblock.GroupState) error {
	s, err := superblock.Open(disk, "node", example.Cluster)
	if err != nil {
		return fmt.Errorf("open: %w", err)
	}
	got := s.Record().Groups
	if reflect.DeepEqual(got, next) || acted != nil && reflect.DeepEqual(got, old) {
		return nil
	}
	return errors.New("the record is neither the old nor the new one, or a complete update is lost")
}

func TestTheOlderCopyCountsIfTheNewerOneHasLostItsBase(t *testing.T) {
	t.Parallel()
	for _, older := range []string{superblock.FileB, superblock.FileA} {
		disk := memdisk.New(1)
		s := formatted(t, disk, 0)
		require.NoError(t, s.Write(states(256, 1)...))
		old := content(t, disk, "node/"+older)
		require.NoError(t, s.Write(states(257, 2)...))
		require.NoError(t, disk.Remove("node/"+older))
		require.NoError(t, storage.WriteFile(disk, "node/"+older, old))
		for _, name := range bases(t, disk) {
			require.NoError(t, disk.FlipBits("node/"+name, 1000, 1))
		}
		require.Len(t, reopened(t, disk).Groups, 256, older)
	}
}
