package tracefile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/runtime/process"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/traces"
)

// sizeCheckEvents is the number of events between two checks of the file's size.
const sizeCheckEvents = 1024

// file is a trace of bounded size: a record of a node's protocol events, for validation against the
// specification. When it is larger than its limit, it is renamed to *.old, and a new file continues
// it. One goroutine at a time may use it.
type file struct {
	path string
	// header is the header that a new file gets.
	header traces.Header
	// limit is the size in bytes at which the file is renamed.
	limit int64
	to    *traces.Writer
	// lock keeps out a second writer, whose events this process would overwrite. It is nil if the file
	// could not be locked.
	lock io.Closer
	// lastAt is the time of the last event. Times strictly increase.
	lastAt int64
	// writes counts the events that this process has written.
	writes int
}

// openFile continues or creates a file. An existing file keeps its version of the trace format. If
// that version has no choices, openFile renames the file to *.old and starts a new one.
func openFile(c *Config) (*file, error) {
	// The file and its predecessor, *.old, each get half of MaxBytes.
	f := &file{path: c.Path, header: record.NodeHeader(c.Founders, c.Spec), limit: c.MaxBytes / 2}
	f.header.Version = traces.VersionReports
	if c.Served {
		f.header.Continues = 1 // The trace begins in mid-run, after an unknown number of events.
	}
	if err := f.open(f.header); err != nil {
		return nil, err
	}
	found, err := readHeader(f.path)
	if err == nil && found.Version < traces.VersionChoices {
		err = f.rotate(0)
	}
	if err != nil {
		return nil, multierr.Combine(err, f.abort())
	}
	return f, nil
}

// open creates the file if necessary, locks it, and opens it for appending. It fails if another
// process holds the lock. It ignores other errors of locking, so that a file system without locks
// can still hold a trace.
func (f *file) open(header traces.Header) error {
	if err := checkRegular(f.path); err != nil {
		return err
	}
	created, err := os.OpenFile(f.path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return fmt.Errorf("append to trace: %w", err)
	}
	if err := created.Close(); err != nil {
		return err
	}
	switch lock, err := process.LockDirectory(f.path); { // It can lock a file as well.
	case errors.Is(err, process.ErrBusy):
		return fmt.Errorf("append to trace %s: a running node records in it; stop that node first",
			f.path)
	case err == nil:
		f.lock = lock
	}
	to, err := traces.Append(f.path, header)
	if err != nil {
		return multierr.Combine(err, f.unlock())
	}
	f.to = to
	return nil
}

func (f *file) unlock() error {
	lock := f.lock
	if lock == nil {
		return nil
	}
	f.lock = nil
	return lock.Close()
}

// Check returns an error if a recording could not begin at a path: the file cannot be created, is
// not writable, or is no trace. It leaves nothing changed, and accepts an empty path.
func Check(path string) error {
	if path == "" {
		return nil
	}
	if err := checkRegular(path); err != nil {
		return err
	}
	writable, err := os.OpenFile(path, os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return checkCreation(path)
	}
	if err != nil {
		return err
	}
	info, err := writable.Stat()
	if err := multierr.Combine(err, writable.Close()); err != nil || info.Size() == 0 {
		return err
	}
	_, err = readHeader(path)
	if bad, ok := errors.AsType[*traces.FormatError](err); ok && bad.Truncated {
		return nil // A recording replaces a header that a crash has cut off.
	}
	return err
}

// checkRegular refuses a device, a pipe or a directory. A recording reads its file back, truncates
// it and renames it.
func checkRegular(path string) error {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a regular file; name a file, or none to record nothing", path)
	}
	return nil
}

// checkCreation creates and removes a file beside path. Permissions alone do not show whether that
// works: not even root can create a file in /proc.
func checkCreation(path string) error {
	probe, err := os.CreateTemp(filepath.Dir(path), ".check")
	if failed, is := errors.AsType[*fs.PathError](err); is {
		return &fs.PathError{Op: "create", Path: path, Err: failed.Err}
	} else if err != nil {
		return err
	}
	return multierr.Combine(probe.Close(), os.Remove(probe.Name()))
}

func readHeader(path string) (traces.Header, error) {
	reader, err := traces.Open(path)
	if err != nil {
		return traces.Header{}, err
	}
	return reader.Header(), reader.Close()
}

func (f *file) write(e traces.Event) error {
	if !e.FitsVersion(f.to.Version()) {
		return nil
	}
	f.lastAt = max(f.lastAt+1, time.Now().UnixNano())
	e.At = f.lastAt
	err := multierr.Combine(f.to.Write(e), f.to.Flush())
	f.writes++
	if err == nil && f.writes%sizeCheckEvents == 0 {
		err = f.rotate(f.limit)
	}
	return err
}

// rotate starts a new file if the current one is larger than limit, or is missing.
func (f *file) rotate(limit int64) error {
	info, err := os.Stat(f.path)
	switch {
	case errors.Is(err, fs.ErrNotExist): // Another program has removed it.
	case err != nil:
		return err
	case info.Size() <= limit:
		return nil
	}
	header := f.header
	header.Continues = max(header.Continues, f.to.Steps())
	if err := f.close(); err != nil {
		return err
	}
	if info != nil {
		if err := os.Rename(f.path, f.path+".old"); err != nil {
			return err
		}
	}
	return f.open(header)
}

func (f *file) close() error { return multierr.Combine(f.to.Close(), f.unlock()) }

func (f *file) abort() error { return multierr.Combine(f.to.Abort(), f.unlock()) }
