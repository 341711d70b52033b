package vsr

import "github.com/viewstamp/viewstamp/impl/wire"

// The network can reorder prepares. If a backup dropped each one that arrives before its
// predecessor, it would have to wait for retransmission or repair. It keeps a few of them in a
// stash instead.

// Limits of the stash: how far an op may be beyond the next one, and the total size of bodies.
const (
	stashOps   = PipelineMax
	stashBytes = 16 << 20
)

// stash holds prepares of this view that arrived before their predecessor. They are not in the log
// and not acknowledged, so to the specification they are still in the network. A change of view or
// log drops them all.
//
// It is an array indexed by op, so that a clone of the replica gets its own copy.
type stash [stashOps]*wire.Prepare

// keep stashes a prepare whose op is beyond next, the op that the log needs next, and reports
// whether it fitted.
func (s *stash) keep(p *wire.Prepare, next wire.Op) bool {
	op := p.Header.Op
	if op <= next || op-next >= stashOps {
		return false
	}
	slot := &s[op%stashOps]
	*slot = nil // The slot may hold an obsolete op, or an earlier copy of this one.
	bytes := len(p.Body)
	for _, held := range s {
		if held != nil {
			bytes += len(held.Body)
		}
	}
	if bytes > stashBytes {
		return false
	}
	*slot = p
	return true
}

func (s *stash) take(op wire.Op) *wire.Prepare {
	slot := &s[op%stashOps]
	p := *slot
	if p == nil || p.Header.Op != op {
		return nil
	}
	*slot = nil
	return p
}

// admitStashed admits the stashed prepare that follows the one just admitted, if any. It is
// classified like a new arrival (R8), so a wrong parent is still detected.
func (r *Replica) admitStashed() {
	next, _ := r.next()
	if p := r.stash.take(next); p != nil {
		r.admit(p)
	}
}

// TrimStash lets a host of many groups bound the memory of prepares that came out of order. It
// drops the prepares that the log has passed and the prepares that exceed limitBytes, and returns
// the bytes of the rest. To the protocol, a dropped prepare is a lost message.
func (r *Replica) TrimStash(limitBytes int) (bytes int) {
	next, _ := r.next()
	for op := next; op < next+stashOps; op++ {
		slot := &r.stash[op%stashOps]
		if p := *slot; p != nil && p.Header.Op == op && bytes+len(p.Body) <= limitBytes {
			bytes += len(p.Body)
		} else if p != nil {
			*slot = nil
			r.noteDropped(p.Header.Op)
		}
	}
	return bytes
}

// noteDropped records that the stash had no memory for op. Repair then fetches all missing ops up
// to it.
//
// Retransmission alone is too slow. It sends the whole pipeline at once, and the backup drops most
// of it again. Each new prepare then arrives behind a gap too, so the group would commit only an op
// or two for each timeout, for as long as the load lasts.
func (r *Replica) noteDropped(op wire.Op) {
	if next, _ := r.next(); op >= next && op < next+stashOps {
		r.highestDropped = max(r.highestDropped, op)
	}
}
