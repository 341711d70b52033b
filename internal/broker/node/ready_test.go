package node_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

// largeMessages of largeBytes each fill several files of the log, so that a replica with an empty
// disk needs a state transfer.
const largeMessages, largeBytes = 48, 512 << 10

func largeMessage(n int) string { return fmt.Sprint(n, strings.Repeat("x", largeBytes)) }

// fillLarge creates a persisted topic whose partition is group 1, and fills it.
func (p *processes) fillLarge() {
	p.t.Helper()
	c := newTester(p.clients, rootPassword)
	require.NoError(p.t, c.createTopic("large", 1, "persisted"))
	for n := range largeMessages {
		require.NoError(p.t, c.sendOnce("large", largeMessage(n)))
	}
}

// requireLarge reads every message from the replica of process i.
func (p *processes) requireLarge(i int) {
	p.t.Helper()
	c := newTester(p.clients[i:i+1], rootPassword)
	for n := range largeMessages {
		messages, err := c.poll("large", 0, uint64(n), 1)
		require.NoError(p.t, err)
		require.True(p.t, len(messages) == 1 && messages[0] == largeMessage(n), "message %d", n)
	}
}

// An operator replaces each disk as soon as the node before it is ready.
func TestReplacingEveryDiskInTurnOnReadyLosesNothing(t *testing.T) {
	t.Parallel()
	p := started(t, 3)
	p.fillLarge()
	committed := p.groupAt(int(p.group(0, 1).Primary), 1).CommitMin
	for i := range 3 {
		p.replace(i)
		p.startReady(i)
		require.GreaterOrEqual(t, p.groupAt(i, 1).CommitMin, committed, "node %d is ready", i)
	}
	p.requireLarge(0)
}

// A node that was down while a partition was created and filled starts that replica with an empty
// log in status normal. For node 0 the replica is even the primary of its view.
func TestANodeIsNotReadyWithoutAPartitionThatItMissed(t *testing.T) {
	t.Parallel()
	for _, absent := range []int{0, 2} {
		t.Run(fmt.Sprint("node ", absent), func(t *testing.T) {
			t.Parallel()
			p := started(t, 3)
			p.kill(absent)
			c := newTester(p.clients, rootPassword)
			require.NoError(t, c.createTopic("missed", 1, "persisted"))
			for n := range 10 {
				require.NoError(t, c.sendOnce("missed", fmt.Sprint(n)))
			}
			committed := p.groupAt(int(p.group(1, 1).Primary), 1).CommitMin
			p.startReady(absent)
			require.GreaterOrEqual(t, p.groupAt(absent, 1).CommitMin, committed)
		})
	}
}

func TestANodeWithACorruptSegmentSaysSoAndIsNotReady(t *testing.T) {
	t.Parallel()
	p := newProcesses(t, 1)
	c := p.startWithTopic("large", "persisted")
	require.NoError(t, c.sendOnce("large", largeMessage(0)))
	p.stop(0)
	p.startReady(0)
	segments, err := filepath.Glob(filepath.Join(p.dirs[0], datadir.Segments(1), "*.log"))
	require.NoError(t, err)
	require.Len(t, segments, 1)
	f, err := os.OpenFile(segments[0], os.O_WRONLY, 0)
	require.NoError(t, err)
	_, err = f.WriteAt([]byte("y"), largeBytes/2)
	require.NoError(t, err)
	require.NoError(t, f.Close())

	c = newTester(p.clients, rootPassword)
	_, err = c.do(protocol.CodeStats, nil) // It logs in.
	require.NoError(t, err)
	c.limit = 200 * time.Millisecond
	_, err = c.poll("large", 0, 0, 1)
	require.Error(t, err)
	code, body := p.get(0, "/readyz")
	require.Equal(t, http.StatusServiceUnavailable, code)
	require.Contains(t, body, "group 1: a segment or snapshot is corrupt")
	code, _ = p.get(0, "/readyz?check=serving")
	require.Equal(t, http.StatusOK, code)
	code, _ = p.get(0, "/readyz?check=other")
	require.Equal(t, http.StatusBadRequest, code)
	require.Contains(t, p.logOf(0), "a segment is corrupt")
}

// logOf returns all that process i has logged, in all its runs.
func (p *processes) logOf(i int) string { return p.nodes[i].Log() }
