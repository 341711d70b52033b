package node_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

// filesOf reads all files below a directory, by path.
func filesOf(t *testing.T, directory string) map[string][]byte {
	t.Helper()
	files := map[string][]byte{}
	require.NoError(t, filepath.WalkDir(directory, func(name string, e os.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			files[name], err = os.ReadFile(name)
		}
		return err
	}))
	return files
}

func writeFiles(t *testing.T, files map[string][]byte) {
	t.Helper()
	for name, content := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o750))
		require.NoError(t, os.WriteFile(name, content, 0o600))
	}
}

// trusts waits until process i hosts group 1, and reports whether it trusts its log.
func (p *processes) trusts(i int) bool {
	p.t.Helper()
	p.eventually("the partition is hosted", func() bool {
		code, _ := p.get(i, "/status")
		return code != 0 && p.groupAt(i, 1).Group == 1
	})
	return !p.groupAt(i, 1).Untrusted
}

// Nodes 0 and 1 acknowledge a message of a replicated topic. Node 1 loses it with its page cache,
// as after a forced detach: the kernel runs on, and the volume is mounted again. Nodes 1 and 2 must
// not start a view without node 0.
func TestALostPageCacheWithoutARebootLosesNoMessage(t *testing.T) {
	t.Parallel()
	p := newProcesses(t, 3)
	remount := bindMount(t, p.dirs[1])
	c := p.startWithTopic("replicated", "replicated")
	require.NoError(t, c.sendOnce("replicated", "replicated-0-0"))
	for i := range 3 {
		p.holds(newTester(p.clients[i:i+1], rootPassword), "replicated", 0, 1)
	}
	p.kill(2)
	require.NoError(t, c.sendOnce("replicated", "replicated-0-1"))
	witness := filesOf(t, filepath.Join(p.dirs[1], datadir.Incoming(0)))
	synced := filesOf(t, filepath.Join(p.dirs[1], datadir.Log))
	maps.Copy(synced, witness)
	require.NoError(t, c.sendOnce("replicated", "replicated-0-2"))
	p.kill(0)
	p.kill(1)
	writeFiles(t, synced)
	remount()

	p.start(1)
	p.start(2)
	require.False(t, p.trusts(1))
	view := p.groupAt(1, 1).View
	p.eventually("the two try several views", func() bool { return p.groupAt(1, 1).View > view+2 })
	require.NotEqual(t, "normal", p.groupAt(1, 1).Status)
	p.start(0)
	p.ready(1)
	p.holds(newTester(p.clients[1:2], rootPassword), "replicated", 0, 3)
}

func TestWhenAReplicatedLogIsTrustedAfterARestart(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		setting string
		clean   bool
		between func(t *testing.T, directory string)
		trusted bool
	}{
		"after a kill":                   {setting: "auto", trusted: true},
		"never after a kill":             {setting: "never"},
		"even so after a clean shutdown": {setting: "never", clean: true, trusted: true},
		"not from a copy": {setting: "auto", between: func(t *testing.T, directory string) {
			t.Helper()
			writeFiles(t, filesOf(t, directory))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newProcessesAs(t, 2, layout{
				storage: fmt.Sprintf("wal_file = \"1 MiB\"\ntrust_page_cache = %q\n", tc.setting),
			})
			if _, err := storage.MountID(p.dirs[0], p.dirs[0]); err != nil && tc.setting == "auto" {
				t.Skipf("there is never evidence here: %v", err)
			}
			c := p.startWithTopic("replicated", "replicated")
			require.NoError(t, c.sendOnce("replicated", "message"))
			p.stop(0) // Its checkpoint of the metadata lets it host the partition without a peer.
			p.startReady(0)
			p.kill(1)
			if tc.clean {
				p.stop(0)
				require.NoFileExists(t, filepath.Join(p.dirs[0], datadir.Lock))
			}
			p.kill(0)
			if tc.between != nil {
				tc.between(t, p.dirs[0])
			}
			p.start(0)
			require.Equal(t, tc.trusted, p.trusts(0))
		})
	}
}
