package replica

import (
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A log goes on behind a prepare that has rotted. If it ended there, doubt would not be enough:
// where each replica has lost another op, all logs are short, and the longest of them becomes the
// next view's without what was acknowledged above it. What no log can take, its votes carry as
// detached prepares.
//
// Source: R14; spec/JournalBoot.tla Place; spec/Merge.tla Restart, LoseRecord.

// headerOf takes note whether a prepare is stored, and returns its header; nil if that is lost, or
// if a death may have torn the body: such an op could be torn everywhere, and nobody may nack it.
func (s *Storage) headerOf(r *vsr.Recovered, record *wal.Recovered) (*wire.PrepareHeader, error) {
	h, err := s.storedHeader(record.Group, record.ID())
	if err != nil {
		return nil, err
	}
	if h == nil {
		r.Faulty = append(r.Faulty, record.ID())
		return s.salvage(record), nil
	}
	r.Stored = append(r.Stored, record.ID())
	return h, nil
}

// storedHeader returns the header of a prepare of which some copy verifies, else nil.
func (s *Storage) storedHeader(group wire.GroupID, id wire.PrepareID) (*wire.PrepareHeader, error) {
	var h *wire.PrepareHeader
	switch p, err := s.Read(group, id); {
	case err == nil:
		h = &p.Header
	case !errors.Is(err, wal.ErrDamaged) && !errors.Is(err, wal.ErrAbsent):
		return nil, fmt.Errorf("replay log: %w", err)
	}
	return h, nil
}

// salvage returns the header of a rotten prepare if it verifies by its own checksum, else nil.
func (s *Storage) salvage(record *wal.Recovered) *wire.PrepareHeader {
	h, err := wire.DecodePrepareHeader(record.Remains)
	if err != nil || h.ID() != record.ID() || !s.report.Flushed(record) {
		return nil
	}
	return &h
}

// resume takes a prepare of the log view in force that lies behind a lost header; behind is the
// chain of those before it. As soon as one of them says that the lost op was committed they become
// the log, and all below them a hole, which repair closes (R11).
func (b *Boot) resume(behind *vsr.Recovered, h *wire.PrepareHeader) {
	r := &b.Recovered
	if h.Op <= r.LogBase.Op+wire.Op(len(r.Headers))+1 {
		return // nothing is missing below it: it is of another history
	}
	if !behind.Extend(0, h) {
		behind.LogBase = wire.PrepareID{Op: h.Op - 1, Checksum: h.Parent}
		behind.Headers = []wire.PrepareHeader{*h}
	}
	if h.Commit >= behind.LogBase.Op {
		r.LogBase, r.Headers = behind.LogBase, behind.Headers
		b.Discarded -= len(behind.Headers)
		b.Shortened, *behind = true, vsr.Recovered{}
	}
}

// findUnplaced reads the headers of what is stored and not in an untrusted log, in whichever
// record: a boot before this one has written a state record without them, a move has made fills of
// them.
func (s *Storage) findUnplaced(r *vsr.Recovered, group wire.GroupID) error {
	if !r.Untrusted {
		return nil
	}
	for _, id := range r.Stored {
		if id.Op <= max(r.Base.Op, r.LogBase.Op) || r.InLog(id) {
			continue
		}
		h, err := s.storedHeader(group, id)
		if err != nil {
			return err
		}
		if h != nil {
			r.Unplaced = append(r.Unplaced, *h)
		}
	}
	return nil
}
