package node

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/process"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// FormatHalf leaves what a crash in Format can leave.
func FormatHalf(t *testing.T, directory, cluster string) {
	t.Helper()
	disk, err := storage.OpenDirectory(directory)
	require.NoError(t, err)
	_, err = superblock.Format(disk, datadir.Superblock, wire.ClusterIDOf(cluster), datadir.Log)
	require.NoError(t, err)
	require.NoError(t, disk.Close())
}

// Disk is that of a process.
type Disk = process.Disk

// StartOn is Start on another disk than that of the operating system.
func StartOn(
	config Config, log *slog.Logger, open func(directory string) (Disk, error),
) (*Node, error) {
	return start(config, log, open)
}

// Work is what a worker gets from the log's lane.
func (n *Node) Work() error {
	_, err := n.storage.Work(replica.WALQueue)
	return err
}

// Lock takes a directory as a process does, and returns what lets it go.
func Lock(t *testing.T, directory string) func() {
	t.Helper()
	d, err := process.LockDirectory(directory)
	require.NoError(t, err)
	return func() { require.NoError(t, d.Close()) }
}

// Flood delivers a prepare count times while its shard is busy, and returns how many bytes of them
// wait in the inbox.
func (n *Node) Flood(t *testing.T, p *wire.Prepare, count int) (waiting int64) {
	t.Helper()
	s := n.process.ShardOf(p.Header.Group)
	require.NoError(t, s.Do(t.Context(), func() {
		for range count {
			n.broker.Receive(0, p)
		}
		waiting = s.InboxBytes()
	}))
	require.NoError(t, s.Do(t.Context(), func() {}))
	require.Zero(t, s.InboxBytes())
	return waiting
}
