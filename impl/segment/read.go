package segment

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync"

	"go.uber.org/multierr"
)

// Read returns batches in memory of their own: from the one that holds offset on, as long as
// their bodies fit into bytesMax, but at least one. Behind the last message there is none.
//
// Errors: ErrReleased below the start; [*LostError] where a batch does not verify, with those
// before it returned; else the disk's. None changes the log.
func (l *Log) Read(offset uint64, bytesMax int64) ([]Batch, error) {
	var found []Batch
	sum := int64(0)
	err := l.From(offset, func(b Batch) bool {
		sum += int64(len(b.Body))
		if len(found) > 0 && sum > bytesMax {
			return false
		}
		b.Body = slices.Clone(b.Body)
		found = append(found, b)
		return sum < bytesMax
	})
	return found, err
}

// Find returns the offset of the first message of the first batch at or after a timestamp;
// Mark().Next if all are older.
//
// Errors: [*LostError]; the disk's. None changes the log.
func (l *Log) Find(timestamp uint64) (uint64, error) {
	i, _ := slices.BinarySearchFunc(l.segments, timestamp, func(s *segment, t uint64) int {
		return cmp.Compare(s.timestamp, t)
	})
	if i == len(l.segments) {
		return l.mark.Next, nil
	}
	found := l.mark.Next
	err := l.visit(l.segments[i].start, func(s *segment) int64 { return s.byTime(timestamp) }, nil,
		func(b Batch) bool {
			if b.Timestamp < timestamp {
				return true
			}
			found = b.Offset
			return false
		})
	return found, err
}

// Scan visits all batches from the start on and verifies each. A body is valid until visit
// returns; visit returns false to end the scan.
//
// Errors: [*LostError]; the disk's. None changes the log.
func (l *Log) Scan(visit func(Batch) bool) error {
	return l.visit(l.mark.Start, func(*segment) int64 { return 0 }, nil, visit)
}

// From visits the batches from the one that holds offset on and verifies each. A body is valid
// until visit returns; visit returns false to end. Behind the last message there is none.
//
// Errors: as Read. None changes the log.
func (l *Log) From(offset uint64, visit func(Batch) bool) error {
	return l.FromChecked(offset, nil, visit)
}

// FromChecked is [Log.From] for bodies with a faster checksum of their own. It does not hash a
// batch that intact accepts. intact gets unverified bytes, and must verify the body and compare it
// with the offset, the timestamp and the number of messages. The op and the origin stay unverified.
func (l *Log) FromChecked(offset uint64, intact, visit func(Batch) bool) error {
	if offset < l.mark.Start {
		return l.releasedError(offset)
	}
	return l.visit(offset, func(s *segment) int64 { return s.byOffset(offset) }, intact,
		func(b Batch) bool { return b.next() <= offset || visit(b) })
}

func (l *Log) releasedError(offset uint64) error {
	return fmt.Errorf("read offset %d of group %d: %w, expected at least %d",
		offset, l.config.Group, ErrReleased, l.mark.Start)
}

// visit walks from the segment that holds offset to the last, in the first of them from a
// position on.
func (l *Log) visit(
	offset uint64, from func(*segment) int64, intact, visit func(Batch) bool,
) error {
	first, found := l.search(offset)
	if !found {
		first--
	}
	if first < 0 {
		return nil
	}
	position := from(l.segments[first])
	for _, s := range l.segments[first:] {
		more, err := l.visitOne(s, position, intact, visit)
		if err != nil || !more {
			return err
		}
		position = 0
	}
	return nil
}

// windows are memory for what a visit reads first, and for a batch on its way to a file.
var windows = sync.Pool{New: func() any { return new([]byte) }}

func takeWindow() *[]byte {
	return windows.Get().(*[]byte) //nolint:forcetypeassert // nothing else is there
}

func (l *Log) visitOne(
	s *segment, position int64, intact, visit func(Batch) bool,
) (more bool, err error) {
	file := s.file
	if s.lost && position == 0 {
		return false, &LostError{l.path(logName(s.start)), 0, Damaged}
	}
	if file == nil {
		if file, err = l.disk.Open(l.path(logName(s.start))); errors.Is(err, fs.ErrNotExist) {
			return false, &LostError{l.path(logName(s.start)), 0, Missing}
		} else if err != nil {
			return false, fmt.Errorf("read segment: %w", err)
		}
		defer multierr.AppendInvoke(&err, multierr.Close(file))
	}
	w := &walker{file: file, group: l.config.Group, intact: intact, at: position, end: s.covered}
	window := takeWindow()
	defer func() { *window = w.window; windows.Put(window) }()
	w.window = (*window)[:0]
	w.begin(s, position)
	for !w.done() {
		b, _, reason, err := w.next()
		if err != nil {
			return false, fmt.Errorf("read segment: %w", err)
		}
		if reason != 0 {
			return false, &LostError{l.path(logName(s.start)), w.at, reason}
		}
		if !visit(b) {
			return false, nil
		}
	}
	if w.chain != s.after {
		return false, &LostError{l.path(logName(s.start)), w.at, Forked}
	}
	return true, nil
}

// begin tells a walk what must come first, as the index has it.
func (w *walker) begin(s *segment, position int64) {
	w.offset, w.chain, w.chained = s.start, s.before, true
	if position > 0 {
		i, _ := slices.BinarySearchFunc(s.places, position, func(p place, at int64) int {
			return cmp.Compare(p.position, at)
		})
		w.offset, w.timestamp, w.chained = s.places[i].offset, s.places[i].timestamp, false
	}
}
