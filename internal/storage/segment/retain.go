package segment

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/storage"
)

// Retention says which of a partition's oldest segments may be released.
type Retention struct {
	// Now is the timestamp of the op that applies the retention.
	Now uint64
	// Age is how long a segment is kept after its last batch, in the unit of the timestamps. Zero
	// means no limit.
	Age uint64
	// Bytes limits the total size of the segments. Zero means no limit.
	Bytes int64
	// Hold is the first offset that must be kept, because a consumer has not read it yet. Set it to
	// 2^64-1 if no offset must be kept.
	Hold uint64
}

// Takes reports whether this retention releases the oldest segment. next is the offset after that
// segment, timestamp belongs to its last batch, and bytes is the total size of all segments.
//
// For example, with Now 100 and Age 30, a segment of offsets 0 to 49 whose last batch has timestamp
// 70 is released, unless Hold is below 50.
func (r Retention) Takes(next, timestamp uint64, bytes int64) bool {
	old := r.Age > 0 && r.Now > timestamp && r.Now-timestamp >= r.Age
	much := r.Bytes > 0 && bytes > r.Bytes
	return next <= r.Hold && (old || much)
}

// Retain releases the oldest segments that r does not keep, and returns how many. The last segment
// always stays. Released segments cannot be read, but their files stay until Trim.
//
// All replicas must call it at the same op with the same r, so that their logs stay identical.
func (l *Log) Retain(r Retention) int {
	n, bytes := 0, l.Bytes()
	for n < len(l.segments)-1 {
		s := l.segments[n]
		if !r.Takes(s.next, s.timestamp, bytes) {
			break
		}
		bytes -= s.size
		n++
	}
	l.release(n)
	return n
}

// Purge releases all segments. Offsets continue, and the next batch begins a new segment. Like
// [Log.Retain], it must be called by all replicas at the same op.
func (l *Log) Purge() { l.release(len(l.segments)) }

// ReleaseBelow releases the segments that end at or below an offset. It is for a caller that
// applies the retention itself. Like [Log.Retain], it must be called by all replicas at the same
// op.
func (l *Log) ReleaseBelow(offset uint64) {
	n := 0
	for n < len(l.segments) && l.segments[n].next <= offset {
		n++
	}
	l.release(n)
}

// Skip advances the log past a batch without writing it. It is for a batch that a later op has
// released before it could be written. Skip releases all earlier segments too. The mark is then the
// same as if the batch had been written and purged.
//
// It fails, and changes nothing, if the batch does not continue the log.
func (l *Log) Skip(b Batch) error {
	if err := b.check(l.mark); err != nil {
		return fmt.Errorf("skip in segments of group %d: %w", l.config.Group, err)
	}
	l.Purge()
	_, sum := b.encode(nil, l.config.Group, l.mark.Chain)
	next := b.nextOffset()
	l.mark = Mark{
		Start: next, Last: next, Next: next, Op: b.Op, Timestamp: b.Timestamp, Chain: sum,
	}
	return nil
}

func (l *Log) release(n int) {
	if n == 0 {
		return
	}
	l.released = append(l.released, l.segments[:n]...)
	l.segments = l.segments[n:]
	if len(l.segments) > 0 {
		l.mark.Start = l.segments[0].start
		return
	}
	l.mark.Start, l.mark.Last, l.mark.Bytes = l.mark.Next, l.mark.Next, 0
}

// Trim removes the files of released segments. The superblock must already refer to a checkpoint
// that does not cover them, because recovery needs them until then (R17).
//
// Errors: ErrPoisoned; disk errors, which poison the log.
func (l *Log) Trim() error { return l.TrimBelow(l.mark.Start) }

// TrimBelow is Trim for a checkpoint whose first offset is start. Segments that later ops have
// released stay until the next checkpoint.
func (l *Log) TrimBelow(start uint64) error {
	if l.failure != nil {
		return l.poisonedError("trim segments")
	}
	n := 0
	for ; n < len(l.released) && l.released[n].next <= start; n++ {
		s := l.released[n]
		if err := l.closeFile(s); err != nil {
			return l.poison(err)
		}
		if err := l.drop(s.start); err != nil {
			return l.poison(err)
		}
	}
	if n == 0 {
		return nil
	}
	l.released = slices.Clone(l.released[n:])
	if err := l.disk.SyncDir(l.config.Directory); err != nil {
		return l.poison(err)
	}
	return nil
}

// drop removes the files of a segment. The index goes first, so that a crash leaves no index
// without its segment.
func (l *Log) drop(start uint64) error {
	if err := l.unsynced.release(start, false); err != nil {
		return err
	}
	if err := storage.RemoveIfExists(l.disk, l.path(indexName(start))); err != nil {
		return err
	}
	return storage.RemoveIfExists(l.disk, l.path(logName(start)))
}
