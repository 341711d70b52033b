package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"sync/atomic"
	"syscall"
)

// Most commands print without looking at errors. [Run] therefore watches standard output for all of
// them, so that no command passes after its output was lost, as on a full disk.

// ErrUnwritten reports that standard output has refused a write. A closed pipe does not count,
// because its reader has chosen to stop.
var ErrUnwritten = errors.New("the output could not be written")

// watchedOutput remembers the first failed write. It refuses all later ones, so that the output
// has no gap in its middle.
type watchedOutput struct {
	to      io.Writer
	failure atomic.Pointer[error]
}

// Write implements io.Writer.
func (w *watchedOutput) Write(p []byte) (int, error) {
	if err := w.err(); err != nil {
		return 0, err
	}
	n, err := w.to.Write(p)
	if err != nil && !errors.Is(err, syscall.EPIPE) {
		err = fmt.Errorf("%w: %w", ErrUnwritten, err)
		w.failure.Store(&err)
	}
	return n, err
}

func (w *watchedOutput) err() error {
	if failure := w.failure.Load(); failure != nil {
		return *failure
	}
	return nil
}

// Unwritten returns an [ErrUnwritten] if a write to standard output has failed, and otherwise nil.
func (e *Env) Unwritten() error {
	if w, is := e.Data().(*watchedOutput); is {
		return w.err()
	}
	return nil
}

// FileOf returns the file behind a stream of an [Env], if it has one.
func FileOf(w io.Writer) (*os.File, bool) {
	if watched, is := w.(*watchedOutput); is {
		w = watched.to
	}
	file, is := w.(*os.File)
	return file, is
}
