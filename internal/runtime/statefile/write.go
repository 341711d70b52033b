package statefile

import (
	"cmp"
	"errors"
	"io"
	"iter"

	"github.com/viewstamp/viewstamp/impl/storage"
)

// stepBlocks is how many blocks one step writes and syncs. Short steps let the data queue serve
// other replicas in between, and keep a sync of the WAL from waiting behind a large one.
const stepBlocks = 4

var errAbandoned = errors.New("the snapshot is abandoned, because the node has stopped")

// Writing is a state file in progress. The state machine's function runs as a coroutine, which is
// suspended in a call of Write at the end of each step.
type Writing struct {
	store    Store
	manifest Manifest
	file     storage.File
	block    []byte
	// err is the first failure of the disk or of the state machine's function.
	err error

	resume func() (struct{}, bool)
	stop   func()
	yield  func(struct{}) bool
}

// Begin prepares a state file with the bytes that snapshot writes. It does no I/O. The header needs
// all fields but Bytes.
func (s Store) Begin(header Header, snapshot func(io.Writer) error) *Writing {
	w := &Writing{store: s, manifest: Manifest{Header: header}}
	w.resume, w.stop = iter.Pull(func(yield func(struct{}) bool) {
		w.yield = yield
		w.file, w.err = s.recreate(nameNew)
		// The function runs even if the disk has failed, because it may have to thaw the state.
		err := snapshot(blockWriter{w})
		w.err = cmp.Or(w.err, err)
		w.finish()
	})
	return w
}

// Step writes the next part. It returns the manifest once the file is durable, and nil before.
//
// Errors: the disk's, or that of the state machine's function. The writing has then ended.
func (w *Writing) Step() (*Manifest, error) {
	if _, suspended := w.resume(); suspended || w.err != nil {
		return nil, w.err
	}
	return &w.manifest, nil
}

// Abandon ends the coroutine. The pending call of Write returns an error.
func (w *Writing) Abandon() { w.stop() }

func (w *Writing) finish() {
	if w.err == nil && len(w.block) > 0 {
		w.writeBlock()
	}
	if w.err == nil {
		w.err = w.file.Sync()
	}
	if w.file != nil {
		w.err = errors.Join(w.err, w.file.Close())
	}
	if w.err == nil {
		w.err = w.store.publish(nameNew, &w.manifest)
	}
}

func (w *Writing) writeBlock() {
	m := &w.manifest
	_, w.err = w.file.WriteAt(w.block, m.Bytes)
	m.sums = appendSum(m.sums, w.block)
	m.Bytes += int64(len(w.block))
	w.block = w.block[:0]
}

// endStep syncs the blocks of a step, and suspends the coroutine.
func (w *Writing) endStep() {
	w.err = w.file.Sync()
	if w.err == nil && !w.yield(struct{}{}) {
		w.err = errAbandoned
	}
}

// blockWriter is the state machine's view of a [Writing].
type blockWriter struct{ writing *Writing }

// Write implements io.Writer.
func (b blockWriter) Write(p []byte) (written int, err error) {
	w, size := b.writing, b.writing.manifest.BlockBytes
	for written < len(p) && w.err == nil {
		n := min(len(p)-written, int(size)-len(w.block))
		w.block = append(w.block, p[written:written+n]...)
		written += n
		if len(w.block) < int(size) {
			break
		}
		w.writeBlock()
		if w.err == nil && w.manifest.Bytes%(stepBlocks*size) == 0 {
			w.endStep()
		}
	}
	return written, w.err
}
