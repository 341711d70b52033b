package node

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheLargestCauseIsOneThatAnOperatorCanChange(t *testing.T) {
	t.Parallel()
	for want, d := range map[string]DiskStatus{
		"messages": {TotalBytes: 100, ReserveBytes: 60, MessageBytes: 30, WALBytes: 10},
		"wal":      {TotalBytes: 100, FreeBytes: 50, MessageBytes: 10, WALBytes: 30},
		"pinned":   {TotalBytes: 100, MessageBytes: 40, PinnedBytes: 50},
		"fetched":  {TotalBytes: 100, MessageBytes: 40, FetchedBytes: 50},
		"other":    {TotalBytes: 100, MessageBytes: 40, WALBytes: 10},
	} {
		assert.Equal(t, want, d.largestCause().name)
	}
}

func TestASparseFileIsNoReserve(t *testing.T) {
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("a node holds a reserve only on Linux")
	}
	const wanted = 1 << 20
	for name, c := range map[string]struct {
		allocate func(*os.File, int64) (int64, error)
		held     int64
		warns    bool
	}{
		"blocks": {allocate, wanted, false},
		"sparse": {func(file *os.File, bytes int64) (int64, error) {
			require.NoError(t, file.Truncate(bytes))
			held, _ := allocate(file, 0) // That allocates nothing, and counts the blocks.
			return held, nil
		}, 0, true},
		"no call": {func(*os.File, int64) (int64, error) { return 0, syscall.EOPNOTSUPP }, 0, true},
		"no room": {func(*os.File, int64) (int64, error) { return 4096, syscall.ENOSPC }, 4096, false},
	} {
		file, err := os.Create(filepath.Join(t.TempDir(), "reserve"))
		require.NoError(t, err)
		var out bytes.Buffer
		n, r := &Node{log: slog.New(slog.NewTextHandler(&out, nil))}, reserve{file: file}
		r.allocate = c.allocate
		n.refill(&r, wanted)
		assert.Equal(t, c.held, n.reserved.Load(), name)
		assert.Equal(t, c.warns, strings.Contains(out.String(), "has no reserve"), name)
		assert.Equal(t, c.warns, r.isUnsupported, name)
		require.NoError(t, file.Close())
	}
}

func TestALabelHasNoControlCharacter(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		`café "1"`: `café "1"`, "a\x1b[2J\r": `a\x1b[2J\r`, "a\xff\u202e": `a\xff\u202e`,
		`a\x1b`: `a\\x1b`, `a\"`: `a\\"`,
	} {
		assert.Equal(t, want, labelText(name))
	}
}
