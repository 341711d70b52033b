package tracemerge

import (
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/traces"
)

// Open opens the traces of some nodes. The caller must [Close] them.
func Open(paths []string) ([]File, error) {
	var files []File
	for _, path := range paths {
		reader, err := traces.Open(path)
		if err != nil {
			return nil, multierr.Combine(err, Close(files))
		}
		files = append(files, File{Path: path, Reader: reader})
	}
	return files, nil
}

// Close closes the files that [Open] has returned.
func Close(files []File) (err error) {
	for _, f := range files {
		err = multierr.Combine(err, f.Reader.Close())
	}
	return err
}
