package detector

import "github.com/viewstamp/viewstamp/impl/wire"

// Bytes keep arriving over a congested link, but they may be many seconds old. The node behind it
// stays up, commits too slowly to be of use, and learns late that it has lost its views. So both
// ends time the round trips of their heartbeats, and neither has to wait for the other's report.
//
// Clients that wait for their replies keep such a queue short, and a request passes through it
// several times. The limit must therefore be low, and a single short round trip proves nothing.
// The limit applies to the time beyond the link's shortest round trip, so that a distant node does
// not count as congested.
//
// Under overload or packet loss all links are bad at times, and some node stands out by chance.
// Avoiding it would only add view changes. A mild delay therefore counts only while some node has
// steady links to a majority.

// roundTrips is what the detector has measured of one peer, in ticks.
type roundTrips struct{ last, shortest int }

// RoundTrip notes how many ticks a heartbeat to a peer and its echo have spent on their way.
func (d *Detector) RoundTrip(peer wire.ReplicaID, ticks int) {
	measured := roundTrips{last: ticks, shortest: ticks}
	if before := d.roundTrips[peer].Load(); before != nil {
		measured.shortest = min(ticks, before.shortest)
	}
	d.roundTrips[peer].Store(&measured)
}

// exceeds reports whether the last round trip has waited in a queue for more than some ticks.
// Distance excuses only so much, because a link may have been congested from the start.
func (r *roundTrips) exceeds(ticks int, c Times) bool {
	return r != nil && r.last > min(r.shortest+ticks, 3*c.slowTicks())
}

// roundTripsOnRoute returns what is measured of a peer, or nil. The way through a relay is longer
// than the link, by at most twice the way to that relay.
func (d *Detector) roundTripsOnRoute(peer wire.ReplicaID) *roundTrips {
	measured, relay := d.roundTrips[peer].Load(), d.Verdict().Via[peer]
	detour := d.roundTrips[relay].Load()
	if measured == nil || relay == peer || detour == nil {
		return measured
	}
	return &roundTrips{last: measured.last, shortest: measured.shortest + 2*detour.shortest}
}

// delays counts the ticks in which the last round trip to a peer was long.
type delays struct {
	// severe counts since a round trip last waited for at most an interval.
	severe int
	// These weigh waits of over half an interval against shorter ones. mild grows if over half of the
	// round trips wait so long, and unsteady if over a fifth do.
	mild, unsteady int
	// age counts since the peer's latest heartbeat arrived.
	latest *wire.Heartbeat
	age    int
}

func (s *delays) note(r *roundTrips, losesPackets bool, c Times) {
	s.severe = since(s.severe, !r.exceeds(c.slowTicks(), c))
	// A growing queue also holds up the next measurement. That round trip began at most an interval
	// after the last, so it is longer by at least the time that it is overdue.
	overdue := max(s.age-c.Interval, 0)
	if losesPackets || r.exceeds(c.slowTicks()/2-overdue, c) {
		s.mild, s.unsteady = min(s.mild+1, 4*c.linkTicks()), min(s.unsteady+4, 4*c.Timeout)
	} else {
		s.mild, s.unsteady = max(s.mild-1, 0), max(s.unsteady-1, 0)
	}
}

// judgeDelays adds the quality of a link to a verdict. Time without a route does not count, because
// nothing is measured then.
func (d *Detector) judgeDelays(peer wire.ReplicaID, routed bool, now *Verdict) {
	c, h, before := d.times, &d.nodes[peer], d.Verdict()
	h.losses.tick(c)
	latest := d.reports[peer].Load()
	h.delays.age = since(h.delays.age, latest != h.delays.latest || !routed)
	h.delays.latest = latest
	if routed {
		h.delays.note(d.roundTripsOnRoute(peer), h.losses.frequent(c), c)
	}
	if !now.Up.Has(peer) {
		return
	}
	standsOut := before.Steady || before.Congested&(Only(peer)|Only(d.self)) != 0
	now.Late.AddIf(h.delays.severe > c.linkTicks() || standsOut && h.delays.mild > c.linkTicks(), peer)
	repeatedGaps := h.gaps > c.memoryTicks()/gapsPerMemory
	repeatedDelays := h.delays.unsteady > 2*c.linkTicks()
	now.Unsteady.AddIf(repeatedDelays || repeatedGaps || h.losses.unsteady > 0, peer)
}

// judgeCongestion finds the nodes that late round trips keep from a majority. If no node reaches a
// majority promptly, avoiding some would gain nothing.
func (d *Detector) judgeCongestion(now *Verdict) {
	var congested, prompt, steady Nodes
	for node := range now.Up.All {
		late, unsteady := d.badLinksOf(node, now)
		reached := now.Up | Nodes(d.reports[node].Load().Links)
		prompt.AddIf(d.isMajority(reached&^late), node)
		congested.AddIf(!prompt.Has(node) && late != 0, node)
		steady.AddIf(d.isMajority(reached&^late&^unsteady), node)
	}
	now.Steady = steady != 0
	now.Impaired = now.Steady && !steady.Has(d.self)
	if prompt != 0 {
		now.Congested = congested
	}
}

func (d *Detector) isMajority(nodes Nodes) bool { return 2*nodes.Count() > d.members.Count() }

// badLinksOf returns the peers whose links with a node are late or unsteady, according to either
// end.
func (d *Detector) badLinksOf(node wire.ReplicaID, now *Verdict) (late, unsteady Nodes) {
	return d.atEitherEnd(node, now, now.Late, func(m *wire.Heartbeat) uint8 { return m.Late }),
		d.atEitherEnd(node, now, now.Unsteady, func(m *wire.Heartbeat) uint8 { return m.Unsteady })
}

// atEitherEnd returns the peers that a node has in one field of its heartbeat, and those that have
// the node in theirs. own is this node's present value of the field.
func (d *Detector) atEitherEnd(
	node wire.ReplicaID, now *Verdict, own Nodes, field func(*wire.Heartbeat) uint8,
) Nodes {
	reportOf := func(node wire.ReplicaID) Nodes {
		if node == d.self {
			return own
		}
		return Nodes(field(d.reports[node].Load()))
	}
	peers := reportOf(node)
	for other := range now.Up.All {
		peers.AddIf(reportOf(other).Has(node), other)
	}
	return peers
}
