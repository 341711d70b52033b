package segment

import (
	"errors"
	"slices"
	"sync/atomic"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/storage"
)

// Span is one segment as a checkpoint describes it.
type Span struct {
	// Start is the offset of the first message.
	Start uint64
	// Next is the offset after the last message.
	Next uint64
	// Bytes is the size of the segment.
	Bytes int64
	// Timestamp is the timestamp of the last batch.
	Timestamp uint64
}

// Layout describes the segments of a checkpoint, oldest first.
type Layout struct {
	// Mark says where the segments begin and end.
	Mark Mark
	// Spans has one entry for each segment.
	Spans []Span
}

// Bytes returns the size of the checkpoint's image: its segments, one after the other.
func (l Layout) Bytes() (sum int64) {
	for _, span := range l.Spans {
		sum += span.Bytes
	}
	return sum
}

// Store lets one goroutine write, transfer and repair the segments of a partition while another
// reads them. The reader calls only [Store.View], and [Store.Open] while the writer is idle.
// Between calls, a Store keeps a file open only if the file has unsynced writes.
type Store struct {
	// Unread says that no consumer reads this replica. Large appends then bypass the page cache.
	Unread atomic.Bool
	// Keep makes Open leave the bytes above the checkpoint in place, so that a state transfer need not
	// fetch them. Set Keep only if no crash can make the group lose an executed op. If the group could
	// lose one, the kept bytes might belong to that lost op.
	Keep bool

	// unsynced holds files open until their sync. It is shared by the successive logs of the store.
	unsynced unsyncedFiles

	// log is the writer's log. Open and Install replace it.
	log *Log
	// view is the reader's copy of log, which publish replaces after each change.
	view atomic.Pointer[Log]

	// fetched is the progress of a state transfer, by the start of each segment. It is kept when the
	// transfer switches to a newer checkpoint (its target), because a later checkpoint only extends
	// the segments of an earlier one.
	fetched map[uint64]*prefix
	// fetchedBytes is the disk space of that progress.
	fetchedBytes atomic.Int64
	// droppedBelow is the offset below which dropObsolete last removed fetched bytes that a newer
	// target does not need.
	droppedBelow uint64
	// ignoreLocal makes a transfer ignore the local files, because they hold a different version of
	// the log. A successful Install resets it.
	ignoreLocal bool
	// installed is set by Install, which leaves the log ready for use. The next Open resets the flag,
	// and does not read the files if it asks for the same mark.
	installed atomic.Bool

	// scrubProgress is the verified part of the segment that is being scrubbed. It is nil between
	// passes.
	scrubProgress *prefix
	// repairs has the verified part of each damaged segment, in the order of repair.
	repairs []*prefix
}

// NewStore returns a store without messages. It leaves the directory as it is.
func NewStore(disk storage.Disk, config Config) *Store {
	s := &Store{log: &Log{disk: disk, config: config}, fetched: map[uint64]*prefix{}}
	s.log.unsynced = &s.unsynced
	s.publish()
	return s
}

// LimitFiles limits the files that stay open between a write and its sync. spare is the number of
// further files that may be held open, and several stores can share it. While spare is zero, any
// further file is synced after each write. Call LimitFiles before any other method.
func (s *Store) LimitFiles(spare *atomic.Int64) { s.unsynced.spare = spare }

// View returns a copy of the log, as the writer published it after its last change. The caller must
// only read it.
func (s *Store) View() *Log { return s.view.Load() }

// publish gives the reader a copy of the log's current state.
func (s *Store) publish() {
	view := &Log{disk: s.log.disk, config: s.log.config, mark: s.log.mark}
	copies := make([]segment, len(s.log.segments))
	view.segments = make([]*segment, len(copies))
	for i, one := range s.log.segments {
		copies[i] = *one
		view.segments[i] = &copies[i]
	}
	for _, one := range s.log.released {
		view.released = append(view.released, &segment{extent: one.extent})
	}
	s.view.Store(view)
	s.countFetched()
}

// Open is like the function [Open], but accepts missing, short and corrupt files. Reads of those
// segments fail until [Store.Repair] has restored them. It does no I/O if [Store.Install] has just
// installed the same checkpoint.
func (s *Store) Open(layout Layout) error {
	if s.installed.Swap(false) && s.View().mark == layout.Mark {
		return nil
	}
	log, _, err := open(s.log.disk, s.log.config, layout, s.Keep)
	if err != nil {
		return err
	}
	s.log, log.unsynced = log, &s.unsynced
	// Change nothing, but let Update close the files, queue the repairs and publish the log.
	return s.Update(func(*Log) error { return nil })
}

// Update lets change append to the log, sync it or trim it, and then publishes the result. It also
// closes the files, and queues the repair of damaged segments. If change fails or moves the mark, a
// state transfer must verify its fetched bytes again.
func (s *Store) Update(change func(*Log) error) error {
	before := s.log.mark
	s.log.unread = s.Unread.Load()
	err := change(s.log)
	if err != nil || s.log.mark != before { // The change may have cut or removed fetched bytes.
		clear(s.fetched)
	}
	if closeErr := s.log.closeFiles(); closeErr != nil {
		err = s.log.poison(closeErr)
	}
	for _, one := range s.log.segments {
		if one.damaged {
			s.queueRepair(newPrefix(one.start))
		}
	}
	s.publish()
	return err
}

// Close closes the files that wait for their sync, without syncing. Any goroutine may call it.
func (s *Store) Close() error { return s.unsynced.close() }

// ReadImage returns up to limit bytes of a checkpoint's image, starting at the position at. The
// result ends with its segment at the latest. ReadImage does not verify the bytes, because the
// replica that fetches them does.
func (s *Store) ReadImage(layout Layout, at int64, limit int) ([]byte, error) {
	for _, span := range layout.Spans {
		if at < span.Bytes {
			return s.log.readRaw(Place{span.Start, at}, min(int64(limit), span.Bytes-at))
		}
		at -= span.Bytes
	}
	return nil, nil
}

// Fetch makes one bounded step towards holding the image (the concatenated segments) of another
// replica's checkpoint. It uses the bytes that the local files already have, and data, which holds
// the image's bytes from the position at on. The result next is the first position of the image
// that is not stored and verified yet. lacks reports that the local files do not have the bytes at
// next, so that another replica must supply them.
//
// Fetch writes only verified batches, at the place where this replica would write the same bytes
// itself. This replica's own checkpoint therefore stays complete (R21).
//
// Errors: [*ImageError]; storage.ErrFull, after which it may be called again; disk errors.
func (s *Store) Fetch(layout Layout, at int64, data []byte) (next int64, lacks bool, err error) {
	defer s.countFetched()
	if err := s.dropObsolete(layout.Mark.Start); err != nil {
		return 0, false, err
	}
	for _, span := range layout.Spans {
		p := s.prefixOf(span)
		if p.size < span.Bytes {
			if at != next+p.nextWanted() {
				data = nil
			}
			lacks, err = p.advance(s.log, span.Bytes, data)
			var wrong *ImageError
			// If the peer's batch does not continue the local ones, the local files hold another version of
			// the log. Start again without them.
			if errors.As(err, &wrong) && wrong.Reason == Unchained {
				s.fetched, s.ignoreLocal = map[uint64]*prefix{}, true
			}
			return next + p.nextWanted(), lacks, err
		}
		next += span.Bytes
	}
	return next, false, nil
}

// prefixOf returns the progress of a transfer in one segment, as the verified prefix of that
// segment. A new prefix begins with the local log's version of the segment, unless that version is
// damaged, is longer than the span, or is ruled out by s.ignoreLocal.
func (s *Store) prefixOf(span Span) *prefix {
	p := s.fetched[span.Start]
	if p != nil && p.nextWanted() <= span.Bytes {
		return p
	}
	p = newPrefix(span.Start)
	p.ignoreLocal, p.rewrite = s.ignoreLocal, true
	if own := s.log.segmentAt(span.Start); own != nil && !own.damaged && !s.ignoreLocal &&
		own.size <= span.Bytes {
		p.extent, p.dirty = own.extent, own.dirty
		p.entries = slices.Clip(p.entries)
	}
	s.fetched[span.Start] = p
	return p
}

// Install syncs the image that Fetch has completed and makes it the log. The files that the new log
// does not need stay until the log is trimmed.
//
// Errors: [*ImageError], with the log unchanged; disk errors.
func (s *Store) Install(layout Layout) error {
	next := &Log{disk: s.log.disk, config: s.log.config, mark: layout.Mark, unsynced: &s.unsynced}
	// Check the chain of checksums backwards from the mark. Each segment must end with the batch that
	// its successor names as its predecessor.
	after := layout.Mark.Chain
	for _, span := range slices.Backward(layout.Spans) {
		p := s.prefixOf(span)
		if p.size != span.Bytes {
			return &ImageError{p.size, Short}
		}
		if p.chainAfter != after || p.next != span.Next {
			s.fetched, s.ignoreLocal = map[uint64]*prefix{}, true
			return &ImageError{p.size, Forked}
		}
		next.segments = append(next.segments, &segment{extent: p.extent, dirty: p.dirty})
		after = p.chainBefore
	}
	slices.Reverse(next.segments)
	if err := multierr.Combine(next.Sync(), next.closeFiles()); err != nil {
		return err
	}
	for _, own := range slices.Concat(s.log.released, s.log.segments) {
		if own.start < next.mark.Start {
			next.released = append(next.released, own)
		}
	}
	s.log, s.ignoreLocal = next, false
	clear(s.fetched)
	s.publish()
	s.installed.Store(true)
	return nil
}
