package replicate_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/inspect"
	"github.com/viewstamp/viewstamp/replicate"
)

// damageLog changes the WAL file that has a text. damage gets the file and the place of the text.
func damageLog(t *testing.T, directory, text string, damage func(content []byte, at int)) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(directory, "wal", "*.wal"))
	require.NoError(t, err)
	for _, name := range names {
		content, err := os.ReadFile(name)
		require.NoError(t, err)
		if at := bytes.Index(content, []byte(text)); at >= 0 {
			damage(content, at)
			require.NoError(t, os.WriteFile(name, content, 0o600))
			return
		}
	}
	require.FailNow(t, "no WAL file has "+text)
}

func TestASingleNodeRefusesALossAndRecoverSavesTheRest(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func([]byte, int){
		"the end is gone":   func(content []byte, at int) { clear(content[at&^511:]) },
		"a body is corrupt": func(content []byte, at int) { content[at] ^= 1 },
		"a batch is gone":   func(content []byte, at int) { clear(content[at-1024 : at+6000]) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c := started(t, 1, newCounter)
				for i := range 10 {
					c.submit(0, fmt.Sprint("command", i, strings.Repeat(" ", 4000)))
				}
				require.Eventually(t, func() bool { // The member list shows that this is the library.
					report, _ := inspect.Directory(c.configs[0].Dir, wire.ClusterID{})
					return report.Library != nil
				}, patience, 20*time.Millisecond)
				crashed := c.configs[0]
				crashed.Dir = filepath.Join(t.TempDir(), "crashed")
				require.NoError(t, os.CopyFS(crashed.Dir, os.DirFS(c.configs[0].Dir)))
				c.closeAll()
				damageLog(t, crashed.Dir, "command6", damage)

				for range 2 {
					_, err := replicate.Open(crashed, newCounter)
					require.ErrorContains(t, err, "save what is left of it with Recover")
				}
				report, err := inspect.Directory(crashed.Dir, wire.ClusterID{})
				require.NoError(t, err)
				assert.True(t, report.Refused())
				assert.Contains(t, report.Log.Refused, "save what is left of it with Recover")

				file := filepath.Join(t.TempDir(), "backup")
				lines, err := replicate.Recover(crashed, newCounter, file)
				require.NoError(t, err)
				assert.Contains(t, strings.Join(lines, "\n"), "LOST")
				c.configs[0].Dir, c.configs[0].Cluster = filepath.Join(t.TempDir(), "new"), "again"
				require.NoError(t, replicate.Restore(c.configs[0], file))
				c.open(0, newCounter)
				assert.Contains(t, []string{"6", "7"}, c.submit(0, "new"))
			})
		})
	}
}

func TestIndexesAfterARestoreAreAboveThoseOfTheOldCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var last uint64
		watched := func() *counter {
			return &counter{before: func(_ *counter, command replicate.Command) { last = command.Index }}
		}
		c := started(t, 1, watched)
		for round := range 3 { // The first backup has no command.
			file := filepath.Join(t.TempDir(), "backup")
			require.NoError(t, c.nodes[0].Backup(c.ctx, file))
			for range 10 {
				c.submit(0, "lost")
			}
			c.closeAll()
			seen := last
			c.configs[0].Dir, c.configs[0].Cluster = filepath.Join(t.TempDir(), "new"), fmt.Sprint(round)
			require.NoError(t, replicate.Restore(c.configs[0], file))
			c.open(0, watched)
			assert.Equal(t, fmt.Sprint(round+1), c.submit(0, "kept"))
			assert.Greater(t, last, seen)
			assert.Less(t, last, uint64(1<<53), "a JSON number holds it exactly")
		}
	})
}
