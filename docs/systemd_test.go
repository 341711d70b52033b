//go:build unix

package docs

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// systemdShell is root's shell in a container that runs systemd. The container has this
// machine's /usr read-only, everything else in memory, and no network but its own loopback.
// It needs root and systemd-nspawn, which Debian has in systemd-container.
func systemdShell(t *testing.T) *shell {
	t.Helper()
	dir, env := checkout(t), environment(t)
	root, err := filepath.Abs("..")
	require.NoError(t, err)
	container := exec.Command("systemd-nspawn", "--directory=/", "--volatile=yes", "--boot",
		"--private-network", "--register=no", "--keep-unit", "--link-journal=no",
		"--console=pipe", fmt.Sprint("--machine=viewstamp-docs-", os.Getpid()),
		"--tmpfs=/usr/local/bin", "--bind-ro=/etc/pam.d", "--bind-ro=/etc/security",
		"--bind-ro="+root, "--bind-ro="+binDir,
		"--bind="+filepath.Dir(dir), // The parent of all temporary directories of this test.
		"--", "systemd.firstboot=off", "systemd.unit=basic.target",
		"systemd.mask=systemd-networkd-wait-online.service")
	container.Stdout, container.Stderr = t.Output(), t.Output()
	require.NoError(t, container.Start())
	t.Cleanup(func() {
		_ = container.Process.Signal(syscall.SIGTERM) // It may have failed to start.
		_ = container.Wait()
	})
	var enter []string
	require.Eventually(t, func() bool {
		// The container's systemd is the only child that stays.
		pid, _ := os.ReadFile(fmt.Sprintf("/proc/%[1]d/task/%[1]d/children", container.Process.Pid))
		pid1 := strings.TrimSpace(string(pid))
		// Until the child has become systemd, its root may still be that of this machine.
		if name, _ := os.ReadFile("/proc/" + pid1 + "/comm"); string(name) != "systemd\n" {
			return false
		}
		enter = []string{"nsenter", "--all", "--target", pid1, "env", "--chdir", dir}
		booted := append(enter[1:len(enter):len(enter)], "systemctl", "is-active", "basic.target")
		return exec.CommandContext(t.Context(), enter[0], booted...).Run() == nil
	}, time.Minute, 200*time.Millisecond, "the container did not boot")
	return startShell(t, dir, env, placeLimit, enter...)
}
