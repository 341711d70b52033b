package replicate_test

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

// restored returns a new cluster from a backup. Its nodes are not open yet.
func restored[M replicate.Machine](t testing.TB, size int, file string) *cluster[M] {
	t.Helper()
	c := formatted[M](t, size)
	for i := range c.configs {
		c.configs[i].Cluster, c.configs[i].Dir = "restored", t.TempDir()
		require.NoError(t, replicate.Restore(c.configs[i], file))
	}
	return c
}

// restoredNode returns a running cluster of one node from a backup.
func restoredNode[M replicate.Machine](t *testing.T, file string, newMachine func() M) *cluster[M] {
	t.Helper()
	c := restored[M](t, 1, file)
	c.open(0, newMachine)
	return c
}

func TestBackupStartsANewClusterOfAnotherSize(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, file := started(t, 3, newCounter), filepath.Join(t.TempDir(), "backup")
		for range 5 {
			c.submit(0, "")
		}
		require.NoError(t, c.nodes[1].Backup(c.ctx, file))
		c.submit(0, "")
		require.ErrorContains(t, c.nodes[1].Backup(c.ctx, file), "exists")
		require.ErrorContains(t, replicate.Restore(c.configs[0], file), "expected a new name")

		next := restored[*counter](t, 2, file)
		next.open(0, newCounter)
		next.open(1, newCounter)
		assert.Equal(t, "6", next.submit(1, ""))
		require.ErrorContains(t, replicate.Restore(next.configs[0], file), "another process uses it")
	})
}

func TestBackupBeforeTheFirstCommandRestores(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, file := started(t, 1, newCounter), filepath.Join(t.TempDir(), "backup")
		require.NoError(t, c.nodes[0].Backup(c.ctx, file))
		assert.Equal(t, "1", restoredNode(t, file, newCounter).submit(0, ""))
	})
}

func TestDamagedBackupIsRefusedAndLeavesNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, file := started(t, 1, newCounter), filepath.Join(t.TempDir(), "backup")
		c.submit(0, "")
		require.NoError(t, c.nodes[0].Backup(c.ctx, file))
		whole, err := os.ReadFile(file)
		require.NoError(t, err)
		config := c.configs[0]
		config.Cluster, config.Dir = "restored", filepath.Join(t.TempDir(), "new")
		for _, at := range []int{0, 15, 100, len(whole) / 2, len(whole) - 40, len(whole) - 1} {
			whole[at] ^= 1
			require.NoError(t, os.WriteFile(file, whole, 0o600))
			require.Error(t, replicate.Restore(config, file), "byte %d", at)
			assert.NoDirExists(t, config.Dir)
			whole[at] ^= 1
		}
	})
}

func TestBackupToAWriterRestoresUnlessItIsCutShort(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, file := started(t, 1, newCounter), filepath.Join(t.TempDir(), "backup")
		c.submit(0, "")
		_, closed := io.Pipe()
		require.NoError(t, closed.Close())
		require.ErrorIs(t, c.nodes[0].BackupTo(c.ctx, closed), io.ErrClosedPipe)
		var written bytes.Buffer
		require.NoError(t, c.nodes[0].BackupTo(c.ctx, &written))

		config := c.configs[0]
		config.Cluster, config.Dir = "restored", t.TempDir()
		require.NoError(t, os.WriteFile(file, written.Bytes()[:written.Len()-1], 0o600))
		require.ErrorContains(t, replicate.Restore(config, file), "cut short")
		require.NoError(t, os.WriteFile(file, written.Bytes(), 0o600))
		assert.Equal(t, "2", restoredNode(t, file, newCounter).submit(0, ""))
	})
}

func TestBackupReplacesNoFileThatAppearsMeanwhile(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "backup")
		c := started(t, 1, copiesOf(hooked{snapshot: func(io.Writer) error {
			return os.WriteFile(file, []byte("other"), 0o600)
		}}))
		require.ErrorContains(t, c.nodes[0].Backup(c.ctx, file), "exists")
		kept, err := os.ReadFile(file)
		require.NoError(t, err)
		assert.Equal(t, "other", string(kept))
	})
}

func TestNoCallPutsAFileIntoADataDirectory(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const refusal = "is in the data directory"
		c, link := started(t, 1, newCounter), filepath.Join(t.TempDir(), "link")
		c.submit(0, "")
		config := c.configs[0]
		inside := filepath.Join(config.Dir, "file")
		require.NoError(t, os.Symlink(filepath.Join(config.Dir, "wal"), link))
		for _, file := range []string{inside, link + "/file", link + "/../file"} {
			require.ErrorContains(t, c.nodes[0].Backup(c.ctx, file), refusal)
		}
		require.NoError(t, c.nodes[0].Close())
		require.ErrorContains(t, replicate.Import(newCounter(), inside), refusal)
		_, err := replicate.Recover(config, newCounter, inside)
		require.ErrorContains(t, err, refusal)
		config.TraceFile = inside
		_, err = replicate.Open(config, newCounter)
		require.ErrorContains(t, err, refusal)
		c.open(0, newCounter)
	})
}

// markDiverged leaves what a node does that has stopped with ErrDiverged.
func markDiverged(t *testing.T, config replicate.Config) {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Join(config.Dir, "set-aside"), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(config.Dir, "set-aside", "diverged"), nil, 0o600))
}

func TestRecoverUsesNoDivergedState(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, file := formatted[*counter](t, 2), filepath.Join(t.TempDir(), "backup")
		c.configs[1].Version = "not compared"
		c.open(0, newCounter)
		c.open(1, skewed(1000))
		c.submit(0, "")
		countAt(c, 1)
		c.closeAll()
		markDiverged(t, c.configs[1])
		_, err := replicate.Recover(c.configs[1], newCounter, file)
		require.ErrorContains(t, err, "set-aside/diverged")
		report, err := replicate.Recover(c.configs[1], newCounter, file, c.configs[0].Dir)
		require.NoError(t, err, report)
		next := restoredNode(t, file, newCounter)
		assert.Equal(t, 1, countAt(next, 0))
	})
}

func TestRecoverRefusesTheMachinesThatOpenRefuses(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		files, file := &volume{}, filepath.Join(t.TempDir(), "backup")
		onFiles, inMemory := started(t, 1, files.open), started(t, 1, newCounter)
		onFiles.submit(0, "")
		inMemory.submit(0, "")
		onFiles.closeAll()
		inMemory.closeAll()
		markDiverged(t, onFiles.configs[0])
		for want, config := range map[string]replicate.Config{
			"set-aside/diverged":          onFiles.configs[0],
			"but not with this directory": inMemory.configs[0],
		} {
			_, err := replicate.Open(config, files.open)
			require.ErrorContains(t, err, want)
			_, err = replicate.Recover(config, files.open, file)
			require.ErrorContains(t, err, want)
		}
	})
}

// loseQuorum submits commands, and returns what a kill leaves of node 0. That node has them all.
func loseQuorum[M replicate.Machine](c *cluster[M], commands int) replicate.Config {
	c.t.Helper()
	for range commands {
		c.submit(0, "")
	}
	c.read(0, func(M) {})
	survivor := c.killedCopy(0)
	c.closeAll()
	return survivor
}

func TestRestartedSurvivorShowsItsCommands(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const commands = 150
		c := started(t, 3, newCounter)
		c.configs[0] = loseQuorum(c, commands)
		c.open(0, newCounter)
		c.eventually(func() (shown bool) { // No later prepare records the last one as committed.
			err := c.nodes[0].ReadLocal(c.ctx, func(m *counter) { shown = m.Count >= commands-1 })
			return err == nil && shown
		})
		c.open(1, newCounter)
		assert.Equal(t, strconv.Itoa(commands+1), c.submit(0, ""), "none is applied twice")
		assert.Equal(t, commands+1, countAt(c, 0))
	})
}

func TestRecoverKeepsEachCommandOfASurvivor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, file := started(t, 3, newCounter), filepath.Join(t.TempDir(), "backup")
		_, err := replicate.Recover(c.configs[0], newCounter, file)
		require.ErrorContains(t, err, "another process uses it")
		survivor := loseQuorum(c, 100)
		report, err := replicate.Recover(survivor, newCounter, file)
		require.NoError(t, err)
		assert.Regexp(t, `^kept up to op \d+ of \S+\nMAY BE LOST: later`, strings.Join(report, "\n"))
		next := restoredNode(t, file, newCounter)
		assert.Equal(t, "101", next.submit(0, ""))

		report, err = replicate.Recover(c.configs[0], newCounter, file+"2", c.configs[1].Dir,
			c.configs[2].Dir)
		require.NoError(t, err)
		assert.NotContains(t, strings.Join(report, "\n"), "LOST")
		survivor.Cluster = "another"
		_, err = replicate.Recover(survivor, newCounter, file+"3")
		require.ErrorContains(t, err, "check Config.Dir and Config.Cluster")
	})
}

func TestRecoverContinuesAMachineOnDisk(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		files, file := &volume{}, filepath.Join(t.TempDir(), "backup")
		c := started(t, 1, files.open)
		c.submit(0, "")
		require.NoError(t, c.nodes[0].Close())
		older := c.killedCopy(0)
		c.open(0, files.open)
		c.submit(0, "")
		behind := files.copy()
		survivor := loseQuorum(c, 3)

		_, err := replicate.Recover(survivor, new(volume).open, file)
		require.ErrorContains(t, err, "that node's Config and machine")
		for name, from := range map[string]struct {
			config replicate.Config
			files  *volume
		}{"behind its log": {survivor, behind}, "ahead of its log": {older, files}} {
			_, err = replicate.Recover(from.config, from.files.open, file+name)
			require.NoError(t, err)
			next := restoredNode(t, file+name, new(volume).open)
			assert.Equal(t, "6", next.submit(0, ""), name)
		}
	})
}
