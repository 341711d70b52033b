package segment

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
)

// Errors of a log.
var (
	// ErrPoisoned means that a write or sync failed earlier, so the disk's content is unknown.
	ErrPoisoned = errors.New("an earlier write or sync failed")
	// ErrReleased means that retention or a purge has removed the offset.
	ErrReleased = errors.New("offset released")
)

// Config sets up a log.
type Config struct {
	// Directory holds the log's files, and must hold nothing else.
	Directory string
	// Group is the partition's group. Each batch records it.
	Group wire.GroupID
	// SegmentBytes limits the size of a segment, except for one with a single larger batch. It decides
	// where segments begin, so it must be the same on all replicas of the group.
	SegmentBytes int64
	// IndexBytes is the least distance between two indexed batches, and so about how much a read scans
	// to find its offset. It should be the same on all replicas.
	IndexBytes int64
}

// DefaultConfig returns a configuration with the sizes that a server uses.
func DefaultConfig(directory string, group wire.GroupID) Config {
	return Config{
		Directory: directory, Group: group, SegmentBytes: 256 << 20, IndexBytes: 64 << 10,
	}
}

// Fits reports whether a batch with bodyBytes of body can be appended to a segment. covered is the
// segment's present size in bytes. If it is 0, there is no segment yet, and Fits returns false. A
// batch that does not fit begins a new segment.
func (c Config) Fits(covered, bodyBytes int64) bool {
	return covered > 0 && covered+BatchHeaderBytes+bodyBytes <= c.SegmentBytes
}

func (c Config) check() error {
	if c.SegmentBytes < 1 || c.IndexBytes < 1 {
		return fmt.Errorf("segments of %d bytes with an index entry every %d bytes, expected "+
			"both to be at least 1",
			c.SegmentBytes, c.IndexBytes)
	}
	return nil
}

// segment is one segment file with its index.
type segment struct {
	extent
	// file is the open file, or nil. Between calls, only the last segment has one. Log.unsynced may
	// hold the files of other segments open until their sync.
	file storage.File
	// dirty is set while the file has batches or a length that are not synced. Sync resets it.
	dirty bool
	// cached is set if the last write went through the page cache. Closing the file then starts its
	// write-back.
	cached bool
	// damaged is set if a boot or a write found the file missing, short or corrupt. The index and the
	// checksums of the extent may then be unknown. A repair resets it.
	damaged bool
	// sizeAtOpen is the size that the file had when it was opened for writing. The next append resets
	// it to 0.
	sizeAtOpen int64
}

// Log is the open log of a partition.
type Log struct {
	disk   storage.Disk
	config Config
	// segments are the readable segments, oldest first. Appends go to the last.
	segments []*segment
	// released are the segments below the start, whose files wait for Trim.
	released []*segment
	// mark describes the start and the end of the log, in the form that a checkpoint stores.
	mark Mark
	// failure is the error that poisoned the log, or nil. It is never reset.
	failure error
	// unread is set while no consumer reads this replica. Large appends then bypass the page cache;
	// see [Store.Unread].
	unread bool
	// unsynced holds files open until their sync. It is nil in a read-only view.
	unsynced *unsyncedFiles
}

func newLog(disk storage.Disk, config Config, mark Mark) *Log {
	return &Log{disk: disk, config: config, mark: mark, unsynced: &unsyncedFiles{}}
}

// Mark returns how far the log reaches. A checkpoint must call Sync before it stores the mark.
func (l *Log) Mark() Mark { return l.mark }

// Bytes returns the total size of the segments that are not released.
func (l *Log) Bytes() int64 {
	sum := int64(0)
	for _, s := range l.segments {
		sum += s.size
	}
	return sum
}

// Append writes a committed batch at the end of the log, and returns once the operating system has
// it. It does not sync, and keeps no reference to the body.
//
// Errors: after an invalid batch, a batch that does not continue the log, or storage.ErrFull, the
// log is unchanged and still usable. ErrPoisoned follows an earlier failure. Any other error is a
// disk error, and poisons the log.
func (l *Log) Append(b Batch) error {
	_, err := l.AppendRun([]Batch{b})
	return err
}

// AppendRun is like [Log.Append], but appends the longest prefix of batches that fits into one
// write to one segment. It stops before an invalid batch. It returns the length of the prefix,
// which is at least 1 unless there is an error. batches must not be empty.
func (l *Log) AppendRun(batches []Batch) (int, error) {
	if l.failure != nil {
		return 0, l.poisonedError("append to segment")
	}
	if err := batches[0].check(l.mark); err != nil {
		return 0, fmt.Errorf("append to segments of group %d: %w", l.config.Group, err)
	}
	s, err := l.segmentFor(batches[0])
	if err != nil {
		return 0, l.poisonUnlessFull(fmt.Errorf("append to segment: %w", err))
	}
	// run provides the buffer and the size limit of this write, and may bypass the page cache.
	run := l.newRun(batches, s.size)
	defer run.release()
	// Encode batches into one buffer, while they continue the log and fit into both the write and the
	// segment. after is the mark that the log will have, and sums has each encoded batch's checksum.
	content, after, sums := run.memory, l.mark, []wire.Checksum(nil)
	for _, b := range batches {
		if len(sums) > 0 && (len(content)+int(b.diskBytes()) > run.limit || b.check(after) != nil ||
			!l.config.Fits(s.size+int64(len(content)), b.bodyBytes())) {
			break
		}
		content = slices.Grow(content, int(b.diskBytes()))
		encoded, sum := b.encode(content[len(content):], l.config.Group, after.Chain)
		content, sums = content[:len(content)+len(encoded)], append(sums, sum)
		after.Op, after.Next, after.Timestamp, after.Chain = b.Op, b.nextOffset(), b.Timestamp, sum
	}
	s.dirty, s.cached = true, run.direct == nil
	if err := run.write(s.file, content, s.size); err != nil {
		if undoErr := l.undoWrite(s); undoErr != nil {
			return 0, l.poison(multierr.Combine(err, undoErr))
		}
		return 0, l.poisonUnlessFull(fmt.Errorf("append to segment: %w", err))
	}
	for i, sum := range sums {
		s.add(batches[i], chainLink{l.config.Group, l.mark.Chain, sum}, l.config.IndexBytes)
		l.advanceMark(s)
	}
	return len(sums), nil
}

// undoWrite removes what a failed write may have left. It truncates the file, or removes the
// segment if the write was its first.
func (l *Log) undoWrite(s *segment) error {
	if s.size > 0 {
		return s.file.Truncate(s.size)
	}
	l.segments = l.segments[:len(l.segments)-1]
	s.dirty = false
	if err := multierr.Combine(l.closeFile(s), l.unsynced.release(s.start, false)); err != nil {
		return err
	}
	return l.disk.Remove(l.path(logName(s.start)))
}

func (l *Log) advanceMark(s *segment) {
	l.mark.Last, l.mark.Bytes, l.mark.Next = s.start, s.size, s.next
	l.mark.Op, l.mark.Timestamp, l.mark.Chain = s.op, s.timestamp, s.chainAfter
}

// segmentFor returns the segment to which a batch must be appended, open for writing. That is the
// last segment, or a new one if the batch does not fit.
func (l *Log) segmentFor(b Batch) (*segment, error) {
	if n := len(l.segments); n > 0 {
		last := l.segments[n-1]
		if l.config.Fits(last.size, b.bodyBytes()) {
			if err := l.reopen(last); err != nil {
				return nil, err
			}
			return last, last.forceSizeUpdate()
		}
		if err := l.closeFile(last); err != nil {
			return nil, err
		}
	}
	file, err := l.openOrCreate(l.mark.Next)
	if err != nil {
		return nil, err
	}
	s := &segment{extent: extent{start: l.mark.Next, next: l.mark.Next}, file: file, dirty: true}
	s.sizeAtOpen, err = file.Size()
	if err == nil {
		err = s.forceSizeUpdate()
	}
	if err != nil {
		return nil, multierr.Combine(err, file.Close())
	}
	l.segments = append(l.segments, s)
	return s, nil
}

// openOrCreate opens a segment file for writing, and creates it if necessary. The file of a new
// segment can already exist, if a state transfer has begun it. The file of an old segment can be
// missing, if it is lost and waits for repair.
func (l *Log) openOrCreate(start uint64) (storage.File, error) {
	file, err := l.disk.Open(l.path(logName(start)))
	if !errors.Is(err, fs.ErrNotExist) {
		return file, err
	}
	// A removed file of this name may still be held open for a sync. Close it, or it would be synced
	// in place of the new file.
	if err := l.unsynced.release(start, false); err != nil {
		return nil, err
	}
	return l.disk.Create(l.path(logName(start)))
}

// reopen opens a segment for writing, and marks it as damaged if its file was removed or truncated.
func (l *Log) reopen(s *segment) (err error) {
	if s.file != nil {
		return nil
	}
	s.file, err = l.openOrCreate(s.start)
	if err != nil {
		return err
	}
	s.sizeAtOpen, err = s.file.Size()
	s.damaged = s.damaged || err == nil && s.sizeAtOpen < s.size
	return err
}

// forceSizeUpdate cuts one byte off a file that is longer than the segment's batches, so that the
// next sync records the file's size. The other surplus bytes stay, so that a state transfer need
// not fetch them.
//
// For example, an earlier process extended the file from 100 to 200 bytes, and its sync failed. The
// page cache says 200 and the disk says 100. Replay writes the same bytes again, which does not
// change the size, so a sync would leave the disk at 100. After a cut to 199 bytes, the size has
// changed, and the sync records it.
func (s *segment) forceSizeUpdate() error {
	found := s.sizeAtOpen
	s.sizeAtOpen = 0
	if found <= s.size {
		return nil
	}
	return s.file.Truncate(found - 1)
}

func (l *Log) segmentAt(start uint64) *segment {
	if i, found := l.search(start); found {
		return l.segments[i]
	}
	return nil
}

// search returns the index of the segment that begins at an offset, or else of the next segment.
func (l *Log) search(start uint64) (int, bool) {
	return slices.BinarySearchFunc(l.segments, start, func(s *segment, o uint64) int {
		return cmp.Compare(s.start, o)
	})
}

// Sync makes all appended batches durable, with the indexes and the file names. On a full disk it
// omits an index, which the next Open rebuilds.
//
// Errors: ErrPoisoned; disk errors. A failed sync poisons the log, because a second sync could
// succeed without writing anything. So does any other disk error, unless the disk was only full.
func (l *Log) Sync() error {
	if l.failure != nil {
		return l.poisonedError("sync segments")
	}
	if err := l.unsynced.releaseAll(true); err != nil {
		return l.poison(err)
	}
	changed := false
	for i, s := range l.segments {
		if !s.dirty {
			continue
		}
		changed = true
		if err := l.reopen(s); err != nil {
			return l.poisonUnlessFull(err)
		}
		if err := s.file.Sync(); err != nil {
			return l.poison(err)
		}
		if err := l.writeIndex(s); err != nil {
			return l.poison(err)
		}
		s.dirty = false
		if i < len(l.segments)-1 {
			if err := l.closeFile(s); err != nil {
				return l.poison(err)
			}
		}
	}
	if !changed {
		return nil
	}
	if err := l.disk.SyncDir(l.config.Directory); err != nil {
		return l.poison(err)
	}
	return nil
}

// writeIndex replaces the index file of a segment. A damaged segment gets none. The replacement
// need not be atomic, because Open rebuilds an index that is missing or torn.
func (l *Log) writeIndex(s *segment) error {
	name := l.path(indexName(s.start))
	if err := storage.RemoveIfExists(l.disk, name); err != nil || s.damaged {
		return err
	}
	err := storage.WriteFile(l.disk, name, s.encode(l.config.Group))
	if errors.Is(err, storage.ErrFull) {
		return storage.RemoveIfExists(l.disk, name)
	}
	return err
}

// Close closes the files. It does not sync.
func (l *Log) Close() error {
	if l.unsynced == nil {
		return nil
	}
	return multierr.Combine(l.closeFiles(), l.unsynced.releaseAll(false))
}

func (l *Log) closeFiles() error {
	var err error
	for _, s := range slices.Concat(l.segments, l.released) {
		err = multierr.Combine(err, l.closeFile(s))
	}
	return err
}

// closeFile detaches the open file from a segment. It closes the file, unless the file has unsynced
// writes and must be held open until its sync.
func (l *Log) closeFile(s *segment) error {
	if s.file == nil {
		return nil
	}
	f := s.file
	s.file = nil
	if s.cached {
		storage.StartWriteback(f)
	}
	if s.dirty {
		return l.unsynced.keep(s.start, f)
	}
	return f.Close()
}

func (l *Log) path(name string) string { return path.Join(l.config.Directory, name) }

func (l *Log) poisonUnlessFull(err error) error {
	if errors.Is(err, storage.ErrFull) {
		return err
	}
	return l.poison(err)
}

// poison makes the log refuse all further writes, and returns err.
func (l *Log) poison(err error) error {
	l.failure = err
	return err
}

func (l *Log) poisonedError(what string) error {
	return fmt.Errorf("%s: %w: %w", what, ErrPoisoned, l.failure)
}
