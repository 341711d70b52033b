package groups

import (
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/placement"
)

// The view number determines the primary: the voters take turns, in the same order in every group.
// A group can therefore get a better primary only by moving to a later view. Its replicas begin
// that move without waiting for a timeout:
//
//   - If the failure detector rules out the primary's node, the replica asks for a view change. Its
//     own node may be the broken one, so it waits for a quorum to agree (R26). A recovering replica
//     also asks for a view change if it learns that its primary is recovering too.
//   - If the view is certain to end, the replica leaves it at once. That is so if the primary has
//     restarted, or if this replica is the primary and hands over, at a shutdown or to the group's
//     preferred node. In each case the view rises by less than the number of voters.

// backlogLevel is the feature level from which an acknowledgement reports how many committed ops
// its sender has yet to execute.
const backlogLevel = 3

// target is the state with which a group steers its view towards a suitable primary.
type target struct {
	// view is the lowest view in which the replica wants to stay. started is the last view in which
	// the replica was in status normal.
	view, started wire.View
	// planned reports that view is the destination of a hand-over which has not begun yet.
	planned bool
	// primaryProbed reports that the primary of this replica's view has sent a recovery probe. That
	// probe is the message with which a restarted replica asks for the current view. The flag matters
	// only while this replica is recovering itself. It needs no reset, because the view does not
	// change during that time.
	primaryProbed bool
	// preferredHolds estimates how far the preferred node has executed the log. That is the last op
	// that the node has acknowledged to this primary, minus the ops that the node has reported as not
	// executed yet. The estimate is 0 before the first acknowledgement.
	preferredHolds wire.Op
	// backoff delays a move to the preferred node after earlier moves have failed.
	backoff placement.Backoff
	// unsettled counts the ticks without a usable primary. changing reports that such a primary is
	// expected soon, so that refused requests should wait for it. Any goroutine may read changing.
	unsettled int
	changing  atomic.Bool
	// stranded reports that this node cannot reach the primary, and has had no usable primary for a
	// whole view-change timeout. Other nodes must then still reach that primary, or the view would
	// have changed. Any goroutine may read stranded.
	stranded atomic.Bool
	route    primaryRoute
}

// voters returns the voters of a view. There are none if its epoch is retired.
func (g *Group) voters(v wire.View) members.Nodes { return g.node.Members().Voters(v) }

func (g *Group) primaryOf(v wire.View) wire.ReplicaID { return g.voters(v).At(members.Used(v)) }

// preferred returns the group's preferred node: the one among its present voters that should be its
// primary, so that the primaries of all groups are spread over the nodes.
func (g *Group) preferred() wire.ReplicaID {
	return placement.Preferred(g.id, g.voters(g.sleep.at.View))
}

// situation returns the inputs for deciding on a move to the preferred node, as last observed.
func (g *Group) situation() *placement.Situation {
	voters, preferred := g.voters(g.sleep.at.View), g.preferred()
	candidates, _ := g.node.candidates(voters)
	return &placement.Situation{
		Own:        g.sleep.at,
		Voters:     voters,
		Candidates: candidates,
		Unstable:   g.node.peers.Verdict().Unstable,
		Preferred:  preferred,
		Reported:   g.target.preferredHolds,
		Asleep:     g.sleep.granted&(1<<preferred) != 0,
	}
}

// Place makes an empty group move its primary to its preferred node before its first request. Call
// it before [Group.Start]. A group that is created after the cluster's first epoch (see package
// members) begins at that node anyway.
func (g *Group) Place() {
	_, later := g.node.Members().Birth(g.id)
	if g.node.config.Rebalance > 0 && !later && g.situation().Lasts() {
		g.target.view = wire.View(g.preferred())
		g.target.changing.Store(g.target.view > 0)
	}
}

// moveToPreferred lets a primary hand over to the preferred node, if the replica there is up to
// date. It reports false only if the group must wait because the node is already moving too many
// groups. It also reports true if no move is due.
func (g *Group) moveToPreferred() (done bool) {
	if g.host == nil || g.id == First || g.change.hasTurn() {
		return true
	}
	g.observe()
	view, due := g.situation().HandOver()
	period := g.node.peers.rebalances.Load()
	if !due || !g.target.backoff.Allows(g.preferred(), period) {
		return true
	}
	if !g.takeTurn(turnToHandOver, workTicks) {
		return false
	}
	g.target.view, g.target.planned = view, true
	g.target.backoff.HandedOver(g.preferred(), period)
	g.Wake()
	return true
}

func (g *Group) reportBacklog(m *wire.PrepareOK) {
	if g.host != nil && g.node.Holds(backlogLevel) {
		m.Backlog = placement.Backlog(m, g.host.Standing().CommitMin)
	}
}

// noteTarget looks in a message for a reason to leave the view, or to stay in it.
func (g *Group) noteTarget(m wire.Message) {
	switch m := m.(type) { //nolint:gochecksumtype // No other message is a reason.
	case *wire.PrepareOK:
		g.change.noteAcknowledgement(m)
		if m.Replica == g.preferred() {
			g.target.preferredHolds = placement.Reported(m)
		}
	case *wire.RequestStartView:
		g.target.preferredHolds = 0
		if m.Incarnation.IsZero() {
			return
		}
		// With an incarnation the message is a recovery probe, so its sender has restarted.
		g.node.peers.Probed(m.Replica, m.Incarnation)
		g.target.backoff.Restarted(m.Replica)
		if standing := g.observe(); m.Replica == standing.Primary {
			g.target.notePrimaryProbe(standing.View, m.View)
		}
	}
}

// notePrimaryProbe notes that the primary of this replica's view has restarted. view is this
// replica's view, and stored is the view that the primary has found on its disk. If the two views
// are equal, the primary will never lead that view again (R4), so the replica leaves it.
//
// The stored view may differ. For example, all nodes shut down together, and only the primary has
// stored the view to which it was handing over. The replica cannot conclude then that it must
// leave: the stored view may be working, or the probe may be old. So it only asks the others for a
// view change.
func (t *target) notePrimaryProbe(view, stored wire.View) {
	t.primaryProbed = true
	if stored == view {
		t.view = max(t.view, view+1)
	}
}

// steer leaves the view, or asks for a view change, if there is a reason and a quorum for the next
// view. It also makes the senders of pending requests send them again in three cases: a new view
// has started, the route to the primary has changed, or this node reaches no quorum.
func (g *Group) steer(standing vsr.Standing) {
	t := &g.target
	if g.host.Halted() {
		g.node.peers.haltSeen.Store(true)
	}
	// Cancel a planned hand-over if the other replicas have ended this view first. The hand-over would
	// now end their new view, which may work well.
	if t.planned && (!standing.Leads || g.host.InTransition()) {
		t.view, t.planned = 0, false
	}
	nodes, quorum := g.node.candidates(g.voters(standing.View))
	recovering := standing.Status == vsr.StatusRecovering
	primaryRecovers := recovering && (t.primaryProbed || standing.Primary == g.node.config.Replica)
	leaves := nodes&(1<<standing.Primary) == 0 || standing.View < t.view || primaryRecovers
	t.unsettled++
	if !leaves && standing.Status == vsr.StatusNormal && !g.host.Ended() {
		t.unsettled = 0
	}
	overdue := t.unsettled >= g.timers.ViewChangeStatusTicks
	t.changing.Store(quorum && t.unsettled > 0 && !overdue)
	t.stranded.Store(overdue && !g.node.Reaches(standing.Primary))
	// The view of a replica that has just restarted may be old, so it first waits one heartbeat period
	// for an answer to its recovery probe.
	probing := recovering && (g.host.Held() || g.ticks-g.releasedAt <= uint64(g.timers.CommitTicks))
	if leaves && quorum && !probing && !standing.Wiped && !g.host.Halted() {
		if standing.View < t.view || standing.Leads && g.node.peers.leaving.Load() {
			t.planned = false
			g.host.LeaveView()
		} else {
			g.host.SuspectPrimary()
		}
	}
	rerouted := t.route.tick(standing.Primary, g.node.Relay(standing.Primary))
	if len(g.pending) > 0 && (rerouted || !g.node.ReachesQuorum()) {
		g.abandonAttempts(standing.View + 1)
	}
	if standing.Status == vsr.StatusNormal && standing.View != t.started {
		t.started, t.preferredHolds = standing.View, 0
		g.abandonAttempts(standing.View)
		if standing.Leads {
			t.backoff.Returned(g.node.peers.rebalances.Load())
		}
	}
}

// HandedOver reports, after [Node.Leave], whether the shutdown need not wait for this group any
// longer. That is so if another node is the primary, if too few nodes remain for a view change, or
// if this replica has halted. Call it in an event-loop iteration of the group's shard.
func (g *Group) HandedOver() bool {
	if g.id == First && !g.node.peers.announced.Leaving {
		return false // No heartbeat has announced the shutdown, so it would look like a failure.
	}
	standing := g.host.Standing()
	_, quorum := g.node.candidates(g.voters(standing.View))
	return !quorum || standing.Primary != g.node.config.Replica || g.host.Halted()
}
