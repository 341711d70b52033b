//go:build unix

package child

import (
	"os"
	"os/exec"
	"syscall"
	"time"
)

// Shell returns a command that runs a command line in the system's shell.
func Shell(line string) *exec.Cmd { return exec.Command("/bin/sh", "-c", line) }

// isolate gives a command a process group of its own, so that kill reaches its children.
func isolate(command *exec.Cmd) { command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }

func kill(p *os.Process) {
	_ = syscall.Kill(-p.Pid, syscall.SIGKILL) // The group may be gone.
}

// terminate sends SIGTERM to a program and its children, and waits a while for all of them to end.
func terminate(p *os.Process, limit time.Duration) {
	const pause = 50 * time.Millisecond
	err := syscall.Kill(-p.Pid, syscall.SIGTERM)
	for ; err == nil && limit > 0; limit -= pause {
		time.Sleep(pause) //nolint:forbidigo // Real processes.
		err = syscall.Kill(-p.Pid, 0)
	}
}
