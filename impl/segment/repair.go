package segment

import (
	"errors"
	"path"
	"slices"
)

// Scrub verifies the next part of the log, and reports whether the pass over all segments has
// ended. It leaves a damaged segment to [Store.Repair], and goes on with the next one.
//
// Errors: [*LostError]; the disk's.
func (s *Store) Scrub() (ended bool, err error) {
	if s.scrubbed == nil {
		s.scrubbed = newPrefix(0)
	}
	i := slices.IndexFunc(s.log.segments, func(o *segment) bool { return o.start >= s.scrubbed.start })
	if i < 0 {
		s.scrubbed = nil
		return true, nil
	}
	own := s.log.segments[i]
	if own.start != s.scrubbed.start {
		s.scrubbed = newPrefix(own.start)
	}
	p := s.scrubbed
	lacks, err := p.advance(s.log, own.covered, nil)
	if err != nil || !lacks && p.covered < own.covered {
		return false, err
	}
	s.scrubbed = newPrefix(own.start + 1)
	if i == len(s.log.segments)-1 {
		s.scrubbed = nil
	}
	if lacks || !own.lost && p.after != own.after {
		s.suspect(p)
		err = &LostError{s.log.path(logName(own.start)), p.covered, Damaged}
	}
	return s.scrubbed == nil, err
}

// Damage returns an error for the first segment that [Store.Open] or a write found damaged.
func (l *Log) Damage() error {
	if i := slices.IndexFunc(l.segments, func(s *segment) bool { return s.lost }); i >= 0 {
		return &LostError{l.path(logName(l.segments[i].start)), 0, Damaged}
	}
	return nil
}

// Suspect asks for the repair of the segment in which a read has failed.
func (s *Store) Suspect(lost *LostError) {
	if start, ok := parseName(path.Base(lost.File), suffixLog); ok {
		s.suspect(newPrefix(start))
	}
}

func (s *Store) suspect(p *prefix) {
	if !slices.ContainsFunc(s.damaged, func(o *prefix) bool { return o.start == p.start }) {
		s.damaged = append(s.damaged, p)
	}
}

// Postpone makes Repair turn to another damaged segment, if there is one.
func (s *Store) Postpone() {
	if len(s.damaged) > 1 {
		s.damaged = append(s.damaged[1:], s.damaged[0])
	}
}

// Repair makes one bounded step towards repairing all damaged segments. It takes data, which is
// what [Store.ReadSegment] of another replica has returned for the place at. It returns the place
// that another replica must supply next, if any, and whether all damage is repaired and synced.
//
// Errors: [*ImageError] if data is corrupt too; storage.ErrFull; the disk's.
func (s *Store) Repair(at Place, data []byte) (wanted *Place, done bool, err error) {
	s.damaged = slices.DeleteFunc(s.damaged, func(p *prefix) bool {
		return s.log.segmentAt(p.start) == nil // Retention has dropped it.
	})
	if len(s.damaged) == 0 {
		return nil, true, nil
	}
	p := s.damaged[0]
	own := s.log.segmentAt(p.start)
	if at != (Place{p.start, p.wanted()}) {
		data = nil
	}
	lacks, err := p.advance(s.log, own.covered, data)
	var wrong *ImageError
	if errors.As(err, &wrong) && wrong.Reason == Unchained || p.covered == own.covered &&
		(p.next != own.next || p.after != own.after && !own.after.IsZero()) {
		*p = *newPrefix(p.start) // The local batches verify, but are not those of this log.
		p.remote, lacks = true, true
	}
	if lacks {
		return &Place{p.start, p.wanted()}, false, err
	}
	if err != nil || p.covered < own.covered {
		return nil, false, err
	}
	own.extent, own.lost, own.dirty, s.damaged = p.extent, false, true, s.damaged[1:]
	return nil, false, s.Update((*Log).Sync)
}

// ReadSegment returns up to limit bytes of a segment for another replica's [Store.Repair], which
// verifies them. It returns none if this log does not have that place.
func (s *Store) ReadSegment(at Place, limit int) ([]byte, error) {
	own := s.log.segmentAt(at.Start)
	if own == nil || at.Position < 0 || at.Position >= own.covered {
		return nil, nil
	}
	return s.log.readRaw(at, min(int64(limit), own.covered-at.Position))
}
