package progress

import (
	"cmp"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// Excuse is why a quorum may wait. It is the heading of an entry under "When a group stops" in
// docs/broker/limits.md.
type Excuse string

// The excuses.
const (
	ReplacedDiskWaits Excuse = "Too many nodes have new disks"
	TooFewTrusted     Excuse = "A partition waits for all nodes"
	NewVotersFail     Excuse = "The new nodes fail during a change"
	NoGoodCopy        Excuse = "Every copy of an op is damaged"
)

// Excuses lists all excuses.
func Excuses() []Excuse {
	return []Excuse{ReplacedDiskWaits, TooFewTrusted, NewVotersFail, NoGoodCopy}
}

// isPromised reports whether the members without a fault are a quorum by themselves. With three
// voters, that is the README's promise to serve while one is faulty.
func (s *Rescue) isPromised() bool {
	healthy := s.Quorum
	for r := range (s.Quorum & s.Victims).All {
		if s.isImpaired(int(r)) {
			healthy &^= members.Only(r)
		}
	}
	return Suffices(healthy, s.Epochs)
}

// isImpaired reports whether a victim may still lack something that it has lost.
func (s *Rescue) isImpaired(r int) bool {
	core := s.cluster.Core(r)
	now := core.Standing()
	return now.Untrusted || now.Wiped || now.Doubtful > 0 || core.HeldThrough(0) < now.Head ||
		len(s.cluster.Unreadable(r)) > 0
}

// excuse returns the entry that lets a quorum beyond the promise wait, or "".
func (s *Rescue) excuse() Excuse {
	var trusted, unwiped, needed members.Nodes
	for r := range s.Quorum.All {
		now := s.cluster.Core(int(r)).Standing()
		trusted.AddIf(!now.Untrusted, r)
		unwiped.AddIf(!now.Wiped, r)
	}
	for _, e := range s.Epochs {
		needed |= e.Voters
	}
	switch {
	case !Suffices(unwiped, s.Epochs):
		return ReplacedDiskWaits
	case !Suffices(trusted, s.Epochs) && needed&^s.Quorum != 0:
		return TooFewTrusted
	case s.lacksLogOfEpoch():
		return NewVotersFail
	case s.lacksAnOp():
		return NoGoodCopy
	}
	return ""
}

// lacksLogOfEpoch reports whether a member has entered an epoch, and damage has taken that epoch's
// log from each member that had it. The old voters cannot take the change back.
func (s *Rescue) lacksLogOfEpoch() bool {
	var view, logView wire.View
	for r := range s.Quorum.All {
		now := s.cluster.Core(int(r)).Standing()
		view, logView = max(view, now.View), max(logView, now.LogView)
	}
	return members.EpochOf(logView) < members.EpochOf(view)
}

// lacksAnOp reports whether the newest log has an op that no member can supply, from its WAL or by
// a checkpoint.
func (s *Rescue) lacksAnOp() bool {
	c := s.cluster
	var newest vsr.State
	var covered wire.Op
	for r := range s.Quorum.All {
		now := c.State(int(r))
		if now.LogView > newest.LogView || now.LogView == newest.LogView && now.OpHead > newest.OpHead {
			newest = now
		}
		covered = max(covered, c.Core(int(r)).Standing().Checkpoint)
		// A checkpoint of an op that has finished during a view change takes effect only in a view.
		if c.CanCheckpoint(int(r)) && c.Applied(int(r)) == now.CommitMin {
			covered = max(covered, now.CommitMin)
		}
	}
	for id := (wire.PrepareID{Op: newest.OpHead, Checksum: newest.HeadChecksum}); id.Op > covered; {
		var found *wire.Prepare
		for r := range s.Quorum.All {
			found = cmp.Or(found, c.Body(int(r), id))
		}
		if found == nil {
			return true
		}
		id = wire.PrepareID{Op: id.Op - 1, Checksum: found.Header.Parent}
	}
	return false
}
