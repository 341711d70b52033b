package diskimage

import (
	"bytes"
	"encoding/binary"
	"maps"
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// SectorBytes is the unit in which a disk writes.
const SectorBytes = memdisk.SectorBytes

// The small files that describe the WAL, and the copies of the superblock.
var (
	WitnessPath   = path.Join(datadir.Incoming(0), "wal-synced")
	BeginningPath = path.Join(datadir.Incoming(0), "wal-first")
	Superblocks   = [2]string{"superblock.a", "superblock.b"}
)

// The extensions of a live WAL file, a spare one and a snapshot.
const (
	ExtLive     = ".wal"
	ExtSpare    = ".spare"
	ExtSnapshot = ".snapshot"
)

var le = binary.LittleEndian

// Image has the content of each file of a data directory, by its path.
type Image map[string][]byte

// Take returns a copy of what the operating system shows of a node with so many groups.
func Take(disk *memdisk.Disk, groups int) Image {
	folders := []string{datadir.Superblock, datadir.Log, datadir.SetAside}
	folders = append(folders, datadir.Incoming(datadir.Identity))
	for g := range wire.GroupID(groups) {
		folders = append(folders, datadir.Snapshots(g), datadir.Segments(g), datadir.Incoming(g))
	}
	image, copied := Image{}, disk.Clone(0) // The node's own disk would record the reads.
	for _, folder := range folders {
		names, _ := copied.List(folder) // A copy has no injected faults.
		for _, name := range names {
			image[path.Join(folder, name)] = read(copied, path.Join(folder, name))
		}
	}
	return image
}

// read returns a whole file, with the zeros that the simulated disk omits at its end.
func read(disk *memdisk.Disk, name string) []byte {
	file, err := disk.Open(name)
	if err != nil {
		return nil
	}
	size, _ := file.Size() // The file has just been opened.
	content := make([]byte, size)
	copy(content, disk.Contents(name, false))
	return content
}

// Names returns the paths in order.
func (m Image) Names() []string { return slices.Sorted(maps.Keys(m)) }

// Differs reports whether a file of another image is missing here, or has other bytes.
func (m Image) Differs(other Image, name string) bool {
	content, exists := m[name]
	return !exists || !bytes.Equal(content, other[name])
}

func checksumAt(b []byte) wire.Checksum {
	return wire.Checksum{Lo: le.Uint64(b), Hi: le.Uint64(b[8:])}
}

// BatchIn returns the batch that the witness or the record of the first batch names. It returns 0
// if that file is missing or corrupt.
func (m Image) BatchIn(name string) int {
	const checked, size = 12, 28
	b := m[name]
	if len(b) < size || checksumAt(b[checked:]) != wire.ChecksumOf(b[:checked]) {
		return 0
	}
	return int(le.Uint64(b[4:]))
}

// Entry is what a copy of the superblock says of a group.
type Entry struct {
	// View is the stored view.
	View wire.View
	// Checkpoint is the op of the snapshot that the copy refers to.
	Checkpoint wire.Op
}

// EntryOf reads a copy of the superblock. It reports false if the copy is missing or corrupt. A
// group that an intact copy does not list has the zero entry.
func EntryOf(superblock []byte, group wire.GroupID) (_ Entry, intact bool) {
	const checksum, header, entry = 48, 64, 72
	b := superblock
	if len(b) < header ||
		checksumAt(b[checksum:]) != wire.ChecksumOf(slices.Concat(b[:checksum], b[header:])) {
		return Entry{}, false
	}
	for g := range slices.Chunk(b[header:], entry) {
		if wire.GroupID(le.Uint64(g)) == group {
			return Entry{wire.View(le.Uint32(g[8+18:])), wire.Op(le.Uint64(g[8+34:]))}, true
		}
	}
	return Entry{}, true
}

// Referenced returns the op of a group's snapshot by the newer intact copy of the superblock.
func (m Image) Referenced(group wire.GroupID) (op wire.Op) {
	for _, name := range Superblocks {
		entry, _ := EntryOf(m[name], group)
		op = max(op, entry.Checkpoint)
	}
	return op
}

// NewestSnapshot returns the last prepare that a group's newest intact snapshot covers.
func (m Image) NewestSnapshot(group wire.GroupID) (newest wire.PrepareID) {
	for name, b := range m {
		if path.Dir(name) != datadir.Snapshots(group) || path.Ext(name) != ExtSnapshot {
			continue
		}
		if _, last := snapshotOf(b); last.Op > newest.Op {
			newest = last
		}
	}
	return newest
}

// snapshotOf returns the group of a snapshot, and the last prepare that it covers. Both are zero if
// the snapshot is corrupt.
func snapshotOf(b []byte) (group wire.GroupID, last wire.PrepareID) {
	const checksum, header = 16, 104
	if len(b) < header || checksumAt(b) != wire.ChecksumOf(b[checksum:]) {
		return 0, wire.PrepareID{}
	}
	return wire.GroupID(le.Uint64(b[40:])),
		wire.PrepareID{Op: wire.Op(le.Uint64(b[48:])), Checksum: checksumAt(b[56:])}
}
