package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/util/input"
)

// SameFile reports whether two paths are one file, so that writing one would destroy the
// other. A file that does not exist yet is known by its path.
func SameFile(a, b string) bool {
	one, errOne := os.Stat(a)
	other, errOther := os.Stat(b)
	if errOne == nil && errOther == nil {
		return os.SameFile(one, other)
	}
	return filepath.Clean(a) == filepath.Clean(b)
}

// Writable returns why a file cannot be written, nil if it can. The file stays as it is:
// one that does not exist is made and removed again. What is no file, such as a pipe, is
// not tried.
func Writable(path string) error {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return nil
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	fresh := err == nil
	if errors.Is(err, fs.ErrExist) {
		file, err = os.OpenFile(path, os.O_WRONLY, 0)
	}
	if err != nil {
		return bare(err)
	}
	err = file.Close()
	if fresh {
		err = multierr.Combine(err, os.Remove(path))
	}
	return err
}

// Replaceable returns why a file cannot be replaced by one that is written beside it, nil
// if it can.
func Replaceable(path string) error {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return errors.New("found a device or pipe, expected a file")
	}
	file, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*")
	if err != nil {
		return bare(err)
	}
	return multierr.Combine(file.Close(), os.Remove(file.Name()))
}

// bare is an error of a file without the path, which the flag's message has.
func bare(err error) error {
	if of, ok := errors.AsType[*fs.PathError](err); ok {
		return fmt.Errorf("cannot be written: %w", of.Err)
	}
	return err
}

// Expand replaces each folder among the arguments by its files with one of the suffixes.
func Expand(arguments []string, kind string, suffixes []string) ([]string, error) {
	var files []string
	for _, argument := range arguments {
		if argument == input.Stdin {
			files = append(files, argument)
			continue
		}
		info, err := os.Stat(argument)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", kind, err)
		}
		if !info.IsDir() {
			files = append(files, argument)
			continue
		}
		found, err := FilesIn(argument, suffixes)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", kind, err)
		}
		if len(found) == 0 {
			return nil, fmt.Errorf("read %s: found none in folder %s, expected files named *%s", kind,
				argument, strings.Join(suffixes, " or *"))
		}
		files = append(files, found...)
	}
	return files, nil
}

// FilesIn lists the files of a folder, and of folders in it, whose names end in one of
// the suffixes.
func FilesIn(folder string, suffixes []string) ([]string, error) {
	var found []string
	err := filepath.WalkDir(folder, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		if slices.ContainsFunc(suffixes, func(s string) bool { return strings.HasSuffix(path, s) }) {
			found = append(found, path)
		}
		return nil
	})
	return found, err
}
