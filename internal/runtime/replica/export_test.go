package replica

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
)

// PrepareAnyway hands a request to the core without asking the sessions first: a primary may
// forget, lag or be wrong before it prepares, and executing decides (R18).
func (h *Host) PrepareAnyway(m *wire.Request) { h.step(vsr.Receive{Message: m}) }

// RepeatState has the host write its state record anew.
func (h *Host) RepeatState() { h.step(vsr.RepeatState{}) }

// PinHasOffset is pin.hasOffset for a snapshot that a state file follows.
func PinHasOffset(snapshotBytes int, file statefile.Manifest, offset uint64) bool {
	p := pin{content: make([]byte, snapshotBytes), manifest: file}
	return p.hasOffset(offset)
}

// Deletions returns how many deleted groups the storage remembers.
func (s *Storage) Deletions() int { return len(s.gone) }

// MayRelease returns the op up to which the WAL may release the records of a group.
func (s *Storage) MayRelease(id wire.GroupID) wire.Op { return s.groups[id].released }
