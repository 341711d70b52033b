package groups

import (
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// heldPeriods is for how many periods of its questions a peer counts as held after the last one.
// One lost question thus changes nothing.
const heldPeriods = 3

// heldCopies tracks the peers that are held on an old copy (R40). Such a peer sends heartbeats, but
// acknowledges nothing. A primary whose other voters are all held would otherwise stay ready. A
// held peer shows itself by asking for views (recall.go).
type heldCopies struct {
	// until has the tick of the first group at which each peer no longer counts as held. It belongs
	// to that group's event loop.
	until [members.NodesMax]uint64
	// nodes has those peers as of the last tick. Any goroutine may read it.
	nodes atomic.Uint32
}

// note records a peer's question for the view of the first group.
func (h *heldCopies) note(peer wire.ReplicaID, first *Group) {
	h.until[peer] = first.ticks + heldPeriods*uint64(first.timers.ViewChangeTicks)
}

func (h *heldCopies) tick(first *Group) {
	var held members.Nodes
	for peer, until := range h.until {
		held.AddIf(first.ticks < until, wire.ReplicaID(peer))
	}
	h.nodes.Store(uint32(held))
}

func (h *heldCopies) load() members.Nodes { return members.Nodes(h.nodes.Load()) }
