package wal

import (
	"errors"
	"io"
	"slices"
	"sync"
)

// A boot reads and verifies the whole log, and the node serves nothing until that is done. This
// file shortens the wait by reading one file ahead of the scan.

// reader reads whole files for the scan. It reads the next file while the scan verifies the current
// one, so that disk time and checksum time overlap. At most one read is in flight, and the order of
// reads is deterministic.
type reader struct {
	// files are the live files, oldest first.
	files []liveFile
	// loaded is the index of the file in content, or -1.
	loaded int
	// content is the whole file, whatever its length.
	content []byte

	// ahead is the read in flight; nil if there is none.
	ahead *pendingRead
	// spare is memory for the next read.
	spare []byte
	// stopped disables reading ahead.
	stopped bool
}

// pendingRead is a file that another goroutine is reading.
type pendingRead struct {
	// file is an index into reader.files.
	file int
	// content is the buffer, and holds the file once done is closed.
	content []byte
	// err is the result of the read, once done is closed.
	err error
	// done is closed when the read has ended.
	done chan struct{}
}

func newReader(files []liveFile) reader { return reader{files: files, loaded: -1} }

// load returns the content of a file, which may be shorter than its configured size. The result is
// valid until another file is loaded.
func (r *reader) load(i int) ([]byte, error) {
	if r.loaded == i {
		return r.content, nil
	}
	memory := r.content
	r.content, r.loaded = nil, -1
	if r.ahead == nil || r.ahead.file != i {
		r.wait()
		r.begin(i)
	}
	<-r.ahead.done
	next := r.ahead
	r.ahead, r.spare = nil, memory
	if next.err != nil {
		return nil, next.err
	}
	r.content, r.loaded = next.content, i
	if i+1 < len(r.files) && !r.stopped {
		r.begin(i + 1)
	}
	return r.content, nil
}

func (r *reader) begin(i int) {
	next := &pendingRead{file: i, content: r.spare, done: make(chan struct{})}
	r.ahead, r.spare = next, nil
	if next.content == nil {
		if memory, ok := bufferPool.Get().(*[]byte); ok {
			next.content = *memory
		}
	}
	go func() {
		defer close(next.done)
		next.content, next.err = r.files[i].read(next.content)
	}()
}

// wait waits for the read in flight, and discards its result.
func (r *reader) wait() {
	if r.ahead == nil {
		return
	}
	<-r.ahead.done
	r.ahead, r.spare = nil, r.ahead.content
}

// stop waits, and ends reading ahead. From then on, files are read when they are asked for.
func (r *reader) stop() {
	r.wait()
	r.stopped = true
}

// bufferPool holds the buffers of finished readers, for a process that recovers many small logs.
var bufferPool sync.Pool

// pooledBytesMax limits a pooled buffer. A server has larger files, but recovers only once.
const pooledBytesMax = 8 << 20

// recycle returns a stopped reader's buffers to the pool. Results of load become invalid.
func (r *reader) recycle() {
	for _, memory := range [][]byte{r.content, r.spare} {
		if memory != nil && cap(memory) <= pooledBytesMax {
			bufferPool.Put(&memory)
		}
	}
	r.content, r.spare, r.loaded = nil, nil, -1
}

// read returns the whole file, in the given memory if that is large enough.
//
// Errors: [*VersionError]; disk errors.
func (i liveFile) read(memory []byte) ([]byte, error) {
	size, err := i.file.Size()
	if err != nil {
		return nil, err
	}
	size = min(size, fileBytesMax)
	memory = slices.Grow(memory[:0], int(size))[:size]
	n, err := i.file.ReadAt(memory, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if version, found := otherVersion(memory[:n]); found {
		return nil, &VersionError{Path: i.file.Path(), Version: version}
	}
	return memory[:n], nil
}
