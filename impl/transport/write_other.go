//go:build !linux

package transport

import "syscall"

// tryWrite leaves all writes to the link's goroutine on this system.
func tryWrite(syscall.RawConn, [][]byte) int { return 0 }
