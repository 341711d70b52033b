//go:build !linux

package transport

import (
	"syscall"
	"time"
)

// writeNow leaves all writes to the link's goroutine on this system.
func writeNow(uintptr, [][]byte) int { return 0 }

// tuneLink leaves the socket's options as they are on this system.
func tuneLink(syscall.RawConn, time.Duration) error { return nil }
