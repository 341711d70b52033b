package wal

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// To recovery, a log in an unknown version of the format looks like damage. This file recognizes
// such a log before anything is written, so that starting the wrong build destroys no data.

// VersionError reports a log in another version of the format. Recovery must refuse such a log,
// because it would mistake the batches for damage and erase them.
type VersionError struct {
	// Path is the file in which a batch of that version verifies.
	Path string
	// Version is the last character of the magic there.
	Version byte
}

// Error names the version found, the version expected and the remedy.
func (e *VersionError) Error() string {
	return fmt.Sprintf("%s has version %q of the log's format, expected %q: start the build "+
		"that wrote it, or "+advice.ReplaceDirectory, e.Path, e.Version, magic[len(magic)-1])
}

// otherVersion returns the version of the first batch of a file, if this build cannot read that
// version and the header verifies. The checksum distinguishes another version from a damaged magic.
//
// The header's checksum field may hold either of two values. It normally covers the header alone.
// In early builds of version 1 it covered the header followed by the checksum of the index.
func otherVersion(b []byte) (version byte, found bool) {
	const named = len(magic) - 1
	if len(b) < headerBytes || string(b[:named]) != magic[:named] || hasMagic(b) {
		return 0, false
	}
	sum := u128.Get[wire.Checksum](b[offsetChecksum:])
	if sum == wire.ChecksumOf(b[:offsetChecksum]) {
		return b[named], true
	}
	end := headerBytes + int64(binary.LittleEndian.Uint32(b[4:]))*indexBytes
	if end > int64(len(b)) {
		return 0, false
	}
	var both [headerBytes]byte
	copy(both[:], b[:offsetChecksum])
	u128.Put(both[offsetChecksum:], wire.Uint128(wire.ChecksumOf(b[headerBytes:end])))
	return b[named], sum == wire.ChecksumOf(both[:])
}

// Check returns an error if [Open] would refuse a directory. It changes nothing. Call it before
// writing anything else to the data directory. The log must not be open elsewhere.
//
// Errors: a foreign file; [*VersionError]; disk errors.
func Check(disk storage.Disk, directory string) error {
	l := &Log{disk: disk, config: Config{Directory: directory}}
	found, err := l.listFiles()
	if err != nil {
		return fmt.Errorf("check log: %w", err)
	}
	for _, first := range found.live {
		if err := l.checkVersion(first); err != nil {
			return fmt.Errorf("check log: %w", err)
		}
	}
	return nil
}

func (l *Log) checkVersion(first Sequence) (err error) {
	file, err := l.disk.Open(l.path(liveName(first)))
	if err != nil {
		return err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(file))
	header := make([]byte, headerBytes)
	if _, err := file.ReadAt(header, 0); err != nil {
		if errors.Is(err, io.EOF) {
			return nil // There is no batch in it.
		}
		return err
	}
	size, err := file.Size()
	if err != nil || hasMagic(header) {
		return err
	}
	front := headerBytes + int64(binary.LittleEndian.Uint32(header[4:]))*indexBytes
	b := make([]byte, min(front, size, fileBytesMax))
	if _, err := file.ReadAt(b, 0); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if version, found := otherVersion(b); found {
		return &VersionError{Path: file.Path(), Version: version}
	}
	return nil
}
