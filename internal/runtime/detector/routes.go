package detector

import (
	"cmp"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// Two nodes have a link if each has lately heard the other. If they have none, a third node with
// links to both relays their messages. A link is late if it delays messages. The third node also
// relays in place of a late link, provided that its own two links are not late. A link or a relay
// is a route, and a peer that has been without one for too long is down.

// unmeasured stands for a round trip that is not known.
const unmeasured = -1

// route is the detector's state for the path to one node.
type route struct {
	// met reports that there has been a route to the node since this node's boot.
	met bool
	// silent counts the ticks since something arrived directly from the node.
	silent int
	// report is the node's heartbeat at the last tick, and reportAge counts the ticks since it came.
	report    *wire.Heartbeat
	reportAge int
	// disconnected counts the ticks since this node last had a connection to the node.
	disconnected int
	// unrouted counts the ticks since the node had a link or a relay.
	unrouted int
	// worse counts the ticks for which the link has been worse than a relay. Either the link is broken
	// and a relay exists, or the link is late and some relay is not late.
	worse int
	// avoidLink is the number of ticks left in which the link is bypassed: a relay is preferred even
	// if the link works.
	avoidLink int
	// distance is the shortest recent round trip, and distanceLife the number of ticks until that
	// value expires. The distance estimates the round trip without any queueing. It expires because a
	// node can move, or its path can change.
	distance, distanceLife int
	// queued counts the ticks for which round trips have been much longer than the distance.
	queued int
	// flow measures the traffic, to distinguish a busy link from a late one.
	flow flow
}

// since advances a count of the ticks since an event. It returns 0 if the event has just happened.
func since(ticks int, happened bool) int {
	if happened {
		return 0
	}
	return ticks + 1
}

// updateLinks records in the verdict which peers this node hears, and to which it has links.
func (d *Detector) updateLinks(connected Nodes, now *Verdict) {
	heard := Nodes(d.heard.Swap(0))
	for peer := range (d.members &^ Only(d.self)).All {
		r := &d.routes[peer]
		r.silent = since(r.silent, heard.Has(peer))
		r.disconnected = since(r.disconnected, connected.Has(peer))
		now.Hears.AddIf(r.silent <= d.times.linkTicks(), peer)
		now.Deaf.AddIf(now.Hears.Has(peer) && !Nodes(d.LastReport(peer).Hears).Has(d.self), peer)
	}
	now.Links = now.Hears &^ now.Deaf & connected
}

// JustHeard reports whether something has arrived from a peer before the last tick, directly or as
// a relayed heartbeat. Call it like [Detector.Tick].
func (d *Detector) JustHeard(peer wire.ReplicaID) bool {
	r := &d.routes[peer]
	return r.silent == 0 || r.reportAge == 0
}

// neighboursOf returns a node together with the peers to which it has links.
func (d *Detector) neighboursOf(node wire.ReplicaID, now *Verdict) Nodes {
	if node == d.self {
		return now.Links | Only(node)
	}
	return Nodes(d.LastReport(node).Links) | Only(node)
}

// ReachedBy returns the nodes to which a peer that is up has a route, by the links that the peer
// and its neighbours report. They include the peer and this node. known is false if one of those
// reports is missing, or is outdated because its sender is not up.
func (d *Detector) ReachedBy(peer wire.ReplicaID) (reached Nodes, known bool) {
	now := d.Verdict()
	for node := range d.neighboursOf(peer, now).All {
		// Only a heartbeat that lists its sender's links has a clock.
		if node != d.self && (!now.Up.Has(node) || d.LastReport(node).Clock == 0) {
			return 0, false
		}
		reached |= d.neighboursOf(node, now)
	}
	return reached | Only(d.self), true
}

// relayFor returns a peer that has links to both this node and the given node, or the given node
// itself if there is no such peer. It prefers a relay whose two links are not late, and reports in
// prompt whether it has found one. Among such relays it prefers one that has had no recent trouble
// itself (penalty.go).
func (d *Detector) relayFor(node wire.ReplicaID, now *Verdict) (relay wire.ReplicaID, prompt bool) {
	var relays, prompts, proven Nodes
	before := d.Verdict()
	for peer := range (now.Links &^ Only(node)).All {
		report := d.LastReport(peer)
		badFirstHop := (before.Late | before.Bypassed).Has(peer)
		// A heartbeat lists its sender's late peers in Interrupted, and its bypassed links in Jittery.
		badSecondHop := Nodes(report.Interrupted | report.Jittery).Has(node)
		relays.AddIf(Nodes(report.Links).Has(node), peer)
		prompts.AddIf(relays.Has(peer) && !badFirstHop && !badSecondHop, peer)
		proven.AddIf(d.penalties[peer].ticks == 0, peer)
	}
	for peer := range cmp.Or(prompts&proven, prompts, relays).All {
		return peer, prompts != 0
	}
	return node, false
}

// updateRoute adds to a verdict whether a node is up, how to reach it, and whether it is late.
func (d *Detector) updateRoute(node wire.ReplicaID, mayRelay bool, now *Verdict) {
	if node == d.self {
		now.Up |= Only(node)
		return
	}
	c, r := d.times, &d.routes[node]
	relay, promptRelay := node, false
	if mayRelay {
		relay, promptRelay = d.relayFor(node, now)
	}
	linked := now.Links.Has(node)
	routed := linked || relay != node
	r.met = r.met || routed
	r.unrouted = since(r.unrouted, routed)

	// The kernel closes the connections of a process that has ended, so no timeout is needed.
	ended := r.met && !routed && min(r.disconnected, r.silent) > c.reconnectTicks()
	up := routed || d.Verdict().Up.Has(node) && r.unrouted <= c.graceTicks() && !ended
	now.Up.AddIf(up, node)

	worse := routed && !linked || promptRelay && d.Verdict().Late.Has(node)
	r.worse = since(r.worse, !worse)
	switch {
	case !up:
		r.avoidLink, r.distanceLife = 0, 0
		d.roundTrips[node].Store(unmeasured)
	case r.worse > c.bypassTicks():
		r.avoidLink = c.memoryTicks()
	default:
		r.avoidLink = max(r.avoidLink-1, 0)
	}
	now.Bypassed.AddIf(r.avoidLink > 0, node)
	now.Via[node] = node
	// Also avoid the link if the peer bypasses it, which the peer reports in Jittery. One end may
	// notice a bad link before the other, and requests need both directions.
	avoided := r.avoidLink > 0 || Nodes(d.LastReport(node).Jittery).Has(d.self)
	if !linked || avoided && promptRelay {
		now.Via[node] = relay
	}
	// A route is unreliable if its first hop is a recently bypassed link, which is used again only for
	// lack of a better one.
	unreliable := d.routes[now.Via[node]].avoidLink > 0
	now.Late.AddIf(d.updateDelay(node, now.Via[node]) || !routed || unreliable, node)
	now.HeldUp.AddIf(r.flow.busyIn > 0 && r.reportAge > c.slowTicks() && !now.Late.Has(node), node)
}

// updateDelay reports whether the route to a peer is late. via is its first hop. A silent first hop
// is always late. Otherwise a route is late if the peer's heartbeats are overdue, or if round trips
// are long. But the cluster's own traffic may be what saturates the hop (traffic.go). While the hop
// is busy with incoming traffic, neither sign counts. While it is busy only with outgoing traffic,
// just the overdue heartbeats count.
func (d *Detector) updateDelay(peer, via wire.ReplicaID) (late bool) {
	c, r := d.times, &d.routes[peer]
	if d.Crowded() {
		d.NoRoundTrip(peer)
	}
	report, roundTrip := d.LastReport(peer), int(d.roundTrips[peer].Load())
	r.report, r.reportAge = report, since(r.reportAge, report != r.report)
	// Overdue heartbeats reveal a peer whose timers run slowly. It still answers, but as a primary it
	// would send heartbeats too rarely to keep its views.
	overdue := r.reportAge > max(c.linkTicks(), c.slowTicks())
	r.queued = since(r.queued, r.updateDistance(roundTrip, c) <= c.queueTicks())
	congested := r.queued > c.standingTicks()
	switch hop := &d.routes[via]; {
	case hop.silent > c.slowTicks():
		return true
	case hop.flow.busyIn > 0:
		return false
	case hop.flow.busyOut > 0:
		return overdue
	}
	return overdue || congested || roundTrip > c.slowTicks()
}

// updateDistance is called with the last round trip at each tick, and returns how much of that
// round trip was spent in queues. For example, if a peer moves from 10 ms to 300 ms away without
// going down, its round trips seem queued for 290 ms until the old distance expires, after at most
// Times.memoryTicks.
func (r *route) updateDistance(roundTrip int, c Times) (queued int) {
	if roundTrip == unmeasured {
		return 0
	}
	r.distanceLife--
	if roundTrip <= r.distance || r.distanceLife <= 0 {
		r.distance, r.distanceLife = roundTrip, c.memoryTicks()
	}
	return roundTrip - r.distance
}
