//go:build !race

package socket

import (
	"syscall"
	"unsafe"
)

// Writev makes one vectored write to a non-blocking socket, without telling the scheduler. It
// returns the number of bytes written, which is 0 after an error.
func Writev(socket uintptr, parts [][]byte) int {
	vectors := make([]syscall.Iovec, 0, 16)
	for _, part := range parts {
		vector := syscall.Iovec{Base: unsafe.SliceData(part)}
		vector.SetLen(len(part))
		vectors = append(vectors, vector)
	}
	n, _, errno := syscall.RawSyscall(syscall.SYS_WRITEV, socket,
		uintptr(unsafe.Pointer(unsafe.SliceData(vectors))), uintptr(len(vectors)))
	if errno != 0 {
		return 0
	}
	return int(n)
}
