//go:build !linux

package node_test

import "testing"

// smallDisk needs a system whose way to mount one is known.
func smallDisk(t *testing.T, _ int) string {
	t.Helper()
	t.Skip("no small disk can be mounted on this system")
	return ""
}

// bindMount skips the test.
func bindMount(t *testing.T, _ string) (remount func()) {
	t.Helper()
	t.Skip("only Linux has bind mounts")
	return nil
}
