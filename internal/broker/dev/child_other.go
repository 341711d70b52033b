//go:build !linux

package dev

import "syscall"

// childOf returns no attributes, because this system cannot kill a child when its parent dies.
func childOf() *syscall.SysProcAttr { return nil }
