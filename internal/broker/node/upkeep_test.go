package node_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/inspect"
)

func TestForeignFilesStopNoStartAndStay(t *testing.T) {
	t.Parallel()
	p := newProcesses(t, 1)
	p.startWithTopic("s", "persisted")
	require.NoError(t, newTester(p.clients, rootPassword).sendOnce("s", "s-0-0"))
	p.stop(0)
	var foreign []string
	require.NoError(t, filepath.WalkDir(p.dirs[0], func(at string, e fs.DirEntry, err error) error {
		if err == nil && e.IsDir() && e.Name() != "incoming" {
			foreign = append(foreign, filepath.Join(at, ".nobackup"), filepath.Join(at, "backup.log"))
		}
		return err
	}))
	inner := filepath.Join(p.dirs[0], "groups", "0000000000000000", "incoming", "@eaDir")
	require.NoError(t, os.MkdirAll(inner, 0o750))
	foreign = append(foreign, filepath.Join(inner, "thumbnail"))
	for _, file := range foreign {
		require.NoError(t, os.WriteFile(file, nil, 0o400))
	}
	require.NoError(t, os.Mkdir(filepath.Join(p.dirs[0], "wal", "lost+found"), 0))
	require.NoError(t, os.Symlink("nowhere", filepath.Join(p.dirs[0], "latest")))

	_, err := inspect.Directory(p.dirs[0], wire.ClusterID{})
	require.NoError(t, err)
	p.startAll()
	p.holds(newTester(p.clients, rootPassword), "s", 0, 1)
	p.stop(0)
	for _, file := range foreign {
		assert.FileExists(t, file)
	}
}

func TestDeletedPartitionsLeaveNoFolders(t *testing.T) {
	t.Parallel()
	p := newProcesses(t, 1)
	folder := func(group int) string {
		return filepath.Join(p.dirs[0], "groups", fmt.Sprintf("%016x", group))
	}
	require.NoError(t, os.MkdirAll(filepath.Join(folder(9), "segments"), 0o750))
	p.startAll()
	assert.NoDirExists(t, folder(9), "an earlier release has left it")
	c := newTester(p.clients, rootPassword)
	require.NoError(t, c.createTopic("s", 1, "persisted"))
	require.NoError(t, c.sendOnce("s", "s-0-0"))
	p.stop(0)
	p.startAll()
	require.DirExists(t, folder(1))
	_, err := newTester(p.clients, rootPassword).do(protocol.CodeDeleteStream,
		&protocol.StreamRef{Stream: protocol.Named("s")})
	require.NoError(t, err)
	p.eventually("the folder is gone", func() bool {
		left, _ := filepath.Glob(filepath.Join(p.dirs[0], "groups", "*"))
		return !slices.Contains(left, folder(1))
	})
}
