//go:build unix

package child

import (
	"os"
	"os/exec"
	"syscall"
)

// Shell returns a command that runs a command line in the system's shell.
func Shell(line string) *exec.Cmd { return exec.Command("/bin/sh", "-c", line) }

// isolate gives a command a process group of its own, so that kill reaches its children.
func isolate(command *exec.Cmd) { command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }

func kill(p *os.Process) {
	_ = syscall.Kill(-p.Pid, syscall.SIGKILL) // The group may be gone.
}
