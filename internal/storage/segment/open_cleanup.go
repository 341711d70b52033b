package segment

import (
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/storage"
)

func (o *opener) discard(name string, offset, bytes int64, reason Reason) {
	o.report.Discarded = append(o.report.Discarded, Discard{o.path(name), offset, bytes, reason})
}

// classifyFile schedules the removal of a segment file that lies outside the checkpoint's [Mark],
// and reports why. With keepTail, a file after the mark stays.
func (o *opener) classifyFile(start uint64) (err error) {
	if slices.ContainsFunc(o.segments, func(s *segment) bool { return s.start == start }) {
		return nil
	}
	if o.keepTail && start >= o.mark.Next {
		return nil
	}
	o.stale = append(o.stale, start)
	f, err := o.disk.Open(o.path(logName(start)))
	if err != nil {
		return err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(f))
	size, err := f.Size()
	if err != nil {
		return err
	}
	if start < o.mark.Start {
		o.discard(logName(start), 0, size, Released)
		return nil
	}
	return o.classifyTail(f, start, 0, size)
}

// classifyTail reports the bytes of a file after the mark: intact batches as AboveCheckpoint, and
// the rest as TornTail.
func (o *opener) classifyTail(f storage.File, start uint64, from, size int64) error {
	w := &walker{file: f, group: o.config.Group, at: from, end: size, offset: start}
	if from > 0 {
		w.offset, w.chain, w.chainKnown = o.mark.Next, o.mark.Chain, true
	}
	for !w.done() {
		_, _, reason, err := w.next()
		if err != nil {
			return err
		}
		if reason != 0 {
			break
		}
	}
	if w.at > from {
		o.discard(logName(start), from, w.at-from, AboveCheckpoint)
	}
	if w.at < size || size == 0 {
		o.discard(logName(start), w.at, size-w.at, TornTail)
	}
	return nil
}

// applyChanges makes the directory match the mark. It removes the files that the mark does not
// cover, rebuilds unusable indexes, and truncates the last segment.
func (o *opener) applyChanges() error {
	for _, start := range slices.Backward(o.stale) {
		if err := o.drop(start); err != nil {
			return err
		}
	}
	for _, s := range o.reindex {
		if err := o.writeIndex(s); err != nil {
			return err
		}
	}
	if n := len(o.segments); n > 0 && !o.keepTail {
		if err := o.truncateToMark(o.segments[n-1]); err != nil {
			return err
		}
	}
	for _, name := range o.incoming {
		if err := o.disk.Remove(o.path(name)); err != nil {
			return err
		}
	}
	if len(o.stale)+len(o.reindex)+len(o.incoming) > 0 {
		return o.disk.SyncDir(o.config.Directory)
	}
	return nil
}

// truncateToMark ends the last segment where the mark ends. Otherwise, after new batches have been
// appended, the old bytes behind them could be mistaken for further batches.
func (o *opener) truncateToMark(s *segment) error {
	if err := o.reopen(s); err != nil {
		return err
	}
	size, err := s.file.Size()
	if err != nil || size <= s.size {
		return err
	}
	if err := s.file.Truncate(s.size); err != nil {
		return err
	}
	return s.file.Sync()
}
