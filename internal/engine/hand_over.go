package engine

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// A handover passes the primary's role to a successor, by moving the group to the next view that
// the successor leads. The old primary votes in that view change, so a handover works even if only
// two nodes of three are up. A caller can ask for a handover, and a primary with a slow state
// machine begins one by itself.

// handOverAttempts bounds the view changes of one call. Each view change interrupts the commands.
// Without the bound, a call would keep trying a successor that cannot lead until its context ended.
const handOverAttempts = 3

// HandOver moves the primary's role away from this node, and returns once another node is the
// primary.
func (e *Engine) HandOver(ctx context.Context) error {
	self, voters := members.Only(e.config.Replica), e.node.Members().Target().Voters
	if voters == self {
		return errors.New("hand over: this node is the only voter, expected another; add a member")
	}
	return e.moveRole(ctx, ^self, "no other node has become the primary")
}

// HandOverTo moves the primary's role to the given node, and returns once that node is the primary.
func (e *Engine) HandOverTo(ctx context.Context, node int) error {
	voters := e.node.Members().Target().Voters
	if node < 0 || node >= members.NodesMax || !voters.Has(wire.ReplicaID(node)) {
		return fmt.Errorf("hand over: node %d is no voter, expected one of %v", node, voters)
	}
	return e.moveRole(ctx, members.Only(wire.ReplicaID(node)),
		fmt.Sprintf("node %d has not become the primary", node))
}

// moveRole starts view changes, and returns once one of the successors is the primary. The
// parameter failed is the phrase with which an error says what has not happened.
func (e *Engine) moveRole(ctx context.Context, successors members.Nodes, failed string) error {
	c := e.begin(ctx)
	defer c.end()
	attempts, left := 0, uint64(0) // left is the target view of the last attempt.
	for c.Err() == nil {
		status, next := e.observe()
		switch {
		case status.Primary >= 0 && successors.Has(wire.ReplicaID(status.Primary)):
			return nil
		case status.Primary >= 0 && e.node.Members().Readers().Has(e.config.Replica):
			return errors.New("hand over: this node is a reader, which cannot begin a view change; " +
				"make the call at a voter")
		case status.Primary < 0 || status.View < left: // A view change is under way, so wait.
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

// requestMove is [Engine.move] for a caller outside the event loop. It accepts only a successor
// whose backlog is not much larger than the present primary's.
func (e *Engine) requestMove(c *call, successors members.Nodes) wire.View {
	moved := make(chan wire.View, 1) // The function may still run after Do has failed.
	move := func() {
		present := e.backlogOf(e.group.Host().Standing().Primary)
		moved <- e.move(successors, tolerable(present))
	}
	if e.env.Shard(e.group.ID()).Do(c, move) != nil {
		return 0
	}
	return <-moved
}

// move begins a change to the next view of the successor with the least backlog, and returns that
// view. A node's backlog is how long a command would wait for its state machine. move returns 0 if
// no successor can lead now with a backlog of at most backlogMax.
func (e *Engine) move(successors members.Nodes, backlogMax time.Duration) wire.View {
	if successors.Has(e.group.Host().Standing().Primary) {
		return 0
	}
	usable := e.usablePeers()
	usable.AddIf(!e.catchUp.own, e.config.Replica)
	for _, node := range e.byBacklog(successors & usable) {
		if e.backlogOf(node) > backlogMax {
			break
		}
		if view := e.group.MoveTo(members.Only(node)); view > 0 {
			return view
		}
	}
	return 0
}

// The primary answers a command only after its own machine has applied it. A backlog at the primary
// therefore delays the commands of all nodes, and the application does not choose which node is the
// primary. So the primary hands over if another machine has a much smaller backlog. That also helps
// after a primary's crash or shutdown, when the view change makes the next node in turn the
// primary, however large its backlog is.

const (
	// holdUpMax is how long the primary lets commands wait for work that the other nodes do not have:
	// a read, a backup or a snapshot for a peer. It is well above the time of a view change, so that
	// the remedy costs less than the wait.
	holdUpMax = 500 * time.Millisecond
	// reliefTicks is the least time between two automatic handovers of one node. The role comes back
	// if the successor cannot lead, and each attempt interrupts the commands.
	reliefTicks = 150
)

// relievePrimary hands the primary's role over if this node's machine delays the commands. That is
// so if a read, a backup or a snapshot holds the machine up, or if the machine is far behind
// another voter's. The successor must have at most half of this node's backlog. relievePrimary runs
// at each tick.
func (e *Engine) relievePrimary() {
	b, s := &e.backlog, &e.state
	heldUp := b.busy >= holdUpMax && (s.awaitsTurn.Load() || s.exportsUnfrozen())
	if !heldUp && !b.behind() || !e.group.Host().Standing().Leads || e.group.Ticks() < e.leadsUntil {
		return
	}
	if e.move(^members.Only(e.config.Replica), b.own()/2) == 0 {
		return
	}
	e.leadsUntil = e.group.Ticks() + reliefTicks
	if heldUp {
		e.log.Warn("commands wait for a read or a snapshot, so this node hands over the primary's " +
			"role; see Traits.IsolatedReads and Freezer")
	} else {
		e.log.Warn("the state machine is far behind, so this node hands over the primary's role")
	}
}
