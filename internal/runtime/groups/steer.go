package groups

import (
	"math"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// The voters take turns as primaries, in the same order in every group. A group therefore chooses
// its primary by leaving views, without waiting for a timeout:
//
//   - If the failure detector rules out the primary's node, the replica asks for a view change. Its
//     own node may be the broken one, so it waits for a quorum to agree (R26).
//   - If the view is certain to end, the replica leaves it at once. That is so if the primary has
//     restarted, or if this replica is the primary and hands over, at a shutdown or to the group's
//     preferred node. Each of these moves the view by less than one round of the nodes.

const (
	// preferredLagOps is how far the preferred node's replica may lag for the primary to hand over.
	preferredLagOps = 16
	// backlogLevel is the feature level from which an acknowledgement reports its sender's backlog.
	backlogLevel = 3
)

// target is where a group's view is heading.
type target struct {
	// view is the lowest view in which the replica stays, and started the last that it saw start.
	view, started wire.View
	// preferredHolds is the last op that the preferred node has acknowledged to this primary, less the
	// backlog that it has reported. It is 0 before the first acknowledgement.
	preferredHolds wire.Op
	// unsettled counts the ticks without a usable primary. changing reports that one is expected
	// soon, so that refused requests should wait for it. Any goroutine may read changing.
	unsettled int
	changing  atomic.Bool
	// stranded reports that the group has kept a primary which this node cannot reach for as long as
	// a view change may take. Other nodes then reach it. Any goroutine may read it.
	stranded atomic.Bool
	route    primaryRoute
}

// voters returns the voters of a view. There are none if its epoch is retired.
func (g *Group) voters(v wire.View) members.Nodes { return g.node.Members().Voters(v) }

func (g *Group) primaryOf(v wire.View) wire.ReplicaID { return g.voters(v).At(members.Used(v)) }

// preferredOf spreads the primaries of the groups evenly over the voters.
func preferredOf(id wire.GroupID, voters members.Nodes) wire.ReplicaID {
	return voters.At(uint64(id - 1))
}

// preferred returns the group's preferred node in its present epoch.
func (g *Group) preferred() wire.ReplicaID { return preferredOf(g.id, g.voters(g.sleep.at.View)) }

// preferredIsFit reports whether a move to the preferred node is likely to last.
func (g *Group) preferredIsFit() bool {
	nodes, _ := g.node.candidates(g.voters(g.sleep.at.View))
	return (nodes &^ g.node.peers.Verdict().Unstable).Has(g.preferred())
}

// Place sends an empty group to its preferred node before its first request. Call it before
// [Group.Start]. A group that is created in a later epoch than 0 begins at that node anyway.
func (g *Group) Place() {
	_, later := g.node.Members().Birth(g.id)
	if g.node.config.Rebalance > 0 && !later && g.preferredIsFit() {
		g.target.view = wire.View(g.preferred())
		g.target.changing.Store(g.target.view > 0)
	}
}

// moveToPreferred lets a primary hand over to the preferred node, if the replica there is up to
// date. It reports false if the group must wait for a turn.
func (g *Group) moveToPreferred() (done bool) {
	if g.host == nil || g.id == First || g.change.hasTurn() {
		return true
	}
	now, c, preferred := g.observe(), &g.target, g.preferred()
	keepsUp := c.preferredHolds > 0 && c.preferredHolds+preferredLagOps >= now.Head
	current := keepsUp || g.sleep.granted&(1<<preferred) != 0
	// A primary that hands over leaves its view alone. If it is cut off just then, its later view ends
	// that of the others when it returns.
	stable := !g.node.peers.Verdict().Unstable.Has(g.node.config.Replica)
	if now.Leads && stable && current && g.preferredIsFit() {
		if !g.takeTurn(turnToHandOver, workTicks) {
			return false
		}
		voters := g.voters(now.View)
		n := max(voters.Count(), 1)
		c.view = now.View + wire.View((voters.Place(preferred)+n-voters.Place(now.Primary))%n)
		g.Wake()
	}
	return true
}

// reportBacklog completes an acknowledgement with the number of ops that wait for execution here.
//
// A new primary answers nothing until it has executed its log. A node whose disk is slow, but still
// fit, can store each op in time and yet fall hundreds of ops behind. Its groups would lose their
// view each time that they return to it.
func (g *Group) reportBacklog(m *wire.PrepareOK) {
	if g.host != nil && g.node.Holds(backlogLevel) {
		backlog := m.Commit - min(g.host.Standing().CommitMin, m.Commit)
		m.Backlog = uint32(min(backlog, math.MaxUint32))
	}
}

// noteTarget looks in a message for a reason to leave the view, or to stay in it.
func (g *Group) noteTarget(m wire.Message) {
	switch m := m.(type) { //nolint:gochecksumtype // No other message is a reason.
	case *wire.PrepareOK:
		g.change.noteAcknowledgement(m)
		if m.Replica == g.preferred() {
			g.target.preferredHolds = m.Op - min(wire.Op(m.Backlog), m.Op)
		}
	case *wire.RequestStartView:
		g.target.preferredHolds = 0
		// A primary that probes has restarted, and will never lead its view again (R4).
		if now := g.observe(); !m.Incarnation.IsZero() && m.View == now.View && m.Replica == now.Primary {
			g.target.view = max(g.target.view, now.View+1)
		}
	}
}

// steer leaves the view if there is a reason and a quorum for the next one.
func (g *Group) steer() {
	now, c := g.observe(), &g.target
	if g.host.Progress().Halted {
		g.node.peers.haltSeen.Store(true)
	}
	nodes, quorum := g.node.candidates(g.voters(now.View))
	leaves := nodes&(1<<now.Primary) == 0 || now.View < c.view
	c.unsettled++
	if !leaves && now.Status == vsr.StatusNormal && !g.host.Ended() {
		c.unsettled = 0
	}
	overdue := c.unsettled >= g.timers.ViewChangeStatusTicks
	c.changing.Store(quorum && c.unsettled > 0 && !overdue)
	c.stranded.Store(overdue && !g.node.Reaches(now.Primary))
	// The view of a replica that has just restarted may be old, so it first waits for an answer.
	probing := now.Status == vsr.StatusRecovering && g.ticks <= uint64(g.timers.CommitTicks)
	if leaves && quorum && !probing && !now.Wiped && !g.host.Progress().Halted {
		if now.View < c.view || now.Leads && g.node.peers.leaving.Load() {
			g.host.LeaveView()
		} else {
			g.host.SuspectPrimary()
		}
	}
	rerouted := c.route.tick(now.Primary, g.node.Relay(now.Primary))
	if len(g.pending) > 0 && (rerouted || !g.node.ReachesQuorum()) {
		g.abandonAttempts(now.View + 1)
	}
	if now.Status == vsr.StatusNormal && now.View != c.started {
		c.started, c.preferredHolds = now.View, 0
		g.abandonAttempts(now.View)
	}
}

// HandedOver reports, after [Node.Leave], that another node is the group's primary or that too
// few nodes remain for a view change. Call it in an event-loop iteration of the group's shard.
func (g *Group) HandedOver() bool {
	if g.id == First && !g.node.peers.announced.Leaving {
		return false // The peers would take the shutdown for a failure.
	}
	now := g.host.Standing()
	_, quorum := g.node.candidates(g.voters(now.View))
	return !quorum || now.Primary != g.node.config.Replica || g.host.Progress().Halted
}
