package node_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// Node 1 is put back from an older copy while node 0, the other holder of some acknowledged
// messages, is down. That is outside the fault model, and the group goes on without the messages.
// Node 0 must say so and keep them.
func TestMessagesLostToARestoredCopyAreKeptAndReported(t *testing.T) {
	t.Parallel()
	p := newProcesses(t, 3)
	c := p.startWithTopic("persisted", "persisted")
	require.NoError(t, c.sendOnce("persisted", "before the copy"))
	// Node 2 stays up during the copy. Without a quorum node 0 would change its view, and its
	// later log would then win the last view change and save the messages.
	p.ready(2)
	p.stop(1)
	older := filesOf(t, p.dirs[1])
	p.startReady(1)
	p.kill(2)
	const count = 10
	for n := range count {
		require.NoError(t, c.sendOnce("persisted", fmt.Sprint("acknowledged message ", n)))
	}
	p.kill(0)
	p.kill(1)
	require.NoError(t, os.RemoveAll(p.dirs[1]))
	writeFiles(t, older)
	p.start(1)
	p.start(2)
	p.ready(1)
	p.ready(2)

	p.start(0)
	var kept []string
	p.eventually("node 0 sets the messages aside", func() bool {
		kept, _ = filepath.Glob(filepath.Join(p.dirs[0], "set-aside", "group-1-*.prepares"))
		return len(kept) == 1
	})
	content, err := os.ReadFile(kept[0])
	require.NoError(t, err)
	for n := range count {
		require.Contains(t, string(content), fmt.Sprint("acknowledged message ", n))
	}
	p.ready(0)
	_, status := p.get(0, "/status")
	require.Contains(t, status, "set-aside/"+filepath.Base(kept[0]))
	require.Contains(t, p.logOf(0), "acknowledged writes are lost")
	p.stop(0)
	p.start(0) // The directory is still a data directory.
	p.ready(0)
}
