package memberlist

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

const (
	// The magic numbers end with the version of the format. In version 2 the list includes the
	// founding, which is the cluster's identity. In version 3 a member has a name, or is a reader.
	magic        = "VSML\x01\x00\x00\x00"
	magicFounded = "VSML\x02\x00\x00\x00"
	magicReaders = "VSML\x03\x00\x00\x00"

	// A file has a checksum of all that follows, the magic, Stored.Since in 8 bytes, and the list.
	checksumBytes = 16
	headerBytes   = 32
)

var (
	folder = datadir.Incoming(datadir.Identity)
	copies = []string{"members.a", "members.b"}
)

// Stored is the content of a data directory's member list file.
type Stored struct {
	// List is nil if the directory has none.
	List *members.List
	// Since is the version of the list that added the directory's node ([members.Member].Since).
	Since uint64
}

func checksumOf(b []byte) []byte { return u128.Append(nil, wire.ChecksumOf(b)) }

// formatOf returns the magic number of the oldest format that can hold a list, and the feature
// level that a build needs to read that format.
func formatOf(list *members.List) (number string, level uint8) {
	switch {
	case list.NeedsReadersLevel():
		return magicReaders, members.ReadersLevel
	case list.Founded():
		return magicFounded, members.FoundingLevel
	}
	return magic, 1
}

func (s Stored) encode() []byte {
	number, _ := formatOf(s.List)
	b := append(binary.LittleEndian.AppendUint64([]byte(number), s.Since), s.List.Encode()...)
	return append(checksumOf(b), b...)
}

func decode(b []byte) (s Stored, err error) {
	if len(b) < headerBytes || !slices.Equal(b[:checksumBytes], checksumOf(b[checksumBytes:])) {
		return s, errors.New("its checksum does not match")
	}
	found := string(b[checksumBytes:][:len(magic)])
	if !slices.Contains([]string{magic, magicFounded, magicReaders}, found) {
		return s, errors.New("it has the format of another release")
	}
	s.Since = binary.LittleEndian.Uint64(b[checksumBytes+len(magic):])
	s.List, err = members.Decode(b[headerBytes:])
	return s, err
}

// Read returns the newer of the copies that are intact. It fails if copies exist but none is
// intact.
func Read(disk storage.Disk) (newest Stored, err error) {
	names, err := disk.List(folder)
	if err != nil {
		return newest, fmt.Errorf("read the member list: %w", err)
	}
	for _, name := range copies {
		if !slices.Contains(names, name) {
			continue
		}
		s, readErr := readCopy(disk, path.Join(folder, name))
		if readErr != nil {
			err = fmt.Errorf("read the member list %s: %w; let the node join the cluster again on an "+
				"empty directory; "+advice.KeepDirectory, path.Join(folder, name), readErr)
		} else if newest.List == nil || s.List.Supersedes(newest.List) {
			newest = s
		}
	}
	if newest.List != nil {
		return newest, nil
	}
	return newest, err
}

func readCopy(disk storage.Disk, name string) (Stored, error) {
	b, err := storage.ReadPrefix(disk, name, headerBytes+members.BytesMax)
	if err != nil {
		return Stored{}, err
	}
	return decode(b)
}

// Write durably replaces both copies, one after the other. If the list has the cluster's identity
// (its founding), a name or a reader, Write first raises the directory's feature level. That keeps
// out earlier builds, which would ignore those fields (R25).
func Write(disk storage.Disk, s Stored) error {
	if _, level := formatOf(s.List); level > 1 {
		if err := datadir.PinLevel(disk, level); err != nil {
			return fmt.Errorf("store the member list: %w", err)
		}
	}
	for _, name := range copies {
		if err := writeCopy(disk, path.Join(folder, name), s.encode()); err != nil {
			return fmt.Errorf("store the member list: %w", err)
		}
	}
	return nil
}

func writeCopy(disk storage.Disk, name string, content []byte) error {
	temporary := path.Join(folder, "members.tmp")
	if err := storage.RemoveIfExists(disk, temporary); err != nil {
		return err
	}
	f, err := disk.Create(temporary)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(content, 0)
	if err = multierr.Combine(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := disk.Rename(temporary, name); err != nil {
		return err
	}
	return disk.SyncDir(folder)
}

// Erase deletes the list of a directory that is being formatted.
func Erase(disk storage.Disk) error {
	for _, name := range copies {
		err := disk.Remove(path.Join(folder, name))
		if err == nil {
			err = disk.SyncDir(folder)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("erase the member list: %w", err)
		}
	}
	return nil
}
