package spawn

import (
	"os/exec"
	"syscall"
)

// endWithParent makes the kernel kill a process when the test binary dies. A test that times out or
// is killed runs no cleanup.
func endWithParent(command *exec.Cmd) {
	if command.SysProcAttr == nil {
		command.SysProcAttr = &syscall.SysProcAttr{}
	}
	command.SysProcAttr.Pdeathsig = syscall.SIGKILL
}
