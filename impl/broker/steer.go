package broker

import (
	"maps"
	"slices"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// The primary of view v is node v mod n, in every group. A group chooses its primary by leaving
// views, which the protocol allows any replica at any time. A replica leaves a view without waiting
// for a timeout if the primary's node is suspected, is shutting down or has restarted. It also
// leaves views to reach the group's preferred node, its home.

// statusNewView tells a waiter that the primary which got its request will not answer. No client
// sees it.
const statusNewView protocol.Status = 0x4000_0101

// homeLagOps is how far the home's replica may lag for the primary to hand over.
const homeLagOps = 16

// course is where a group's view is heading.
type course struct {
	// goal is the lowest view in which the replica stays; view the last that it has seen start.
	goal, view wire.View
	// homeHolds is the last op that the home has acknowledged to this primary, or 0.
	homeHolds wire.Op
	// unsettled counts the ticks without a usable primary. moving reports that one is expected soon,
	// so that refused requests should wait for it. Any goroutine may read moving.
	unsettled int
	moving    atomic.Bool
}

// home returns a partition's preferred node.
func (g *Group) home() wire.ReplicaID {
	return wire.ReplicaID(uint64(g.id-1) % uint64(len(g.broker.config.Addresses)))
}

// place sends a new partition to its home before its first request. Call it before hosting.
func (g *Group) place() {
	b := g.broker
	if nodes, _ := b.candidates(); b.current && b.config.Rebalance > 0 && nodes&(1<<g.home()) != 0 {
		g.course.goal = wire.View(g.home())
		g.course.moving.Store(g.course.goal > 0)
	}
}

// goHome lets a partition's primary hand over to the home, if the replica there is up to date.
func (g *Group) goHome() {
	if g.host == nil || g.id == metadata.MetadataGroup {
		return
	}
	now, c, home := g.observe(), &g.course, g.home()
	current := g.sleep.peers&(1<<home) != 0 || c.homeHolds > 0 && c.homeHolds+homeLagOps >= now.Head
	if nodes, _ := g.broker.candidates(); now.Leads && current && nodes&(1<<home) != 0 {
		n := wire.ReplicaID(len(g.broker.config.Addresses))
		c.goal = now.View + wire.View((home+n-now.Primary)%n)
		g.wake()
	}
}

// noteCourse looks in a message for a reason to leave the view, or to stay in it.
func (g *Group) noteCourse(m wire.Message) {
	switch m := m.(type) { //nolint:gochecksumtype // No other message is a reason.
	case *wire.PrepareOK:
		if m.Replica == g.home() {
			g.course.homeHolds = m.Op
		}
	case *wire.RequestStartView:
		g.course.homeHolds = 0
		// A primary that probes has restarted, and will never lead its view again (R4).
		if now := g.observe(); !m.Incarnation.IsZero() && m.View == now.View && m.Replica == now.Primary {
			g.course.goal = max(g.course.goal, now.View+1)
		}
	}
}

// steer leaves the view if there is a reason and a quorum for the next one.
func (g *Group) steer() {
	now, c := g.observe(), &g.course
	nodes, quorum := g.broker.candidates()
	leaves := nodes&(1<<now.Primary) == 0 || now.View < c.goal
	if c.unsettled++; !leaves && now.Status == vsr.StatusNormal {
		c.unsettled = 0
	}
	c.moving.Store(quorum && c.unsettled > 0 && c.unsettled < g.timers.ViewChangeStatusTicks)
	// The view of a replica that has just restarted may be old, so it first waits for an answer.
	probing := now.Status == vsr.StatusRecovering && g.ticks <= uint64(g.timers.CommitTicks)
	if leaves && quorum && !probing && !now.Wiped && !g.host.Progress().Halted {
		g.host.LeaveView()
	}
	if now.Status != vsr.StatusNormal || now.View == c.view {
		return
	}
	c.view, c.homeHolds = now.View, 0
	for _, q := range slices.SortedFunc(maps.Keys(g.waiting), question.compare) {
		a := g.waiting[q]
		if _, retries := a.asker.(*waiter); retries && a.view < now.View &&
			protocol.Code(a.request.Code) != codeFence {
			g.deliver(g.refusal(a.request, statusNewView))
		}
	}
}

// HandedOver reports, after [Broker.Leave], that another node is the group's primary or that too
// few nodes remain for a view change. Call it in an event-loop iteration of the group's shard.
func (g *Group) HandedOver() bool {
	if g.id == metadata.MetadataGroup && g.broker.peers.announced != wire.CommitLeaving {
		return false // The peers would take the shutdown for a failure.
	}
	_, quorum := g.broker.candidates()
	return !quorum || g.host.Standing().Primary != g.broker.config.Replica || g.host.Progress().Halted
}
