package memdisk

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/viewstamp/viewstamp/internal/storage"
)

// SectorBytes is the size of the unit that the disk writes atomically.
const SectorBytes = 512

// ErrKilled is returned by a handle that was opened before a kill or a power loss.
var ErrKilled = errors.New("the process that opened this file is dead")

// Disk is a disk in memory. It is safe for use by several goroutines, but a run is reproducible
// only if the calls come in the same order.
type Disk struct {
	mu     sync.Mutex
	random *rand.Rand
	// cached maps paths to files as the operating system shows them, and stable as they are on disk.
	cached, stable map[string]*inode
	// changes holds each directory's unsynced changes, in order.
	changes map[string][]entryChange
	// listed has, for each directory, the sorted names of its files in cached.
	listed map[string][]string
	// inodes counts the files ever made. It numbers them, so that a power loss visits them in a fixed
	// order.
	inodes int
	// process numbers the simulated process. Each kill and power loss raises it, which makes all
	// earlier handles unusable. operations is the log of operations, which is not kept if unlogged is
	// set. evicts, inject and limitBytes are the settings of [Disk.EvictOnClose], [Disk.Inject] and
	// [Disk.Limit].
	process    int
	operations []Operation
	unlogged   bool
	evicts     bool
	inject     func(Operation) *Fault
	limitBytes int64
}

var _ storage.Disk = (*Disk)(nil)

// entryChange is a change of a directory: name added or removed, or both in one step.
type entryChange struct {
	remove string // Full path; empty if no name is removed.
	add    string // Full path; empty if no name is added.
	inode  *inode // The file that add refers to.
}

// New returns an empty disk. The seed decides everything that PowerLoss and failing
// syncs leave to chance.
func New(seed uint64) *Disk {
	return &Disk{
		random:  newRandom(seed),
		cached:  map[string]*inode{},
		stable:  map[string]*inode{},
		changes: map[string][]entryChange{},
		listed:  map[string][]string{},
	}
}

func newRandom(seed uint64) *rand.Rand {
	return rand.New(rand.NewPCG(seed, 0x6d656d6469736b)) //nolint:forbidigo // seeded
}

// Create implements [storage.Disk].
func (d *Disk) Create(name string) (storage.File, error) {
	if err := storage.CheckPath("create", name); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	op := Operation{Kind: OperationCreate, Path: name}
	fault := d.fault(op)
	if err := fault.before(); err != nil {
		return nil, d.done(op, err)
	}
	if d.cached[name] != nil {
		return nil, d.done(op, fs.ErrExist)
	}
	d.inodes++
	node := &inode{number: d.inodes}
	d.cached[name] = node
	d.change(entryChange{add: name, inode: node})
	if err := d.done(op, fault.after()); err != nil {
		return nil, err
	}
	return d.handle(name, node), nil
}

// Open implements [storage.Disk].
func (d *Disk) Open(name string) (storage.File, error) {
	if err := storage.CheckPath("open", name); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	op := Operation{Kind: OperationOpen, Path: name}
	fault := d.fault(op)
	if err := fault.before(); err != nil {
		return nil, d.done(op, err)
	}
	node := d.cached[name]
	if node == nil {
		return nil, d.done(op, fs.ErrNotExist)
	}
	if err := d.done(op, fault.after()); err != nil {
		return nil, err
	}
	return d.handle(name, node), nil
}

// Rename implements [storage.Disk].
func (d *Disk) Rename(from, to string) error {
	if err := storage.CheckRename(from, to); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	op := Operation{Kind: OperationRename, Path: from, To: to}
	fault := d.fault(op)
	if err := fault.before(); err != nil {
		return d.done(op, err)
	}
	node := d.cached[from]
	if node == nil {
		return d.done(op, fs.ErrNotExist)
	}
	delete(d.cached, from)
	d.cached[to] = node
	d.change(entryChange{remove: from, add: to, inode: node})
	return d.done(op, fault.after())
}

// RemoveFolder implements [storage.Disk]. This disk keeps no folders.
func (*Disk) RemoveFolder(string) {}

// Remove implements [storage.Disk].
func (d *Disk) Remove(name string) error {
	if err := storage.CheckPath("remove", name); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	op := Operation{Kind: OperationRemove, Path: name}
	fault := d.fault(op)
	if err := fault.before(); err != nil {
		return d.done(op, err)
	}
	if d.cached[name] == nil {
		return d.done(op, fs.ErrNotExist)
	}
	delete(d.cached, name)
	d.change(entryChange{remove: name})
	return d.done(op, fault.after())
}

// List implements [storage.Disk].
func (d *Disk) List(directory string) ([]string, error) {
	if err := storage.CheckPath("list", directory); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return append([]string(nil), d.listed[directory]...), nil
}

func (d *Disk) relist() {
	clear(d.listed)
	for name := range d.cached {
		directory := directoryOf(name)
		d.listed[directory] = append(d.listed[directory], path.Base(name))
	}
	for _, names := range d.listed {
		slices.Sort(names)
	}
}

// directoryOf is [path.Dir] of a path that is clean already, as those of all files are.
func directoryOf(name string) string {
	if slash := strings.LastIndexByte(name, '/'); slash >= 0 {
		return name[:slash]
	}
	return "."
}

// SyncDir implements [storage.Disk].
func (d *Disk) SyncDir(directory string) error {
	if err := storage.CheckPath("sync directory", directory); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	op := Operation{Kind: OperationSyncDir, Path: directory}
	fault := d.fault(op)
	if err := fault.before(); err != nil {
		// A failed sync makes a random part of the changes durable. No later sync writes the others.
		d.landEntries(directory, d.chance())
		return d.done(op, err)
	}
	d.landEntries(directory, Everything)
	return d.done(op, fault.after())
}

// change applies a change to a directory's listing, and records it as unsynced.
func (d *Disk) change(c entryChange) {
	directory := directoryOf(c.name())
	d.listed[directory] = c.applyTo(d.listed[directory])
	d.changes[directory] = append(d.changes[directory], c)
}

// applyTo applies the change to a directory's sorted names, in place, and returns the result.
func (c entryChange) applyTo(names []string) []string {
	if i, found := slices.BinarySearch(names, path.Base(c.remove)); found && c.remove != "" {
		names = slices.Delete(names, i, i+1)
	}
	if i, found := slices.BinarySearch(names, path.Base(c.add)); !found && c.add != "" {
		names = slices.Insert(names, i, path.Base(c.add))
	}
	return names
}

func (c entryChange) name() string {
	if c.add != "" {
		return c.add
	}
	return c.remove
}

// landEntries makes the surviving changes of a directory durable, and discards the others.
func (d *Disk) landEntries(directory string, survives Survival) {
	changes := d.changes[directory]
	for _, c := range changes {
		if !survives(Unsynced{Kind: UnsyncedEntry, Path: c.name()}) {
			continue
		}
		delete(d.stable, c.remove)
		if c.add != "" {
			d.stable[c.add] = c.inode
		}
	}
	clear(changes)
	d.changes[directory] = changes[:0]
}

func (d *Disk) handle(name string, node *inode) *file {
	f := &file{disk: d, inode: node, path: name, process: d.process}
	node.handles = append(node.handles, f)
	return f
}

func (d *Disk) done(op Operation, err error) error {
	if err != nil {
		err = &fs.PathError{Op: op.Kind.String(), Path: op.Path, Err: err}
	}
	op.Err = err
	d.note(op)
	return err
}
