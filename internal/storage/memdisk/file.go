package memdisk

import (
	"fmt"
	"io"
	"io/fs"

	"github.com/viewstamp/viewstamp/internal/storage"
)

// inode is the state of one file, independent of its names: its content in the page cache, and on
// the disk.
type inode struct {
	// number is the file's place in the order of creation.
	number int
	// cached is the file's content in the page cache, and stable is its content on the disk.
	cached, stable content
	// parted is set once cached and stable have separate memory. Until then they share one buffer to
	// save memory, and a call of part separates them (share.go).
	parted bool
	// replaced keeps the stable bytes that writes have overwritten while the memory is shared.
	replaced replaced
	// dirty are the sectors of cached that a sync has to write.
	dirty sectors
	// sizes are the sizes that the file has taken since the last sync, in order.
	sizes []int64
	// astray has the dirty sectors whose writes will be misdirected or lost. It may be nil.
	astray map[int64]target
	// handles are the file's handles that may still be open. writer is the number of the process that
	// wrote last.
	handles []*file
	writer  int
}

// target is the destination of a misdirected sector. If inode is nil, the sector is lost.
type target struct {
	inode  *inode
	sector int64
}

// touch marks the sectors of [from, to) dirty.
func (n *inode) touch(from, to int64) {
	if from >= to {
		return
	}
	first, end := from/SectorBytes, (to+SectorBytes-1)/SectorBytes
	n.dirty.add(first, end)
	if len(n.astray) > 0 {
		for s := first; s < end; s++ {
			delete(n.astray, s)
		}
	}
}

// stray misdirects the sectors of [from, to) to consecutive sectors, beginning at first.
func (n *inode) stray(from, to int64, first target) {
	if n.astray == nil {
		n.astray = map[int64]target{}
	}
	for s := from / SectorBytes; s*SectorBytes < to; s++ {
		n.astray[s] = first
		first.sector++
	}
}

// resize sets the length of the page cache, in bytes.
func (n *inode) resize(size int64) {
	old := n.cached.size
	if size == old {
		return
	}
	if size < old {
		n.part()
	}
	n.cached.resize(size)
	n.touch(min(old, size), max(old, size))
	n.sizes = append(n.sizes, size)
}

// sizeAfterSync returns the size that the disk would have after a successful sync.
func (n *inode) sizeAfterSync() int64 {
	if len(n.sizes) == 0 {
		return n.stable.size
	}
	return n.sizes[len(n.sizes)-1]
}

func (n *inode) write(p []byte, offset int64) {
	end := offset + int64(len(p))
	if end > n.cached.size {
		n.resize(end)
	} else if end > n.sizeAfterSync() {
		// A failed sync has left the file shorter on the disk than in the page cache. Record the size
		// that this write needs, so that the next sync extends the file.
		n.sizes = append(n.sizes, end)
	}
	if len(n.replaced.bytes) > len(n.stable.written) { // A full copy now takes less memory.
		n.part()
	}
	if !n.parted {
		n.replaced.add(n.stable.slice(offset, end), offset)
	}
	n.cached.write(p, offset)
	if !n.parted { // The memory may have moved.
		n.stable.written = n.cached.written[:len(n.stable.written)]
	}
	n.touch(offset, end)
}

// land writes unsynced changes to the disk. survives selects which of them; nil selects all.
// Afterwards every change counts as clean, even if it has not reached the disk.
func (n *inode) land(path string, survives Survival) {
	switch {
	case len(n.dirty) == 0 && len(n.sizes) == 0:
	case !n.parted && survives == nil && len(n.astray) == 0:
		n.stable = n.cached
		n.replaced.reset()
	default:
		n.part()
		n.landEach(path, survives)
	}
	n.sizes = n.sizes[:0]
	clear(n.dirty)
	n.dirty = n.dirty[:0]
	n.astray = nil
}

func (n *inode) landEach(path string, survives Survival) {
	for _, size := range n.sizes {
		if survives != nil && !survives(Unsynced{Kind: UnsyncedSize, Path: path, Size: size}) {
			break // Size changes survive in order, because file systems journal them.
		}
		n.stable.resize(size)
	}
	for first, end := range n.dirty.runs {
		if survives == nil && len(n.astray) == 0 {
			n.store(first, end, target{n, first})
			continue
		}
		for s := first; s < end; s++ {
			if survives != nil && !survives(Unsynced{Kind: UnsyncedSector, Path: path, Sector: s}) {
				continue
			}
			to := target{n, s}
			if other, strays := n.astray[s]; strays {
				to = other
			}
			n.store(s, s+1, to)
		}
	}
}

// store copies the cached sectors [first, end) to the durable content at the target. It ignores any
// part beyond the end of the target's file.
func (n *inode) store(first, end int64, to target) {
	if to.inode == nil {
		return
	}
	at := to.sector * SectorBytes
	to.inode.part()
	to.inode.stable.put(n.cached.slice(first*SectorBytes, end*SectorBytes), at,
		at+(end-first)*SectorBytes)
}

// file is an open handle of an inode. It implements storage.File.
type file struct {
	disk    *Disk
	inode   *inode
	path    string
	process int
	closed  bool
}

// Path implements storage.File.
func (f *file) Path() string { return f.path }

func (f *file) usable() error {
	if f.process != f.disk.process {
		return ErrKilled
	}
	if f.closed {
		return fs.ErrClosed
	}
	return nil
}

// begin starts an operation on the open file. It records a failure in the operation log.
func (f *file) begin(op *Operation) (*Fault, error) {
	op.Path = f.path
	if err := f.usable(); err != nil {
		return nil, f.disk.done(*op, err)
	}
	if op.Kind != OperationRead && op.Kind != OperationSync {
		f.inode.writer = f.process
	}
	return f.disk.fault(*op), nil
}

// ReadAt implements io.ReaderAt.
func (f *file) ReadAt(p []byte, offset int64) (int, error) {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	op := Operation{Kind: OperationRead, Offset: offset, Bytes: int64(len(p))}
	fault, err := f.begin(&op)
	switch {
	case err != nil:
		return 0, err
	case fault.before() != nil:
		return 0, f.disk.done(op, fault.before())
	case fault.after() != nil: // What was read does not reach the caller.
		return 0, f.disk.done(op, fault.after())
	case offset < 0:
		return 0, f.disk.done(op, fs.ErrInvalid)
	}
	n := f.inode.cached.read(p, offset)
	op.Bytes = int64(n)
	f.disk.note(op)
	if n < len(p) {
		return n, io.EOF // io.ReaderAt requires io.EOF unwrapped.
	}
	return n, nil
}

// WriteAround implements [storage.File]. A disk in memory has no direct I/O.
func (f *file) WriteAround(p []byte, offset int64) (int, error) { return f.WriteAt(p, offset) }

// CanGoAround implements [storage.File].
func (*file) CanGoAround() bool { return false }

// WriteAt implements io.WriterAt.
func (f *file) WriteAt(p []byte, offset int64) (int, error) {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	op := Operation{Kind: OperationWrite, Offset: offset, Bytes: int64(len(p))}
	fault, err := f.begin(&op)
	switch {
	case err != nil:
		return 0, err
	case offset < 0:
		return 0, f.disk.done(op, fs.ErrInvalid)
	case fault.before() != nil:
		n := min(max(fault.Bytes, 0), len(p))
		f.inode.write(p[:n], offset)
		return n, f.disk.done(op, fault.before())
	}
	growth := offset + int64(len(p)) - f.inode.cached.size
	if missing := growth - f.disk.room(growth); missing > 0 {
		n := max(0, len(p)-int(missing))
		if n > 0 {
			f.inode.write(p[:n], offset)
		}
		return n, f.disk.done(op, storage.ErrFull)
	}
	f.inode.write(p, offset)
	if fault != nil && fault.Lost {
		f.inode.stray(offset, offset+op.Bytes, target{})
	} else if fault != nil && fault.Elsewhere != nil {
		to := target{f.disk.cached[fault.Elsewhere.Path], fault.Elsewhere.Offset / SectorBytes}
		f.inode.stray(offset, offset+op.Bytes, to)
	}
	return len(p), f.disk.done(op, fault.after())
}

// Size implements storage.File.
func (f *file) Size() (int64, error) {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	if err := f.usable(); err != nil {
		return 0, fmt.Errorf("size of %s: %w", f.path, err)
	}
	return f.inode.cached.size, nil
}

// Truncate implements storage.File.
func (f *file) Truncate(size int64) error {
	return f.resize(Operation{Kind: OperationTruncate, Bytes: size})
}

// Allocate implements storage.File.
func (f *file) Allocate(size int64) error {
	return f.resize(Operation{Kind: OperationAllocate, Bytes: size})
}

// resize performs a truncate or an allocate. Only a truncate can shrink the file.
func (f *file) resize(op Operation) error {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	fault, err := f.begin(&op)
	growth := op.Bytes - f.inode.cached.size
	switch {
	case err != nil:
		return err
	case fault.before() != nil:
		return f.disk.done(op, fault.before())
	case op.Bytes < 0:
		return f.disk.done(op, fs.ErrInvalid)
	case f.disk.room(growth) < growth:
		return f.disk.done(op, storage.ErrFull)
	}
	if growth > 0 || op.Kind == OperationTruncate {
		f.inode.resize(op.Bytes)
	}
	return f.disk.done(op, fault.after())
}

// Sync implements storage.File.
func (f *file) Sync() error {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	op := Operation{Kind: OperationSync}
	fault, err := f.begin(&op)
	switch {
	case err != nil:
		return err
	case fault.before() != nil:
		// A failed sync writes a random part of the changes, and marks all as clean, as Linux does.
		f.inode.land(f.path, f.disk.chance())
		return f.disk.done(op, fault.before())
	}
	f.inode.land(f.path, nil)
	return f.disk.done(op, fault.after())
}

// Close implements io.Closer. It also closes the handles of a killed process, so that nothing
// leaks.
func (f *file) Close() error {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	if f.closed {
		return fmt.Errorf("close %s: %w", f.path, fs.ErrClosed)
	}
	f.close()
	return nil
}
