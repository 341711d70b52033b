package wal

import (
	"bytes"
	"slices"
)

// A crash can leave empty sectors inside the log, where a later recovery could mistake them for its
// end. This file overwrites those sectors at boot.

// fillEmptySectors overwrites each sector of zeros that a later recovery could mistake for the end
// of the log.
//
// A sector of zeros normally marks the clean end of a log. It can also occur in two other places. A
// lost write leaves one at the start of a gap, an unreadable range that recovery skips. A power
// loss can leave one at the start of a batch, which recovery adopts by the copy of the index at the
// batch's end (the back index). If all data after that sector were corrupted later, the log would
// seem to end cleanly there. So such a batch gets its front index back, and such a gap gets a
// sector of ones.
//
// For example, a power loss zeroes the first sector of batch 8, and recovery adopts the batch by
// its back index. Batch 9 is acknowledged, and then both are corrupted. Without this repair, the
// next recovery would find zeros after batch 7 and report no damage.
//
// Source: R14, R15.
func (l *Log) fillEmptySectors(s *scanner) error {
	for _, c := range s.batches {
		if c.frontValid {
			continue
		}
		content, err := s.reader.load(c.at.file)
		if err != nil {
			return err
		}
		b := content[c.at.offset:][:c.h.size]
		back := b[len(b)-indexSize(int(c.h.records)):]
		index, header := back[:len(back)-headerBytes], back[len(back)-headerBytes:]
		if err := l.overwriteIfEmpty(s, c.at, slices.Concat(header, index)); err != nil {
			return err
		}
	}
	for _, at := range s.gaps {
		if err := l.overwriteIfEmpty(s, at, bytes.Repeat([]byte{0xff}, SectorBytes)); err != nil {
			return err
		}
	}
	return nil
}

func (l *Log) overwriteIfEmpty(s *scanner, at place, data []byte) error {
	b, err := s.reader.load(at.file)
	if err != nil || at.offset+SectorBytes > int64(len(b)) || !allZero(b[at.offset:][:SectorBytes]) {
		return err
	}
	if _, err := l.files[at.file].WriteAt(data, at.offset); err != nil {
		return err
	}
	return l.files[at.file].Sync()
}
