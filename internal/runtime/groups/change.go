package groups

import (
	"slices"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/placement"
)

// Each group moves to the target epoch of the member list by itself (R30). An epoch is a range of
// views with one set of voters. Once the primary has prepared the change of voters, the group's
// clients must wait until the new voters have started a view. A committed change cannot be undone.
// So the primary first prepares a no-op as a test, and proposes the change only if the new voters
// acknowledge the no-op promptly.
//
// A group needs a turn for this: a permit with a time limit, of which a node hands out only a few
// at once. If only a few groups move at once, each group's clients wait only briefly. A learner, a
// new node that does not vote yet, likewise needs a turn to fetch a group's data, because the
// voters must serve it. Moves of a primary to its preferred node (steer.go) use the same turns.

const (
	// movesMax bounds the groups that the cluster moves at a time. Each voter has an equal share.
	movesMax = 14
	// fetchesMax bounds the groups that a learner fetches at a time.
	fetchesMax = 8
	// turnTicks is the initial time limit for the no-op of a turn. It is also the pause after a turn
	// that has failed.
	turnTicks = 100
	// turnDoublingsMax bounds how often that limit doubles after failed turns. A no-op may then take
	// up to 4 s, as it may need between distant nodes.
	turnDoublingsMax = 2
	// workTicks is the time limit of a turn once the real work has begun: a proposed change, a move of
	// the primary, or a fetch. The time is long, because otherwise an overloaded node would start ever
	// more moves while the slow ones still run.
	workTicks = 1000
)

// turn is the purpose for which a group counts towards movesMax or fetchesMax.
type turn uint8

const (
	noTurn turn = iota
	turnToChange
	turnToFetch
	turnToHandOver
)

// change is one group's state in a change of members.
type change struct {
	// list is the member list that was last passed to the host.
	list *members.List

	turn turn
	// until is the tick at which the current step of the turn times out. Without a turn, it is the
	// earliest tick at which the next turn may begin.
	until uint64
	// doublings is how often the time for this turn's no-op has been doubled.
	doublings int32
	// admitted reports that a learner's turn to fetch has begun.
	admitted bool
	// view and op are the view and the head of the log when the turn began. The set current has the
	// nodes that have acknowledged a later op in that view, and so hold the whole log. proposed is set
	// once the change has been proposed.
	view     wire.View
	op       wire.Op
	current  members.Nodes
	proposed bool
	// reportedLast is the newest view that reportLastView has logged.
	reportedLast wire.View

	// caughtUp reports that the replica has held all of the group's data at some time in this boot.
	// settled is one more than the last epoch in which it has seen a commit, or 0 if there is none.
	// Any goroutine may read both.
	caughtUp atomic.Bool
	settled  atomic.Uint32
}

func (c *change) hasTurn() bool { return c.turn != noTurn }

func (g *Group) updateMembers() {
	if list := g.node.Members(); list != g.change.list && g.host != nil {
		g.change.list = list
		g.host.SetMembers(list)
	}
}

// finished reports whether the replica holds the group's data, and has seen the group commit in the
// given epoch or a later one. Any goroutine may call it.
func (g *Group) finished(epoch members.EpochNumber) bool {
	return g.change.caughtUp.Load() && g.change.settled.Load() > uint32(epoch)
}

// changeIsDue reports whether the group must stay awake for a change of members.
func (g *Group) changeIsDue() bool {
	list := g.node.Members()
	return list != g.change.list || g.change.hasTurn() ||
		list.Changing() && !g.finished(list.Target().Number)
}

func (c *change) noteAcknowledgement(m *wire.PrepareOK) {
	c.current.AddIf(c.hasTurn() && m.View == c.view && m.Op > c.op, m.Replica)
}

// tickChange records the replica's progress in a change of members, and advances the group's turn.
// A primary begins a turn with the no-op, and proposes the change once enough new voters have
// acknowledged the no-op. A turn ends when its work is done, or its time is up. Outside a change,
// tickChange only watches that the epoch does not run out of views. It tells the node when half of
// them are used, so that the node proposes a new epoch.
func (g *Group) tickChange() {
	c, now := &g.change, g.observe()
	epoch, target := members.EpochOf(now.View), c.list.Target()
	g.reportLastView(now.View)
	if !c.list.Changing() && !c.hasTurn() {
		if now.Leads && epoch == target.Number && members.Worn(now.View) {
			g.node.noteWorn(epoch)
		}
		return
	}
	if !c.caughtUp.Load() && g.Unready() == "" {
		c.caughtUp.Store(true)
	}
	if c.settled.Load() <= uint32(epoch) && g.host.Settled() {
		c.settled.Store(uint32(epoch) + 1)
		g.announceDue = g.announceDue || now.Leads // The old primary needs this commit to end its turn.
	}
	// The node must have executed the op of the first group's log that holds this member list. Only
	// then does the node know that no earlier op has deleted this group (R22).
	due := now.Leads && epoch < target.Number && g.node.follows(c.list) && !g.host.Ended()
	switch {
	case !c.hasTurn():
		if due && g.ticks >= c.until {
			g.beginTurn(now, target)
		}
	case g.ticks >= c.until:
		if c.turn == turnToChange && !c.proposed {
			g.node.members.turnDoublings.Store(min(c.doublings+1, turnDoublingsMax))
		}
		g.endTurn()
	case c.turn == turnToFetch:
		if c.caughtUp.Load() {
			g.endTurn()
		}
	case c.turn == turnToHandOver:
		if g.target.unsettled == 0 {
			g.endTurn()
		}
	case !c.proposed && !due, c.interrupted(now.View), c.proposed && c.moved():
		g.endTurn()
	case !c.proposed && g.suffice(c.current, target) && !g.awaitsPreferred(target):
		// If the time limit was doubled, and the no-op has taken less than a quarter of that limit, undo
		// one doubling for later turns. spare is the time that is left.
		if spare := c.until - g.ticks; c.doublings > 0 && 4*spare > 3*turnTicks<<c.doublings {
			g.node.members.turnDoublings.Store(c.doublings - 1)
		}
		c.proposed, c.until = true, g.ticks+workTicks
		g.host.Request(&wire.Request{
			Operation: members.OperationChange, Number: wire.RequestNumber(g.firstView(target)),
		})
	}
}

// reportLastView logs once that the group is in the last view of its epoch. The core begins no view
// change there, so the group stops if that view's primary fails before a new epoch begins.
func (g *Group) reportLastView(v wire.View) {
	if members.EpochOf(v+1) == members.EpochOf(v) || v == g.change.reportedLast {
		return
	}
	g.change.reportedLast = v
	g.node.config.Log.Error("a group has used all views of its epoch, and cannot elect another "+
		"primary; finish any change of members; if the group stays in this view, move the data to a "+
		"new cluster", "group", g.id, "view", v)
}

// interrupted reports whether the view in which the turn began has ended for a reason other than
// the proposed change.
func (c *change) interrupted(view wire.View) bool {
	return view != c.view && (!c.proposed || members.EpochOf(view) == members.EpochOf(c.view))
}

// moved reports that the replica has seen a commit in an epoch after that of the turn.
func (c *change) moved() bool { return c.settled.Load() > uint32(members.EpochOf(c.view))+1 }

// suffice reports whether the given nodes are enough for a move to the target epoch. They must
// include every voter that the epoch adds, and a view-change quorum of its voters.
func (g *Group) suffice(nodes members.Nodes, target members.Epoch) bool {
	added := target.Voters &^ g.voters(g.sleep.at.View)
	return added&^nodes == 0 && canStartView(nodes, target.Voters)
}

// awaitsPreferred reports whether the primary should wait for the group's preferred node to
// acknowledge the no-op. It waits only in the first half of the turn, and only if that node may
// lead. If another node led the epoch's first view, the group would later pause again to move its
// primary.
func (g *Group) awaitsPreferred(target members.Epoch) bool {
	c := &g.change
	candidates, _ := g.node.candidates(target.Voters)
	expected := candidates &^ c.current
	inFirstHalf := g.ticks+turnTicks<<c.doublings/2 < c.until
	return inFirstHalf && expected.Has(placement.Preferred(g.id, target.Voters))
}

func canStartView(nodes, voters members.Nodes) bool {
	return (nodes & voters).Count() >= vsr.QuorumsOf(voters.Count()).ViewChange
}

// beginTurn takes a turn and prepares the no-op, if enough of the new voters are healthy and the
// node has a turn left.
func (g *Group) beginTurn(standing vsr.Standing, target members.Epoch) {
	n, c := g.node, &g.change
	verdict := n.peers.Verdict()
	if !g.suffice(verdict.Up&^verdict.Leaving&^verdict.Stalled, target) {
		return
	}
	c.doublings = n.members.turnDoublings.Load()
	if !g.takeTurn(turnToChange, turnTicks<<c.doublings) {
		return
	}
	c.proposed = false
	c.view, c.op, c.current = standing.View, standing.Head, members.Only(n.config.Replica)
	// A real change has the new epoch's first view in Number. Without one, the op is the no-op.
	g.host.Request(&wire.Request{Operation: members.OperationChange})
}

func (g *Group) takeTurn(purpose turn, ticks uint64) bool {
	limit := fetchesMax
	if purpose != turnToFetch {
		limit = movesMax / max(g.voters(g.sleep.at.View).Count(), 1)
	}
	turns := &g.node.members.turns
	if int(turns.Add(1)) > limit {
		turns.Add(-1)
		return false
	}
	g.change.turn, g.change.until = purpose, g.ticks+ticks
	return true
}

// waitsToFetch reports whether a learner's replica must still wait for its turn, and otherwise
// begins that turn. Its host gets no ticks or messages meanwhile. To the protocol the node seems
// down, which is harmless because a learner counts in no quorum.
func (g *Group) waitsToFetch() bool {
	c, self := &g.change, g.node.config.Replica
	if c.admitted || g.id == First || !c.list.Changing() || c.hasTurn() {
		return false
	}
	if slices.ContainsFunc(c.list.Epochs, func(e members.Epoch) bool { return e.Voters.Has(self) }) {
		return false
	}
	c.admitted = g.takeTurn(turnToFetch, workTicks)
	return !c.admitted
}

// endTurn gives the group's turn back, if it has one. After a turn that has timed out, the group
// pauses for turnTicks.
func (g *Group) endTurn() {
	if c := &g.change; c.hasTurn() {
		g.node.members.turns.Add(-1)
		c.turn = noTurn
		if g.ticks < c.until {
			c.until = 0
		} else {
			c.until = g.ticks + turnTicks
		}
	}
}

// firstView returns the view in which the new voters begin. Its primary is the preferred node if
// that node has the whole log, and otherwise another voter that has it.
func (g *Group) firstView(target members.Epoch) wire.View {
	able, primary := g.change.current&target.Voters, placement.Preferred(g.id, target.Voters)
	if !able.Has(primary) {
		primary = placement.Preferred(g.id, able)
	}
	return target.ViewLedBy(primary)
}
