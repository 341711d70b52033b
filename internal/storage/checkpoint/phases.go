package checkpoint

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
)

// Write is the first phase of a checkpoint: the snapshot is durable when it returns. The result is
// the checkpoint reference, the op and the snapshot's checksum, which the caller stores in the
// superblock.
//
// Errors: storage.ErrFull, with the older snapshots intact; disk errors.
//
// Source: R17; Disk!WriteSnapshot.
func Write(disk storage.Disk, directory string, s Snapshot) (wire.PrepareID, error) {
	content, sum := s.encode()
	op := s.Prepare.Op
	if err := replaceFile(disk, directory, fileName(op), content); err != nil {
		return wire.PrepareID{}, fmt.Errorf("write snapshot of group %d: %w", s.Group, err)
	}
	return wire.PrepareID{Op: op, Checksum: sum}, nil
}

// Clean removes all snapshots except the one for op. The superblock must already refer to that
// snapshot.
//
// Errors: disk errors, after which some older snapshots may be left.
func Clean(disk storage.Disk, directory string, op wire.Op) error {
	if err := removeAllExcept(disk, directory, op); err != nil {
		return fmt.Errorf("clean up snapshots: %w", err)
	}
	return nil
}
