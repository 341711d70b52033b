package servercmd_test

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// withMessages is the directory that a node has left, with checkpoints: group 1 has three
// messages, group 2 is gone.
func withMessages(t *testing.T) string {
	t.Helper()
	directory := filepath.Join(t.TempDir(), "data")
	require.True(t, t.Run("a node fills it and ends", func(t *testing.T) {
		flags := clitest.StartNode(t, directory, io.Discard)
		for _, line := range [][]string{
			{"stream", "create", "shop"},
			{"topic", "create", "shop", "orders"},
			{"topic", "create", "shop", "returns"},
			{"topic", "delete", "shop", "returns"},
			{"send", "shop", "orders", clitest.Write(t, "lines", "one\ntwo\nthree\n")},
		} {
			status, _, stderr := program.Do(t, slices.Concat([]string{"client"}, line, flags)...)
			require.Empty(t, stderr, line)
			require.Equal(t, cli.StatusPassed, status, line)
		}
	}))
	each(t, directory, "wal/*.spare", os.Remove) // Less to copy.
	return directory
}

// each changes what a pattern finds in a directory.
func each(t *testing.T, directory, pattern string, change func(path string) error) {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(directory, pattern))
	require.NoError(t, err)
	require.NotEmpty(t, found, pattern)
	for _, path := range found {
		require.NoError(t, change(path))
	}
}

func flipLastBit(path string) error {
	b, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	b[len(b)-1] ^= 1
	return os.WriteFile(path, b, 0o600)
}

func TestInspectAdoptsTheSegmentsThatANodeHasWritten(t *testing.T) {
	t.Parallel()
	stdout, _ := program.Exits(t, cli.StatusPassed, "inspect", withMessages(t))
	assert.Contains(t, stdout, "offsets 0 to 3")
	assert.NotContains(t, stdout, "discard "+datadir.Segments(1))
}

// iggy#3767's refusals of snapshots, and those of segments, on what a node has written.
func TestBadFilesOfAGroupGetOneLineAndStayAsTheyAre(t *testing.T) {
	t.Parallel()
	good := os.DirFS(withMessages(t))
	for name, tc := range map[string]struct {
		pattern string
		change  func(path string) error
		want    string
	}{
		"a log that is gone":          {"wal", os.RemoveAll, "log is gone"},
		"no snapshot of the metadata": {"groups/*0/snapshots/*", os.Remove, "is missing"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			directory := filepath.Join(t.TempDir(), "data")
			require.NoError(t, os.CopyFS(directory, good))
			each(t, directory, tc.pattern, tc.change)
			stdout, stderr := program.Exits(t, cli.StatusFailed, "inspect", directory)
			assert.Contains(t, stdout+stderr, tc.want)
			// A node starts with damaged files of a partition; internal/broker/node tests their repair.
			if repaired, _ := filepath.Match("groups/?1/*/*", tc.pattern); !repaired {
				requireRefusal(t, doInTime, lines(t, directory)["serve"], directory, tc.want)
			}
		})
	}
}

// Damage to one partition does not keep the node from starting, and inspect still names it.
func TestANodeStartsWithADamagedPartition(t *testing.T) {
	t.Parallel()
	good := os.DirFS(withMessages(t))
	for name, tc := range map[string]struct {
		pattern string
		change  func(path string) error
		want    string
	}{
		"no snapshot":        {"groups/*1/snapshots/*", os.Remove, "is missing"},
		"a corrupt snapshot": {"groups/*1/snapshots/*", flipLastBit, "is damaged"},
		"no segment":         {"groups/*1/segments/*.log", os.Remove, "is missing"},
		"a corrupt segment":  {"groups/*1/segments/*.log", flipLastBit, "is damaged"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			directory := filepath.Join(t.TempDir(), "data")
			require.NoError(t, os.CopyFS(directory, good))
			each(t, directory, tc.pattern, tc.change)
			stdout, stderr := program.Exits(t, cli.StatusFailed, "inspect", directory)
			assert.Contains(t, stdout+stderr, tc.want)
			require.NoError(t, boot(t.TempDir(), directory))
			status, stdout, stderr := program.Do(t, "inspect", directory)
			assert.Equal(t, cli.StatusFailed, status, "the boot has hidden the damage: %s%s", stdout, stderr)
		})
	}
}

// The control. An index is derived data, and the files of a group that is gone go before its place
// in the superblock does: a crash may come between.
func TestWhatABootDoesWithoutIsNotMissed(t *testing.T) {
	t.Parallel()
	directory := withMessages(t)
	each(t, directory, "groups/*1/segments/*.index", os.Remove)
	disk, err := storage.OpenDirectory(directory)
	require.NoError(t, err)
	super, err := superblock.Open(disk, datadir.Superblock, wire.ClusterIDOf("c"), datadir.Log)
	require.NoError(t, err)
	paired, _ := super.Record().Find(1)
	require.NotZero(t, paired.Checkpoint)
	require.NoError(t, super.Write(superblock.GroupState{Group: 2, VsrState: paired}))
	require.NoError(t, disk.Close())

	program.Exits(t, cli.StatusPassed, "inspect", directory)
	require.NoError(t, boot(t.TempDir(), directory))
}
