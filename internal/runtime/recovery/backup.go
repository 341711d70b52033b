package recovery

import (
	"cmp"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

const (
	// A backup file has a header (the magic and the format's version), the checkpoints of the groups,
	// the manifest as JSON, and a trailer. The trailer has the manifest's size and checksum.
	magic        = "VSBACKUP"
	header       = magic + "\x01\x00\x00\x00"
	trailerBytes = 24
	// partMax bounds what is read into memory at once: a snapshot, or the manifest.
	partMax = 1 << 30
)

// LibraryPrefix begins the name of each cluster of package replicate, which is called the library
// here. The prefix keeps the library and the broker out of each other's directories, backups and
// connections.
const LibraryPrefix = "replicate/"

var le = binary.LittleEndian

// Manifest describes a backup.
type Manifest struct {
	// ID is unique to the backup; see [NewID].
	ID string `json:"id"`
	// Cluster is the name of the cluster that the backup was taken from.
	Cluster string                 `json:"cluster"`
	Time    time.Time              `json:"time"`
	Groups  map[wire.GroupID]Entry `json:"groups"`
}

// Entry is the location of one group's checkpoint in a backup: its offset and its size in bytes.
type Entry struct {
	At    int64 `json:"at"`
	Bytes int64 `json:"bytes"`
	// Checksum is the checksum of the snapshot.
	Checksum string `json:"checksum"`
	// StateBytes is the size of the state file, in which the library's state machine has saved its
	// state. It is 0 for a broker's groups. The file precedes the snapshot in the backup, because the
	// snapshot contains the file's checksums.
	StateBytes int64 `json:"state_bytes,omitempty"`
}

// Part is the checkpoint of one group.
type Part struct {
	Snapshot checkpoint.Snapshot
	// Data has the segments of a partition, or the state file of the library.
	Data *io.SectionReader
	// Close releases the files that Data reads.
	Close func()
}

// Backup is an open backup file.
type Backup struct {
	Manifest
	file *os.File
}

// NewID returns a random ID for a backup or another state from which a new cluster can start. Nodes
// that start from different states must not accept each other.
func NewID() string { return strings.ToLower(rand.Text()[:10]) }

func trailer(manifest []byte) []byte {
	size := le.AppendUint64(nil, uint64(len(manifest)))
	return u128.Append(size, wire.ChecksumOf(manifest))
}

// Create writes a new backup file. fill adds the groups, with [Backup.Next] and [Backup.Add].
// verify then gets the name of the complete temporary file. Only after that does the file get its
// final name, so a file of that name is always a verified backup.
func Create(name, cluster string, fill func(*Backup) error, verify func(name string) error) error {
	return CreateFile(name, func(file *os.File) error {
		b := &Backup{Manifest{
			ID: NewID(), Cluster: cluster, Time: time.Now().UTC(), Groups: map[wire.GroupID]Entry{},
		}, file}
		if err := fill(b); err != nil {
			return err
		}
		if err := b.finish(); err != nil {
			return err
		}
		return verify(file.Name())
	})
}

func (b *Backup) end() int64 {
	end := int64(len(header))
	for _, e := range b.Groups {
		end = max(end, e.At+e.Bytes)
	}
	return end
}

// Next returns a writer for the checkpoint of the next group.
func (b *Backup) Next() *io.OffsetWriter { return io.NewOffsetWriter(b.file, b.end()) }

// Add verifies the snapshot that was written to [Backup.Next], and lists it in the manifest. bytes
// is the size of the whole checkpoint, and stateBytes that of its state file.
func (b *Backup) Add(id wire.GroupID, bytes, stateBytes int64) (err error) {
	e := Entry{At: b.end(), Bytes: bytes, StateBytes: stateBytes}
	_, e.Checksum, err = b.read(id, e)
	b.Groups[id] = e
	return err
}

func (b *Backup) finish() error {
	text, _ := json.Marshal(b.Manifest) // All its types have an encoding.
	end := b.end()
	_, headErr := b.file.WriteAt([]byte(header), 0)
	_, err := b.file.WriteAt(append(text, trailer(text)...), end)
	return multierr.Combine(headErr, err, b.file.Truncate(end+int64(len(text))+trailerBytes),
		b.file.Sync())
}

// Read returns a group's checkpoint with its verified snapshot, or nil if the backup has none. The
// caller must verify the data.
func (b *Backup) Read(id wire.GroupID) (*Part, error) {
	e, found := b.Groups[id]
	if !found {
		return nil, nil
	}
	p, checksum, err := b.read(id, e)
	if err == nil && checksum != e.Checksum {
		err = fmt.Errorf("the snapshot of group %d is not the one in the manifest", id)
	}
	return p, err
}

// read verifies the snapshot of an entry, and returns its checksum too.
func (b *Backup) read(id wire.GroupID, e Entry) (*Part, string, error) {
	at, content := e.At+e.StateBytes, make([]byte, checkpoint.HeadBytes)
	_, err := b.file.ReadAt(content, at)
	size, ok := checkpoint.Size(content)
	if err != nil || !ok || int64(size) > min(e.Bytes-e.StateBytes, partMax) {
		return nil, "", fmt.Errorf("no snapshot of group %d at byte %d", id, at)
	}
	content = make([]byte, size)
	if _, err := b.file.ReadAt(content, at); err != nil {
		return nil, "", err
	}
	snapshot, reference, err := checkpoint.Decode(content, wire.ClusterIDOf(b.Cluster), id)
	data := io.NewSectionReader(b.file, at+int64(size), e.Bytes-int64(size))
	if e.StateBytes > 0 {
		data = io.NewSectionReader(b.file, e.At, e.StateBytes)
	}
	return &Part{snapshot, data, func() {}}, reference.Checksum.String(), err
}

// Open reads the manifest of a backup. The caller closes the backup.
func Open(name string) (*Backup, error) {
	info, err := os.Stat(name)
	if err != nil || !info.Mode().IsRegular() {
		return nil, cmp.Or(err, fmt.Errorf("%s is not a file, expected a backup", name))
	}
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	b := &Backup{file: file}
	if err := b.readManifest(info.Size()); err != nil {
		b.Close()
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return b, nil
}

func (b *Backup) readManifest(fileBytes int64) error {
	read := func(at, size int64) []byte { // A failed read leaves zeros, which fail the checks below.
		part := make([]byte, max(0, min(size, fileBytes, partMax)))
		_, _ = b.file.ReadAt(part, at)
		return part
	}
	end := fileBytes - trailerBytes
	head, tail := read(0, int64(len(header))), read(end, trailerBytes)
	if end < int64(len(header)) || !strings.HasPrefix(string(head), magic) {
		return errors.New("not a backup, expected a file from 'viewstamp backup create'")
	}
	if string(head) != header {
		return fmt.Errorf("backup version %d, expected 1: use a newer release", le.Uint32(head[8:]))
	}
	text := read(end-int64(le.Uint64(tail)), int64(le.Uint64(tail)))
	if string(trailer(text)) != string(tail) || json.Unmarshal(text, &b.Manifest) != nil {
		return errors.New("the backup is cut short or its manifest is corrupt: use another copy")
	}
	return nil
}

// Close releases a backup from [Open].
func (b *Backup) Close() { _ = b.file.Close() } // It was only read.
