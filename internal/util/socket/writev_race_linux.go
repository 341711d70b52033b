//go:build race

package socket

import "golang.org/x/sys/unix"

// Writev makes one vectored write to a non-blocking socket, in a way that the race detector sees.
// It returns the number of bytes written, which is 0 after an error.
func Writev(socket uintptr, parts [][]byte) int {
	n, _ := unix.Writev(int(socket), parts)
	return max(n, 0)
}
