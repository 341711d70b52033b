package segment

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"slices"
	"strconv"
	"strings"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
)

const (
	suffixLog   = ".log"
	suffixIndex = ".index"
	// nameDigits is enough for any 64-bit offset. Names are padded to it, so that they sort by offset.
	nameDigits = 20
)

func logName(start uint64) string   { return fmt.Sprintf("%0*d%s", nameDigits, start, suffixLog) }
func indexName(start uint64) string { return fmt.Sprintf("%0*d%s", nameDigits, start, suffixIndex) }

// opener is the state of one call of Open. It first reads the directory and decides what to change,
// so that a refused directory is left untouched. Only applyChanges writes.
type opener struct {
	*Log
	report Report
	// spans has the checkpoint's description of each segment, or is nil. With such a description, a
	// damaged segment does not make Open fail (see salvage).
	spans []Span
	// keepTail leaves the bytes after the mark in place; see Store.Keep.
	keepTail bool
	// logs has the start offset of each segment file in the directory, sorted.
	logs []uint64
	// indexes has the start offset of each index file, sorted.
	indexes []uint64
	// incoming has the names of the files that an interrupted Receive has left.
	incoming []string
	// stale has the start offsets of the segments whose files must be removed.
	stale []uint64
	// reindex has the segments whose index files must be rebuilt.
	reindex []*segment
}

// Open restores the log to a checkpoint's mark, which says where the log began and ended at that
// checkpoint, and syncs the result. It removes the data before the mark's start and after its end.
// Replaying the write-ahead log appends the later ops again.
//
// If the index of a segment is valid, Open reads only that segment's last batch. Damage elsewhere
// in the segment is found by a later read or scan.
//
// Errors: [*LostError] if the files lack data that the mark covers; an error if the directory has a
// foreign file, one that is no segment or index. Nothing is changed in these two cases. After a
// disk error, Open may be called again.
//
// Source: R14, R17.
func Open(disk storage.Disk, config Config, mark Mark) (*Log, Report, error) {
	return open(disk, config, Layout{Mark: mark}, false)
}

func open(disk storage.Disk, config Config, layout Layout, keep bool) (*Log, Report, error) {
	o := &opener{Log: newLog(disk, config, layout.Mark), spans: layout.Spans, keepTail: keep}
	err := multierr.Combine(config.check(), layout.Mark.check())
	if err == nil {
		err = o.open()
	}
	if err != nil {
		return nil, Report{}, fmt.Errorf("open segments of group %d: %w", config.Group,
			multierr.Append(err, o.Close()))
	}
	return o.Log, o.report, nil
}

// Check returns the error with which [Open] would refuse a directory. It reads no more than Open
// does, and changes nothing.
func Check(disk storage.Disk, config Config, mark Mark) error {
	if _, err := findSegments(disk, config, mark); err != nil {
		return fmt.Errorf("check segments of group %d: %w", config.Group, err)
	}
	return nil
}

// NewestOp returns the op of the last intact batch in the newest segment that has an intact batch,
// or 0 if there is none. It ignores what a checkpoint covers, and changes nothing.
//
// Errors: a foreign file; disk errors.
func NewestOp(disk storage.Disk, config Config) (wire.Op, error) {
	o := &opener{Log: newLog(disk, config, Mark{})}
	if err := o.listFiles(); err != nil {
		return 0, err
	}
	for _, start := range slices.Backward(o.logs) {
		p := newPrefix(start)
		for ended := false; !ended; {
			var err error
			if ended, err = p.advance(o.Log, math.MaxInt64, nil); err != nil {
				return 0, err
			}
		}
		if p.op > 0 {
			return p.op, nil
		}
	}
	return 0, nil
}

// findSegments returns the segments that a mark covers, and changes nothing.
func findSegments(disk storage.Disk, config Config, mark Mark) ([]*segment, error) {
	o := &opener{Log: newLog(disk, config, mark), keepTail: true}
	err := multierr.Combine(config.check(), mark.check())
	if err == nil {
		err = o.listFiles()
	}
	if err == nil {
		err = o.adopt()
	}
	return o.segments, multierr.Append(err, o.Close())
}

func (o *opener) open() error {
	if err := o.listFiles(); err != nil {
		return err
	}
	if err := o.adopt(); err != nil {
		return err
	}
	for _, start := range o.logs {
		if err := o.classifyFile(start); err != nil {
			return err
		}
	}
	for _, start := range o.indexes {
		if !slices.Contains(o.logs, start) {
			o.stale = append(o.stale, start)
			o.discard(indexName(start), 0, 0, IndexOrphaned)
		}
	}
	for _, name := range o.incoming {
		o.discard(name, 0, 0, Unfinished)
	}
	slices.SortStableFunc(o.report.Discarded, func(a, b Discard) int {
		return strings.Compare(a.File, b.File)
	})
	return o.applyChanges()
}

// listFiles lists the directory, and refuses any file that does not belong to a log.
func (o *opener) listFiles() error {
	names, err := o.disk.List(o.config.Directory)
	if err != nil {
		return err
	}
	for _, name := range names {
		if start, ok := parseName(name, suffixLog); ok {
			o.logs = append(o.logs, start)
		} else if start, ok := parseName(name, suffixIndex); ok {
			o.indexes = append(o.indexes, start)
		} else if _, ok := parseName(name, suffixLog+suffixIncoming); ok {
			o.incoming = append(o.incoming, name)
		} else {
			return fmt.Errorf("%s is not a partition file, expected OFFSET%s or OFFSET%s",
				o.path(name), suffixLog, suffixIndex)
		}
	}
	return nil
}

func parseName(name, suffix string) (uint64, bool) {
	number, found := strings.CutSuffix(name, suffix)
	n, err := strconv.ParseUint(number, 10, 64)
	return n, found && err == nil && len(number) == nameDigits
}

// adopt opens the segments from the mark's start to its end, and checks that each continues the
// previous one.
func (o *opener) adopt() error {
	if o.mark.Bytes == 0 {
		return nil
	}
	// before is the checksum of the previous segment's last batch. chained says that it is known,
	// which it is not for the first segment or after a damaged one.
	before, chained := wire.Checksum{}, false
	for at := o.mark.Start; ; {
		s, err := o.openSegment(at, before, chained)
		if i := len(o.segments); i < len(o.spans) && o.spans[i].Start == at {
			s, err = o.salvage(o.spans[i], s, err)
		}
		if err != nil {
			return err
		}
		o.segments = append(o.segments, s)
		o.report.Segments++
		o.report.Bytes += s.size
		switch {
		case at == o.mark.Last && (s.chainAfter != o.mark.Chain || s.next != o.mark.Next):
			return o.lostError(at, s.size, Forked)
		case at == o.mark.Last:
			return nil
		case s.next > o.mark.Last:
			return o.lostError(at, 0, Forked)
		}
		at, before, chained = s.next, s.chainAfter, !s.damaged
	}
}

// salvage returns found and err, the results of openSegment, unless err reports damage. In that
// case it returns a placeholder that waits for repair, made from span, the checkpoint's description
// of the segment.
func (o *opener) salvage(span Span, found *segment, err error) (*segment, error) {
	if !IsDamage(err) {
		return found, err
	}
	o.reindex = slices.DeleteFunc(o.reindex, func(s *segment) bool { return s.start == span.Start })
	s := &segment{damaged: true, extent: extent{
		start: span.Start, next: span.Next, size: span.Bytes, timestamp: span.Timestamp,
	}}
	if s.start == o.mark.Last {
		s.op, s.chainAfter = o.mark.Op, o.mark.Chain
	}
	return s, nil
}

// IsDamage reports whether an error of [Open] or [Check] is about damage that a [Store] can repair.
// It is false if the batches are intact, but differ from those that the checkpoint describes
// (Forked, Unchained). That suggests that directories were mixed up.
func IsDamage(err error) bool {
	var lost *LostError
	return errors.As(err, &lost) && lost.Reason != Forked && lost.Reason != Unchained
}

func (o *opener) lostError(start uint64, position int64, reason Reason) error {
	return &LostError{o.path(logName(start)), position, reason}
}

// openSegment opens one segment that the mark covers. If chained is set, the segment must continue
// the batch whose checksum is before.
func (o *opener) openSegment(start uint64, before wire.Checksum, chained bool) (*segment, error) {
	file, err := o.disk.Open(o.path(logName(start)))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, o.lostError(start, 0, Missing)
	}
	if err != nil {
		return nil, err
	}
	s := &segment{file: file}
	if err := o.loadExtent(s, start, before, chained); err != nil {
		return nil, multierr.Append(err, file.Close())
	}
	if start != o.mark.Last {
		return s, o.closeFile(s)
	}
	return s, nil
}

// loadExtent fills in the extent of a segment, the summary of its batches, from its index file. If
// the index is unusable, it scans the segment and schedules a new index.
func (o *opener) loadExtent(s *segment, start uint64, before wire.Checksum, chained bool) error {
	size, err := s.file.Size()
	if err != nil {
		return err
	}
	end := size
	if start == o.mark.Last {
		end = o.mark.Bytes
	} else if i := len(o.segments); i < len(o.spans) {
		end = o.spans[i].Bytes
	}
	if size < end || size == 0 {
		return o.lostError(start, size, Short)
	}
	if end < size && !o.keepTail {
		if err := o.classifyTail(s.file, start, end, size); err != nil {
			return err
		}
	}
	reason, err := o.loadFromIndex(s, start, end)
	if err != nil {
		return err
	}
	if reason == 0 && chained && s.chainBefore != before {
		return o.lostError(start, 0, Unchained)
	}
	if reason == 0 {
		return nil
	}
	o.discard(indexName(start), 0, 0, reason)
	s.extent = extent{start: start, next: start}
	o.reindex = append(o.reindex, s)
	w := &walker{
		file: s.file, group: o.config.Group, end: end, offset: start, chain: before, chainKnown: chained,
	}
	for !w.done() {
		b, link, reason, err := w.next()
		if err != nil {
			return err
		}
		if reason != 0 {
			return o.lostError(start, w.at, reason)
		}
		s.add(b, link, o.config.IndexBytes)
	}
	return nil
}

// loadFromIndex takes the extent from the index file, or returns the reason why it cannot. The
// index must have the segment's group, start and size, and must describe the batch that the segment
// ends with.
func (o *opener) loadFromIndex(s *segment, start uint64, end int64) (Reason, error) {
	content, err := storage.ReadFile(o.disk, o.path(indexName(start)))
	if errors.Is(err, fs.ErrNotExist) {
		return IndexMissing, nil
	} else if err != nil {
		return 0, err
	}
	e, group, reason := decodeIndex(content)
	if reason != 0 {
		return reason, nil
	}
	if group != o.config.Group || e.start != start || e.size != end {
		return IndexStale, nil
	}
	last := make([]byte, end-e.lastPosition)
	if _, err := s.file.ReadAt(last, e.lastPosition); err != nil && !errors.Is(err, io.EOF) {
		return 0, err
	}
	b, l, reason := decode(last)
	if reason != 0 || l.group != group || l.checksum != e.chainAfter || b.nextOffset() != e.next ||
		b.Op != e.op || b.Timestamp != e.timestamp {
		return IndexStale, nil
	}
	s.extent = e
	return 0, nil
}
