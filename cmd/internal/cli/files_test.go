package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// What is looked at before the search is not changed by the look.
func TestFilesToWriteAreTriedAndLeftAlone(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	fresh := filepath.Join(folder, "fresh")
	require.NoError(t, Writable(fresh))
	require.NoError(t, Replaceable(fresh))
	require.NoFileExists(t, fresh)
	old := filepath.Join(t.TempDir(), "old")
	require.NoError(t, os.WriteFile(old, []byte("text"), 0o600))
	require.NoError(t, Writable(old))
	require.NoError(t, Replaceable(old))
	text, err := os.ReadFile(old)
	require.NoError(t, err)
	require.Equal(t, "text", string(text))
	entries, err := os.ReadDir(folder)
	require.NoError(t, err)
	require.Empty(t, entries)
	require.NoError(t, Writable(os.DevNull), "a device is written, not replaced")
	require.Error(t, Replaceable(os.DevNull))
	require.EqualError(t, Writable(filepath.Join(fresh, "x")),
		"cannot be written: no such file or directory")
}
