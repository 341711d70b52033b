package checkpoint

import (
	"encoding/binary"
	"fmt"
	"path"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
)

// HeadBytes is how many bytes from the start of a snapshot [Size] needs.
const HeadBytes = headerBytes

// Size returns the length of the snapshot that begins with p. In a state transfer other data
// follows the snapshot, and the receiver must know where. Size returns false if p is too short or
// does not begin a snapshot.
func Size(p []byte) (uint64, bool) {
	if len(p) < headerBytes || string(p[offsetMagic:offsetVersion]) != magic {
		return 0, false
	}
	size := headerBytes + uint64(binary.LittleEndian.Uint16(p[offsetMembersSize:]))
	for _, at := range []int{offsetStateSize, offsetClientsSize, offsetMarkSize} {
		part := binary.LittleEndian.Uint64(p[at:])
		// The sizes are not verified yet. This bound of 256 TiB keeps their sum from overflowing.
		if part > 1<<48 {
			return 0, false
		}
		size += part
	}
	return size, true
}

// Encode returns the bytes of a snapshot as [Write] stores them, and their checkpoint reference.
func Encode(s Snapshot) ([]byte, wire.PrepareID) {
	content, sum := s.encode()
	return content, wire.PrepareID{Op: s.Prepare.Op, Checksum: sum}
}

// Decode verifies a snapshot that came from another replica, and returns it with its checkpoint
// reference. It fails unless the bytes are an intact snapshot of this cluster and group.
func Decode(
	p []byte, cluster wire.ClusterID, group wire.GroupID,
) (Snapshot, wire.PrepareID, error) {
	s, sum, why := decode(p)
	switch {
	case why != 0:
		return Snapshot{}, wire.PrepareID{}, fmt.Errorf("decode snapshot of group %d: %s", group, why)
	case s.Cluster != cluster || s.Group != group:
		return Snapshot{}, wire.PrepareID{}, fmt.Errorf(
			"decode snapshot: found group %d of cluster %s, expected group %d of cluster %s",
			s.Group,
			s.Cluster, group, cluster)
	}
	return s, wire.PrepareID{Op: s.Prepare.Op, Checksum: sum}, nil
}

// Load returns the bytes of the snapshot at op, as they are sent to another replica.
//
// Errors: fs.ErrNotExist if a later checkpoint has removed the snapshot; disk errors.
func Load(disk storage.Disk, directory string, op wire.Op) ([]byte, error) {
	content, err := storage.ReadFile(disk, path.Join(directory, fileName(op)))
	if err != nil {
		return nil, fmt.Errorf("load snapshot at op %d: %w", op, err)
	}
	return content, nil
}
