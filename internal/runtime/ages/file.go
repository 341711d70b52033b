package ages

import (
	"encoding/binary"
	"fmt"
	"path"

	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/marker"
)

var format = marker.Format{Magic: "VSA1"}

// Path is the file of a directory's book.
var Path = path.Join(datadir.Incoming(datadir.Identity), "ages")

func write(disk storage.Disk, c *content) error {
	b, _ := binary.Append(nil, binary.LittleEndian, c.peers) // Numbers cannot fail.
	b, _ = binary.Append(b, binary.LittleEndian, c.boots)
	if err := storage.ReplaceFile(disk, Path, format.Encode(b)); err != nil {
		return fmt.Errorf("store the ages of the data directories: %w", err)
	}
	return nil
}

// read returns the stored content, which is empty if the file is missing or corrupt.
func read(disk storage.Disk) (c content, isCorrupt bool, err error) {
	found, err := format.Read(disk, Path)
	if err == nil && len(found.Body) > 0 {
		c, err = decode(found.Body)
	}
	if err != nil {
		return c, false, fmt.Errorf("read the ages of the data directories: %w", err)
	}
	return c, found.IsCorrupt, nil
}

func decode(body []byte) (c content, err error) {
	peersBytes, err := binary.Decode(body, binary.LittleEndian, &c.peers)
	if err != nil {
		return c, err
	}
	c.boots = make([]Age, (len(body)-peersBytes)/binary.Size(Age{}))
	_, err = binary.Decode(body[peersBytes:], binary.LittleEndian, c.boots)
	return c, err
}
