package dev

import "syscall"

// childOf returns the attributes of a child process. The child gets its own process group, so that
// Ctrl-C reaches only the parent, which then stops the children cleanly. The kernel kills the child
// if the parent dies.
func childOf() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
