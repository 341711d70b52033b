package vsr

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// unstored lists, in ascending order, the ops of a log whose bodies are not stored.
//
// Repair and the host ask for those ops several times in each tick. A replica that catches up can
// have 180,000 unexecuted ops, so a scan of its log would take most of that tick. Each change of
// the log or of the stored bodies updates this list instead.
type unstored []wire.Op

// unstoredOf returns the ops of the given consecutive headers whose bodies are not stored.
func (b storedBodies) unstoredOf(headers []wire.PrepareHeader) (ops unstored) {
	for i := range headers {
		if !b.has(headers[i].ID()) {
			ops = append(ops, headers[i].Op)
		}
	}
	return ops
}

// above returns the ops above op. The result shares the list's memory.
func (u unstored) above(op wire.Op) unstored {
	i, _ := slices.BinarySearch(u, op+1)
	return u[i:]
}

// within returns the ops that remain in a log which has been cut at either end.
func (u unstored) within(l log) unstored {
	return u[:len(u)-len(u.above(l.head()))].above(l.base.Op)
}

func (u *unstored) set(op wire.Op, stored bool) {
	switch i, listed := slices.BinarySearch(*u, op); {
	case listed && stored:
		*u = slices.Delete(*u, i, i+1)
	case !listed && !stored:
		*u = slices.Insert(*u, i, op)
	}
}

// updateUnstored updates the lists of the replica's log and of the merged log for one prepare. It
// runs when a body has been stored or lost, or a log has gained its header.
func (r *Replica) updateUnstored(id wire.PrepareID) {
	if r.log.contains(id) {
		r.unstored.set(id.Op, r.bodies.has(id))
	}
	if m := r.merged; m != nil && m.log.contains(id) {
		m.unstored.set(id.Op, r.bodies.has(id))
	}
}
