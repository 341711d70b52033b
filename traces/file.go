package traces

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/klauspost/compress/zstd"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/util/input"
)

const zstdSuffix = ".zst"

// Open opens a trace for reading one event at a time and checks its header. The path may be a
// pipe, or "-" for standard input. The caller closes the reader.
func Open(path string) (*Reader, error) {
	text, err := input.Open(path)
	if err != nil {
		return nil, fmt.Errorf("open trace: %w", err)
	}
	reader, err := newReader(text, path)
	if err != nil {
		return nil, multierr.Combine(err, text.Close())
	}
	reader.close = text.Close
	return reader, nil
}

// ReadFile reads and checks a whole trace that [Open] accepts. It stops with an error if ctx ends.
// With an error it returns no trace, not even the events before a bad line.
func ReadFile(ctx context.Context, path string) (_ *Trace, err error) {
	reader, err := Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { err = multierr.Combine(err, reader.Close()) }()
	t := &Trace{Header: reader.Header(), Path: path}
	for ctx.Err() == nil {
		event, err := reader.Next()
		if errors.Is(err, io.EOF) {
			return t, nil
		}
		if err != nil {
			return nil, err
		}
		t.Events = append(t.Events, event)
	}
	return nil, fmt.Errorf("read trace %s: %w", path, ctx.Err())
}

// Create opens a trace file for writing one event at a time, and writes the header. The trace is
// compressed if the name ends in .zst. It goes to a temporary file, which replaces path when Close
// succeeds. If path is not a regular file, such as /dev/stdout, Create writes to it directly.
func Create(path string, h Header) (*Writer, error) {
	file, finish, err := createFile(path)
	if err != nil {
		return nil, fmt.Errorf("create trace: %w", err)
	}
	var sink io.Writer = file
	if strings.HasSuffix(path, zstdSuffix) {
		// With one goroutine, equal traces compress to equal bytes. A small window keeps a small trace
		// cheap.
		encoder, err := zstd.NewWriter(file, zstd.WithEncoderConcurrency(1),
			zstd.WithWindowSize(1<<20), zstd.WithLowerEncoderMem(true))
		if err != nil {
			return nil, multierr.Combine(fmt.Errorf("create trace %s: %w", path, err), finish(false))
		}
		sink = encoder
		finishFile := finish
		finish = func(keep bool) error {
			if !keep {
				return finishFile(false) // The encoder has no goroutine to stop.
			}
			err := encoder.Close()
			return multierr.Combine(err, finishFile(err == nil))
		}
	}
	writer := newWriter(sink, path)
	writer.finish = finish
	if err := writer.writeHeader(h); err != nil {
		return nil, multierr.Combine(err, writer.Abort())
	}
	return writer, nil
}

// WriteFile writes a whole trace, compressed if the name ends in .zst, as [Create] does. It numbers
// the steps itself. After an error, an existing regular file at path is unchanged.
func WriteFile(path string, t *Trace) error {
	writer, err := Create(path, t.Header)
	if err != nil {
		return err
	}
	for _, event := range t.Events {
		if err := writer.Write(event); err != nil {
			return multierr.Combine(err, writer.Abort())
		}
	}
	return writer.Close()
}

// createFile opens a temporary file beside path. finish closes it and, if keep is
// set, renames it to path; otherwise it removes it.
func createFile(path string) (file *os.File, finish func(keep bool) error, err error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		// A device or a pipe must not be replaced by a file.
		file, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			return nil, nil, err
		}
		return file, func(bool) error { return file.Close() }, nil
	}
	file, err = os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".*.tmp")
	if err != nil {
		return nil, nil, err
	}
	return file, func(keep bool) error {
		var err error
		if keep {
			err = file.Chmod(0o644) // CreateTemp has set the mode 0600.
		}
		err = multierr.Combine(err, file.Close())
		if keep && err == nil {
			err = os.Rename(file.Name(), path)
		}
		if !keep || err != nil {
			err = multierr.Combine(err, os.Remove(file.Name()))
		}
		return err
	}, nil
}
