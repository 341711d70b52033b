package wal

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// An operator who needs space deletes or moves a file of the log, and may put it back later (R15).
// The record of the beginning shows a missing first file (beginning.go), and the caller's evidence
// a missing last one. This file recognizes a file that is missing between two others, and one that
// has come back.

// noteMissingFile records a gap that a missing or emptied file has left. Such a gap begins where
// the log ends cleanly, and ends where a later file begins. Corruption leaves unreadable bytes
// instead.
func (s *scanner) noteMissingFile(from place, resumed *scannedBatch) error {
	if resumed.at.offset > 0 || s.missingFile != "" {
		return nil
	}
	b, err := s.reader.load(from.file)
	rest := b[min(from.offset, int64(len(b))):]
	if err == nil && allZero(rest[:min(SectorBytes, len(rest))]) {
		s.missingFile = fmt.Sprintf("the log lacks the batches %d to %d, which were in the file %s",
			s.nextSequence, resumed.h.sequence-1, liveName(s.nextSequence))
	}
	return err
}

// batchUnlessSuperseded is batchAt, but finds no batch if a file that has come back supersedes it.
//
// Suppose that the log has the files 1 and 40, and that file 40 is moved away. Each boot then
// appends a batch to file 1, numbered from 40 on. If file 40 comes back, the log has two batches
// 40. The earlier one wins, provided that the later boots have written no record. The log then
// counts as damaged, because further files may still be missing.
func (s *scanner) batchUnlessSuperseded(at place) (scannedBatch, bool, error) {
	next := at.file + 1
	if next == len(s.files) || s.files[next].first != s.nextSequence {
		return s.batchAt(at)
	}
	c, found, err := s.batchAt(at)
	if !found || c.h.records > 0 {
		return c, found, err
	}
	later, err := s.laterBatches(at)
	if err != nil {
		return c, false, err
	}
	rival, hasRival, err := s.batchAt(place{file: next})
	hasRecords := func(b scannedBatch) bool { return b.h.records > 0 }
	if err != nil || hasRival && s.continuesChain(rival.h) && !slices.ContainsFunc(later, hasRecords) {
		return scannedBatch{}, false, err
	}
	return s.batchAt(at) // Read it again, because the reader has loaded another file.
}

// CoveredThrough returns the last batch of the oldest files that have no op above their group's
// checkpoint, or 0 if there is no such file. The newest file never counts. The checkpoints are as
// in [Log.Release].
func (l *Log) CoveredThrough(checkpoints map[wire.GroupID]wire.Op) (last Sequence) {
	for i := 0; i+1 < len(l.files) && l.files[i].isCheckpointed(checkpoints); i++ {
		last = l.files[i+1].first - 1
	}
	return last
}
