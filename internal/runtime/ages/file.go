package ages

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

const (
	magic         = "VSA1"
	checksumBytes = 16
)

// Path is the file of a directory's book.
var Path = path.Join(datadir.Incoming(datadir.Identity), "ages")

func write(disk storage.Disk, c *content) error {
	b, _ := binary.Append([]byte(magic), binary.LittleEndian, c.peers) // Numbers cannot fail.
	b, _ = binary.Append(b, binary.LittleEndian, c.boots)
	if err := storage.ReplaceFile(disk, Path, withChecksum(b)); err != nil {
		return fmt.Errorf("store the ages of the data directories: %w", err)
	}
	return nil
}

func withChecksum(b []byte) []byte { return u128.Append(bytes.Clone(b), wire.ChecksumOf(b)) }

// read returns the stored content, which is empty if the file is missing or corrupt.
func read(disk storage.Disk) (c content, isCorrupt bool, err error) {
	file, err := storage.ReadFile(disk, Path)
	if errors.Is(err, fs.ErrNotExist) {
		return c, false, nil
	} else if err != nil {
		return c, false, fmt.Errorf("read the ages of the data directories: %w", err)
	}
	b := file[:max(len(file)-checksumBytes, 0)]
	if !bytes.Equal(file, withChecksum(b)) {
		return c, true, nil
	}
	b, isKnown := bytes.CutPrefix(b, []byte(magic))
	peersBytes, err := binary.Decode(b, binary.LittleEndian, &c.peers)
	if err == nil {
		c.boots = make([]Age, (len(b)-peersBytes)/binary.Size(Age{}))
		_, err = binary.Decode(b[peersBytes:], binary.LittleEndian, c.boots)
	}
	if !isKnown || err != nil {
		return content{}, false, fmt.Errorf("%s has an unknown format, expected %s: run a newer release",
			Path, magic)
	}
	return c, false, nil
}
