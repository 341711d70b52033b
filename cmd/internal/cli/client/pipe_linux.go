package client

import (
	"context"
	"io"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// readerLimit bounds the wait for the reader of a pipe, which may read only after the command ends.
const readerLimit = 5 * time.Second

// awaitReader waits until the reader of a pipe has taken what was written to it. A write succeeds
// as soon as the pipe's buffer has room, also if the reader then exits without reading it.
//
// Errors: [syscall.EPIPE] if the reader has exited and left bytes behind; the context's.
func awaitReader(ctx context.Context, w io.Writer) error {
	file, ok := w.(*os.File)
	if !ok {
		return nil
	}
	if info, err := file.Stat(); err != nil || info.Mode()&os.ModeNamedPipe == 0 {
		return nil //nolint:nilerr // It is no pipe, as far as anybody can tell.
	}
	fd := int(file.Fd())
	for deadline := time.Now().Add(readerLimit); time.Now().Before(deadline); {
		state := []unix.PollFd{{Fd: int32(fd)}}
		_, _ = unix.Poll(state, 0) // If it fails, the reader counts as present.
		unread, err := unix.IoctlGetInt(fd, unix.TIOCINQ)
		switch {
		case err != nil || unread == 0:
			return nil //nolint:nilerr // Without the count, a successful write has to do.
		case state[0].Revents&unix.POLLERR != 0:
			return syscall.EPIPE
		case !sleep(ctx, time.Millisecond):
			return context.Cause(ctx)
		}
	}
	return nil
}
