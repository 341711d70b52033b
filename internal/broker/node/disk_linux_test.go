package node_test

import (
	"fmt"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// smallDisk mounts a disk of so many bytes, and 400 inodes.
func smallDisk(t *testing.T, bytes int) string {
	t.Helper()
	directory := t.TempDir()
	err := syscall.Mount("tmpfs", directory, "tmpfs", 0, fmt.Sprintf("size=%d,nr_inodes=400", bytes))
	if err != nil {
		t.Skipf("no small disk can be mounted here: %v", err)
	}
	t.Cleanup(func() { require.NoError(t, syscall.Unmount(directory, syscall.MNT_DETACH)) })
	return directory
}

// bindMount mounts a directory over itself, and returns a function that replaces that mount by a
// new one.
func bindMount(t *testing.T, directory string) (remount func()) {
	t.Helper()
	if err := syscall.Mount(directory, directory, "", syscall.MS_BIND, ""); err != nil {
		t.Skipf("nothing can be mounted here: %v", err)
	}
	t.Cleanup(func() { require.NoError(t, syscall.Unmount(directory, syscall.MNT_DETACH)) })
	return func() {
		require.NoError(t, syscall.Unmount(directory, syscall.MNT_DETACH))
		require.NoError(t, syscall.Mount(directory, directory, "", syscall.MS_BIND, ""))
	}
}
