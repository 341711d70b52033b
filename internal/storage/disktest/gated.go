package disktest

import (
	"slices"
	"strings"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/internal/storage"
)

// Gated is a disk on which the syncs of chosen files block until the test releases them.
type Gated struct {
	storage.Disk
	// Waiting delivers the path of each file whose sync is blocked. The sync then receives from Let:
	// nil lets it proceed, and an error is returned in its place.
	Waiting chan string
	Let     chan error

	held atomic.Pointer[[]string]
}

// NewGated returns a disk that blocks no sync until [Gated.Hold] is called.
func NewGated(below storage.Disk) *Gated {
	return &Gated{Disk: below, Waiting: make(chan string), Let: make(chan error)}
}

// Hold makes later syncs block if the file's path has one of the prefixes. It replaces the earlier
// prefixes.
func (d *Gated) Hold(prefixes ...string) { d.held.Store(&prefixes) }

func (d *Gated) holds(path string) bool {
	held := d.held.Load()
	return held != nil &&
		slices.ContainsFunc(*held, func(prefix string) bool { return strings.HasPrefix(path, prefix) })
}

// Open implements [storage.Disk].
func (d *Gated) Open(path string) (storage.File, error) { return d.gate(d.Disk.Open(path)) }

// Create implements [storage.Disk].
func (d *Gated) Create(path string) (storage.File, error) { return d.gate(d.Disk.Create(path)) }

func (d *Gated) gate(f storage.File, err error) (storage.File, error) {
	if err != nil {
		return nil, err
	}
	return gatedFile{f, d}, nil
}

type gatedFile struct {
	storage.File
	disk *Gated
}

// Sync implements [storage.File].
func (f gatedFile) Sync() error {
	if f.disk.holds(f.Path()) {
		f.disk.Waiting <- f.Path()
		if err := <-f.disk.Let; err != nil {
			return err
		}
	}
	return f.File.Sync()
}
