package engine

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/members"
)

// A handover moves the group to the next view that the successor leads. This node takes part in
// that view change, so two nodes of three are enough.

// handOverAttempts bounds the view changes of one call. Each interrupts the commands, so a
// successor that cannot lead must not be tried until the context ends.
const handOverAttempts = 3

// HandOver returns once another node is the primary.
func (e *Engine) HandOver(ctx context.Context) error {
	self, voters := members.Only(e.config.Replica), e.node.Members().Target().Voters
	if voters == self {
		return errors.New("hand over: this node is the only voter, expected another; add a member")
	}
	return e.moveRole(ctx, ^self, "no other node has become the primary")
}

// HandOverTo returns once a node is the primary.
func (e *Engine) HandOverTo(ctx context.Context, node int) error {
	voters := e.node.Members().Target().Voters
	if node < 0 || node >= members.NodesMax || !voters.Has(wire.ReplicaID(node)) {
		return fmt.Errorf("hand over: node %d is no voter, expected one of %v", node, voters)
	}
	return e.moveRole(ctx, members.Only(wire.ReplicaID(node)),
		fmt.Sprintf("node %d has not become the primary", node))
}

// moveRole returns once one of the successors is the primary. failed begins its errors.
func (e *Engine) moveRole(ctx context.Context, successors members.Nodes, failed string) error {
	c := e.begin(ctx)
	defer c.end()
	attempts, left := 0, uint64(0) // The last attempt has left the views below left.
	for c.Err() == nil {
		status, next := e.observe()
		switch {
		case status.Primary >= 0 && successors.Has(wire.ReplicaID(status.Primary)):
			return nil
		case status.Primary < 0 || status.View < left:
		case attempts == handOverAttempts:
			return fmt.Errorf("hand over: %s in %d view changes; check that it is ready", failed, attempts)
		default:
			if view := e.requestMove(c, successors); view > 0 {
				attempts, left = attempts+1, uint64(view)
			}
		}
		e.env.Clock.Wait(c, next, followTicks*e.config.Tick)
	}
	return fmt.Errorf("hand over: %s; it must be ready, and a quorum must run: %w", failed, c.Err())
}

// requestMove is [Engine.move] for a caller outside the event loop.
func (e *Engine) requestMove(c *call, successors members.Nodes) wire.View {
	moved := make(chan wire.View, 1) // The function may still run after Do has failed.
	if e.env.Shard(e.group.ID()).Do(c, func() { moved <- e.move(successors) }) != nil {
		return 0
	}
	return <-moved
}

// move begins a change to the next view of a successor, and returns that view. It returns 0 if no
// successor can lead now. One that is catching up would answer nothing until it is done.
func (e *Engine) move(successors members.Nodes) wire.View {
	for node, until := range e.catchUp.until {
		if until > e.group.Ticks() {
			successors &^= members.Only(wire.ReplicaID(node))
		}
	}
	return e.group.MoveTo(successors)
}

// The primary answers a command only after its own machine has applied it. A long read or backup
// there would therefore stop the commands of all nodes, and the application does not choose where
// the primary is. So the primary hands over, and only its own callers go on waiting.

// holdUpMax is how long the primary lets commands wait for a read. It is well above the time of a
// view change, so that the remedy costs less than the wait.
const holdUpMax = 500 * time.Millisecond

// holdUp is the present wait of the worker for a read or a backup. It belongs to the event loop.
type holdUp struct {
	// applied is the last op before the wait, and ticks is how long the wait has lasted.
	applied wire.Op
	ticks   int
	// moved reports that this wait has caused a handover. If all nodes have long reads, further ones
	// would only pass the role around.
	moved bool
}

// avoidLongRead runs at each tick.
func (e *Engine) avoidLongRead() {
	h, applied := &e.holdUp, e.state.lastApplied()
	if !e.state.awaitsTurn.Load() || applied != h.applied {
		*h = holdUp{applied: applied}
		return
	}
	h.ticks++
	waited := time.Duration(h.ticks) * e.config.Tick
	if h.moved || waited < holdUpMax || !e.group.Host().Standing().Leads {
		return
	}
	h.moved = e.move(^members.Only(e.config.Replica)) > 0
	if h.moved {
		e.log.Warn("commands wait for a read or a backup, so this node hands over the primary's role; " +
			"see Traits.IsolatedReads and Freezer")
	}
}
