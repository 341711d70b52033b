package marker

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

const kindBytes, magicBytes, checksumBytes = 3, 4, 16

// ErrUnknownVersion reports an intact file that a newer release has written.
var ErrUnknownVersion = errors.New("run the release that has written it, or a newer one")

// Format describes one kind of file.
type Format struct {
	// Magic has four bytes, of which the last is the version.
	Magic string
	// BodyBytes is the size of each body, or 0 if that varies. A file of a fixed size is overwritten
	// in place, so any bytes after its checksum are left over, and do not count.
	BodyBytes int
}

// Content is what [Format.Read] has found. Its zero value stands for a missing file.
type Content struct {
	// Body is empty unless the file is intact.
	Body []byte
	// IsCorrupt is set if the file has a wrong checksum, or is a file of another kind.
	IsCorrupt bool
}

// Encode returns the bytes of a file.
func (f Format) Encode(body []byte) []byte { return withChecksum(append([]byte(f.Magic), body...)) }

// Read reads a file.
//
// Errors: [ErrUnknownVersion]; disk errors.
func (f Format) Read(disk storage.Disk, name string) (Content, error) {
	file, err := storage.ReadFile(disk, name)
	if errors.Is(err, fs.ErrNotExist) {
		return Content{}, nil
	} else if err != nil {
		return Content{}, err
	}
	if f.BodyBytes > 0 && !isIntact(file) {
		file = file[:min(len(file), magicBytes+f.BodyBytes+checksumBytes)]
	}
	if !isIntact(file) || string(file[:kindBytes]) != f.Magic[:kindBytes] {
		return Content{IsCorrupt: true}, nil
	}
	if found := string(file[:magicBytes]); found != f.Magic {
		return Content{}, fmt.Errorf("%s has the unknown format %q, expected %q: %w", name, found,
			f.Magic, ErrUnknownVersion)
	}
	body := file[magicBytes : len(file)-checksumBytes]
	if f.BodyBytes > 0 && len(body) != f.BodyBytes {
		return Content{IsCorrupt: true}, nil
	}
	return Content{Body: body}, nil
}

func withChecksum(b []byte) []byte { return u128.Append(bytes.Clone(b), wire.ChecksumOf(b)) }

func isIntact(file []byte) bool {
	return len(file) >= magicBytes+checksumBytes &&
		bytes.Equal(file, withChecksum(file[:len(file)-checksumBytes]))
}
