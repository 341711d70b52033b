package wal

import "slices"

// mend restores the front index of each adopted batch whose first sector is empty, and syncs it.
//
// A power loss can drop the first sector of a batch and keep its back index, by which recovery
// adopts the batch. But an empty sector is also the clean end of a log. If the back index and the
// later batches were corrupted afterwards, the log would seem to end there, and would be trusted.
//
// Source: R14, R15.
func (l *Log) mend(s *scanner) error {
	for _, c := range s.cells {
		if c.front {
			continue
		}
		content, err := s.reader.load(c.at.file)
		if err != nil {
			return err
		}
		b := content[c.at.offset:][:c.h.size]
		if !allZero(b[:SectorBytes]) {
			continue
		}
		back := b[len(b)-indexSize(int(c.h.records)):]
		index, header := back[:len(back)-headerBytes], back[len(back)-headerBytes:]
		f := l.files[c.at.file]
		if _, err := f.WriteAt(slices.Concat(header, index), c.at.offset); err != nil {
			return err
		}
		if err := f.Sync(); err != nil {
			return err
		}
	}
	return nil
}
