//go:build unix

package vsrtest

import (
	"os"
	"os/exec"
	"syscall"
)

// shell returns a command in a process group of its own, so that kill reaches its children.
func shell(line string) *exec.Cmd {
	command := exec.Command("/bin/sh", "-c", line)
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return command
}

func kill(p *os.Process) {
	_ = syscall.Kill(-p.Pid, syscall.SIGKILL) // The group may be gone.
}
