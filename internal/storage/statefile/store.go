package statefile

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

const (
	suffix                = ".state"
	nameNew, nameIncoming = "new.tmp", "incoming.tmp"
	nameMachine           = "machine"
	opDigits              = 20
)

// ErrCorrupt reports a block that is missing or fails its checksum.
var ErrCorrupt = errors.New("a block is missing or fails its checksum")

// Store manages the state files of one group. A state file holds the bytes of a state machine's
// snapshot, and a [Manifest] describes it. One goroutine may write a state file while another reads
// or receives one.
type Store struct {
	Disk  storage.Disk
	Group wire.GroupID
}

func (s Store) path(name string) string { return path.Join(datadir.Segments(s.Group), name) }

// Path returns the name of a state file, relative to the data directory.
func (s Store) Path(m *Manifest) string { return s.path(m.name()) }

func (s Store) recreate(name string) (storage.File, error) { return s.recreateAt(s.path(name)) }

func (s Store) recreateAt(file string) (storage.File, error) {
	if err := storage.RemoveIfExists(s.Disk, file); err != nil {
		return nil, err
	}
	return s.Disk.Create(file)
}

// publish durably gives a synced temporary file its final name.
func (s Store) publish(temporary string, m *Manifest) error {
	if err := s.Disk.Rename(s.path(temporary), s.Path(m)); err != nil {
		return err
	}
	return s.Disk.SyncDir(datadir.Segments(s.Group))
}

// ReadBlock returns the verified block at an offset. It reuses buffer if that is large enough.
//
// Errors: [ErrCorrupt]; the disk's.
func (s Store) ReadBlock(m *Manifest, at int64, buffer []byte) ([]byte, error) {
	size := int(m.blockBytes(at))
	block := slices.Grow(buffer[:0], size)[:size]
	f, err := s.Disk.Open(s.Path(m))
	if err == nil {
		size, err = f.ReadAt(block, at)
		_ = f.Close() // It was only read.
	}
	if err == nil || errors.Is(err, io.EOF) || errors.Is(err, fs.ErrNotExist) {
		if m.matches(at, block[:size]) {
			return block, nil
		}
		err = ErrCorrupt
	}
	return nil, fmt.Errorf("read %s at byte %d: %w", s.Path(m), at, err)
}

// Receive durably stores a block from another replica. Blocks must arrive in order. The first one
// discards what an earlier transfer has left.
//
// Errors: [ErrCorrupt]; the disk's.
func (s Store) Receive(m *Manifest, at int64, block []byte) (err error) {
	if !m.matches(at, block) {
		return fmt.Errorf("receive byte %d of the state: %w", at, ErrCorrupt)
	}
	var f storage.File
	if at == 0 {
		f, err = s.recreate(nameIncoming)
	} else {
		f, err = s.Disk.Open(s.path(nameIncoming))
	}
	if err != nil {
		return err
	}
	if _, err = f.WriteAt(block, at); err == nil {
		err = f.Sync()
	}
	return multierr.Combine(err, f.Close())
}

// Install makes the received file a state file. It must have all blocks.
func (s Store) Install(m *Manifest) error {
	if m.Bytes == 0 { // No reader opens the file of an empty state.
		return nil
	}
	return s.publish(nameIncoming, m)
}

// Trim removes the state files that no checkpoint needs. A file stays if the group has a checkpoint
// file (in datadir.Snapshots) of the same op, or if that op is in pinned. Trim also removes the
// temporary files, but keeps the file of an incoming transfer if fetching is set. No checkpoint may
// be in flight, because its state file would be removed.
func (s Store) Trim(pinned []wire.Op, fetching bool) error {
	kept, err := s.Disk.List(datadir.Snapshots(s.Group))
	if err != nil {
		return err
	}
	for _, op := range pinned {
		kept = append(kept, prefixOf(op))
	}
	names, err := s.Disk.List(datadir.Segments(s.Group))
	if err != nil {
		return err
	}
	for _, name := range names {
		op, _, _ := strings.Cut(name, "-")
		needed := slices.ContainsFunc(kept, func(k string) bool { return strings.HasPrefix(k, op) })
		obsolete := strings.HasSuffix(name, suffix) && !needed
		if obsolete || name == nameNew || name == nameIncoming && !fetching {
			if err := storage.RemoveIfExists(s.Disk, s.path(name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// Copy verifies a state file from another source, such as a backup, and stores it.
//
// Errors: [ErrCorrupt]; those of the source and of the disk.
func (s Store) Copy(m *Manifest, from io.Reader) error {
	header := Manifest{Header: m.Header, Index: m.Index}
	copied, err := s.Write(context.Background(), header, func(w io.Writer) error {
		_, err := io.Copy(w, from)
		return err
	})
	if err == nil && (copied.Bytes != m.Bytes || copied.Digest() != m.Digest()) {
		return ErrCorrupt
	}
	return err
}

// HasMachine reports whether [Store.MarkMachine] has been called for this directory.
func (s Store) HasMachine() (bool, error) {
	names, err := s.Disk.List(datadir.Segments(s.Group))
	return slices.Contains(names, nameMachine), err
}

// MarkMachine durably records that a state machine which keeps its state on disk uses this
// directory.
func (s Store) MarkMachine() error { return s.mark(nameMachine) }

// SyncMarkers makes the presence or absence of the marker files durable. A boot calls it before it
// acts on them, because the last process may have ended between a change and its sync (R39).
func (s Store) SyncMarkers() error { return s.Disk.SyncDir(datadir.Segments(s.Group)) }

func (s Store) mark(name string) error {
	f, err := s.recreate(name)
	if err != nil {
		return err
	}
	return multierr.Combine(f.Sync(), f.Close(), s.SyncMarkers())
}

// Reader reads a state file from its start.
type Reader struct {
	store    Store
	manifest *Manifest
	// block is the last block that was read, rest its unread part, and next the offset behind it.
	block, rest []byte
	next        int64
	err         error
}

// NewReader returns a reader that holds no file open.
func (s Store) NewReader(m *Manifest) *Reader { return &Reader{store: s, manifest: m} }

// Read implements io.Reader.
func (r *Reader) Read(p []byte) (int, error) {
	if len(r.rest) == 0 && r.err == nil {
		if r.next == r.manifest.Bytes {
			return 0, io.EOF
		}
		r.block, r.err = r.store.ReadBlock(r.manifest, r.next, r.block)
		r.rest, r.next = r.block, r.next+int64(len(r.block))
	}
	n := copy(p, r.rest)
	r.rest = r.rest[n:]
	return n, r.err
}

// Err returns why a block could not be read, whether or not the caller of Read has passed that on.
func (r *Reader) Err() error { return r.err }
