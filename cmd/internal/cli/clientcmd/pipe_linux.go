package clientcmd

import (
	"io"
	"os"

	"golang.org/x/sys/unix"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

// pipeState returns how many bytes the reader of a pipe has not taken, and whether it has gone.
// Any other output has no unread bytes and is never closed.
func pipeState(w io.Writer) (unread int, closed bool) {
	file, ok := cli.FileOf(w)
	if !ok {
		return 0, false
	}
	if info, err := file.Stat(); err != nil || info.Mode()&os.ModeNamedPipe == 0 {
		return 0, false
	}
	// The count comes second, so it is final if the reader has gone.
	fd := int(file.Fd())
	state := []unix.PollFd{{Fd: int32(fd)}}
	_, _ = unix.Poll(state, 0)                     // If it fails, the reader counts as present.
	unread, _ = unix.IoctlGetInt(fd, unix.TIOCINQ) // Linux has this count for every pipe.
	return unread, state[0].Revents&unix.POLLERR != 0
}
