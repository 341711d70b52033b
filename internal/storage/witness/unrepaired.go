package witness

import (
	"encoding/binary"
	"fmt"
	"path"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/marker"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// Suppose that a boot finds that the write-ahead log has lost its end or a file. It goes on with
// that log, so a later boot would find no evidence of the loss. The node therefore keeps a file
// that lists the groups which no peer has repaired since the loss.

var unrepairedFormat = marker.Format{Magic: "VSU1"}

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
	found, err := unrepairedFormat.Read(disk, UnrepairedPath)
	for b := found.Body; len(b) >= 8; b = b[8:] {
		ids = append(ids, wire.GroupID(binary.LittleEndian.Uint64(b)))
	}
	return ids, err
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
	body, _ := binary.Append(nil, binary.LittleEndian, ids) // Numbers cannot fail.
	return unrepairedFormat.Encode(body)
}
