package segment

import (
	"errors"
	"io"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// A walker reads ahead into a buffer, its window. Its first read is small, because many callers
// want only one batch. Each further read is four times as large, up to a limit.
const (
	// windowFirstBytes is the size of the first read, unless the batch is larger.
	windowFirstBytes = 16 << 10
	// windowBytes is the size at which the reads stop growing.
	windowBytes = 256 << 10
)

// walker reads the batches of a segment file in order. It verifies each batch's checksum and group,
// and that the batch continues the previous one.
type walker struct {
	file io.ReaderAt
	// group is the group that every batch must belong to.
	group wire.GroupID
	// intact, if it is not nil, is a faster check of a batch. If it returns true, the walker does not
	// verify that batch's checksum ([Log.FromChecked]).
	intact func(Batch) bool
	// at is the position of the next batch.
	at int64
	// end is the position at which the walk ends.
	end int64
	// offset is the offset that the next batch must have.
	offset uint64
	// chain is the checksum of the previous batch.
	chain wire.Checksum
	// chainKnown reports that chain is valid. A walk may begin without that checksum, and then learns
	// it from its first batch.
	chainKnown bool
	// timestamp is the least timestamp that the next batch may have.
	timestamp uint64
	// op is the least op that the next batch may have.
	op wire.Op

	// window is the bytes that were read last.
	window []byte
	// windowAt is their position in the file.
	windowAt int64
	// readAhead is the present size of a read. A read for a larger batch exceeds it.
	readAhead int64
}

func (w *walker) done() bool { return w.at >= w.end }

// next returns the next batch, or the reason why there is none. The body is valid until the next
// call. An error is a disk error.
func (w *walker) next() (Batch, chainLink, Reason, error) {
	header, err := w.load(BatchHeaderBytes)
	if err != nil || header == nil {
		return Batch{}, chainLink{}, Short, err
	}
	size := declaredSize(header)
	if size == 0 {
		return Batch{}, chainLink{}, Damaged, nil
	}
	whole, err := w.load(size)
	if err != nil || whole == nil {
		return Batch{}, chainLink{}, Short, err
	}
	b, l, reason := decodeChecked(whole, w.intact)
	if reason == 0 {
		reason = w.checkContinuity(b, l)
	}
	if reason != 0 {
		return Batch{}, chainLink{}, reason, nil
	}
	w.at += size
	w.offset, w.timestamp, w.op = b.nextOffset(), b.Timestamp, b.Op
	w.chain, w.chainKnown = l.checksum, true
	return b, l, 0, nil
}

// raw returns the bytes of the batch that began at a position and was returned last.
func (w *walker) raw(at int64) []byte { return w.window[at-w.windowAt : w.at-w.windowAt] }

func (w *walker) checkContinuity(b Batch, l chainLink) Reason {
	switch {
	case l.group != w.group:
		return Foreign
	case b.Offset != w.offset, b.Timestamp < w.timestamp, b.Op < w.op,
		w.chainKnown && l.previous != w.chain:
		return Unchained
	}
	return 0
}

// load returns n bytes from the current position, or nil if the walk or the file ends before that.
func (w *walker) load(n int64) ([]byte, error) {
	if w.at+n > w.end {
		return nil, nil
	}
	from := w.at - w.windowAt
	if from >= 0 && from+n <= int64(len(w.window)) {
		return w.window[from:][:n], nil
	}
	w.readAhead = min(max(windowFirstBytes, 4*w.readAhead), windowBytes)
	size := min(max(n, w.readAhead), w.end-w.at)
	w.window = slices.Grow(w.window[:0], int(size))[:size]
	w.windowAt = w.at
	read, err := w.file.ReadAt(w.window, w.at)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	w.window = w.window[:read]
	if int64(read) < n {
		return nil, nil
	}
	return w.window[:n], nil
}
