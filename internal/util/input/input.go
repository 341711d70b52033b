package input

import (
	"errors"
	"fmt"
	"io"
	"os"

	"go.uber.org/multierr"
)

// Stdin is the path that stands for standard input.
const Stdin = "-"

// ReadFileMax is the largest text that [ReadFile] returns, in bytes after decompression.
const ReadFileMax = 16 << 20

// Open opens a file, a pipe or [Stdin] and returns its text as [Decode] does.
func Open(path string) (io.ReadCloser, error) {
	file, err := openRaw(path)
	if err != nil {
		return nil, err
	}
	return struct {
		io.Reader
		io.Closer
	}{Decode(file), file}, nil
}

func openRaw(path string) (io.ReadCloser, error) {
	if path == Stdin {
		return io.NopCloser(os.Stdin), nil
	}
	return os.Open(path)
}

// ReadFile returns the whole text of a small file that [Open] accepts. Errors name the path.
func ReadFile(path string) (string, error) {
	file, err := Open(path)
	if err != nil {
		return "", err
	}
	text, err := io.ReadAll(io.LimitReader(file, ReadFileMax+1))
	var corrupt *CorruptError
	if err = multierr.Combine(err, file.Close()); errors.As(err, &corrupt) {
		return "", fmt.Errorf("%s: %w", path, err)
	} else if err != nil {
		return "", err
	}
	if len(text) > ReadFileMax {
		return "", fmt.Errorf("%s: the text is larger than the limit of %d MiB", path,
			ReadFileMax>>20)
	}
	return string(text), nil
}

// Spool returns the path of a regular file with the content of path, for callers that read
// twice. It copies a pipe or [Stdin] to a temporary file, which remove deletes.
func Spool(path string) (regular string, remove func(), err error) {
	if info, err := os.Stat(path); path != Stdin && (err != nil || info.Mode().IsRegular()) {
		return path, func() {}, nil // The caller's Open reports a missing file.
	}
	from, err := openRaw(path)
	if err != nil {
		return "", nil, err
	}
	to, err := os.CreateTemp("", "viewstamp-input-*")
	if err != nil {
		return "", nil, multierr.Combine(err, from.Close())
	}
	remove = func() { _ = os.Remove(to.Name()) } // A leftover temporary file does no harm.
	_, err = io.Copy(to, from)
	if err = multierr.Combine(err, to.Close(), from.Close()); err != nil {
		remove()
		return "", nil, err
	}
	return to.Name(), remove, nil
}
