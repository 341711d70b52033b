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
// next view's without what was acknowledged above it.
//
// Source: R14; spec/JournalBoot.tla Place; spec/Merge.tla Restart, mutant log_ends_below_rot.

// headerOf takes note whether a prepare is stored, and returns its header; nil if that is lost, or
// if a death may have torn the body: such an op could be torn everywhere, and nobody may nack it.
func (s *Storage) headerOf(r *vsr.Recovered, record *wal.Recovered) (*wire.PrepareHeader, error) {
	switch p, err := s.Read(record.Group, record.ID()); { // maybe a later copy
	case err == nil:
		r.Stored = append(r.Stored, record.ID())
		return &p.Header, nil
	case !errors.Is(err, wal.ErrDamaged) && !errors.Is(err, wal.ErrAbsent):
		return nil, fmt.Errorf("replay log: %w", err)
	}
	r.Faulty = append(r.Faulty, record.ID())
	return s.salvage(record), nil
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
