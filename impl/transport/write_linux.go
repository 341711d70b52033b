package transport

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// tryWrite writes as much as the socket takes without waiting, and returns the number of bytes. It
// reports no error, because the write of the remainder meets the same one.
func tryWrite(conn syscall.RawConn, parts [][]byte) (n int) {
	_ = conn.Control(func(socket uintptr) { n, _ = unix.Writev(int(socket), parts) })
	return max(n, 0)
}
