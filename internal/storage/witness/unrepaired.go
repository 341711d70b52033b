package witness

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// Suppose that a boot finds that the write-ahead log has lost its end or a file. It goes on with
// that log, so a later boot would find no evidence of the loss. The node therefore keeps a file
// that lists the groups which no peer has repaired since the loss.

const unrepairedMagic = "VSU1"

// UnrepairedPath is the path of the list of unrepaired groups. Releases up to 0.11.0 remove the
// file at each boot.
var UnrepairedPath = path.Join(datadir.Incoming(0), "wal-lost")

// Unrepaired returns the groups whose logs have provably lost synced writes. groups are the
// superblock's groups, and log is the report of [OpenLog]. A corrupt list counts as empty.
func Unrepaired(disk storage.Disk, groups []superblock.GroupState, log *wal.Report) (
	ids []wire.GroupID, err error,
) {
	if log.LostWrites {
		return datadir.Groups(groups), nil
	}
	file, err := disk.Open(UnrepairedPath)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(file))
	size, err := file.Size()
	if err != nil {
		return nil, err
	}
	content, err := io.ReadAll(io.NewSectionReader(file, 0, size))
	if err != nil {
		return nil, err
	}
	const checksumBytes = 16
	for at := len(unrepairedMagic); at+8+checksumBytes <= len(content); at += 8 {
		ids = append(ids, wire.GroupID(binary.LittleEndian.Uint64(content[at:])))
	}
	if !bytes.Equal(content, encodeUnrepaired(ids)) {
		return nil, nil
	}
	return ids, nil
}

// StoreUnrepaired durably replaces the list. Without groups it removes the file.
func StoreUnrepaired(disk storage.Disk, ids []wire.GroupID) error {
	var err error
	if len(ids) > 0 {
		err = storage.ReplaceFile(disk, UnrepairedPath, encodeUnrepaired(ids))
	} else if err = storage.RemoveIfExists(disk, UnrepairedPath); err == nil {
		err = disk.SyncDir(path.Dir(UnrepairedPath))
	}
	if err != nil {
		return fmt.Errorf("record the groups that have lost synced writes: %w", err)
	}
	return nil
}

func encodeUnrepaired(ids []wire.GroupID) []byte {
	b := []byte(unrepairedMagic)
	for _, id := range ids {
		b = binary.LittleEndian.AppendUint64(b, uint64(id))
	}
	return u128.Append(b, wire.ChecksumOf(b))
}
