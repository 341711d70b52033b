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
// Avoiding it would only add view changes. A node therefore becomes congested only while another
// has steady links to a majority.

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

// isLong reports whether the last round trip has waited in a queue. Distance excuses two and a half
// intervals at most, because a link may have been congested from the start.
func (r *roundTrips) isLong(c Times) bool {
	return r != nil && r.last > min(r.shortest, c.Interval*5/2)+c.Interval/2
}

// delays weighs the ticks in which the last round trip to a peer was long against the other ticks.
// late grows if over half of them are long, and unsteady if over a fifth are.
type delays struct{ late, unsteady int }

func (s *delays) note(long bool, c Times) {
	if long {
		s.late, s.unsteady = min(s.late+1, 4*c.linkTicks()), min(s.unsteady+4, 4*c.Timeout)
	} else {
		s.late, s.unsteady = max(s.late-1, 0), max(s.unsteady-1, 0)
	}
}

// judgeDelays adds the quality of a link to a verdict. Time without a route does not count, because
// nothing is measured then.
func (d *Detector) judgeDelays(peer wire.ReplicaID, routed bool, now *Verdict) {
	c, h := d.times, &d.nodes[peer]
	if routed {
		h.delays.note(d.roundTrips[peer].Load().isLong(c), c)
	}
	if now.Up.Has(peer) {
		now.Late.AddIf(h.delays.late > c.linkTicks(), peer)
		repeatedGaps := h.gaps > c.memoryTicks()/gapsPerMemory
		now.Unsteady.AddIf(h.delays.unsteady > 2*c.linkTicks() || repeatedGaps, peer)
	}
}

// judgeCongestion finds the nodes that late round trips keep from a majority.
func (d *Detector) judgeCongestion(now *Verdict) {
	var delayed, prompt Nodes
	for node := range now.Up.All {
		late, unsteady := d.badLinksOf(node, now)
		reached := now.Up | Nodes(d.reports[node].Load().Links)
		prompt.AddIf(d.isMajority(reached&^late), node)
		delayed.AddIf(!prompt.Has(node) && late != 0, node)
		now.Steady = now.Steady || d.isMajority(reached&^late&^unsteady)
	}
	switch {
	case now.Steady:
		now.Congested = delayed
	case prompt != 0:
		now.Congested = delayed & d.Verdict().Congested
	}
}

func (d *Detector) isMajority(nodes Nodes) bool { return 2*nodes.Count() > d.members.Count() }

// badLinksOf returns the peers whose links with a node are late or unsteady, according to either
// end.
func (d *Detector) badLinksOf(node wire.ReplicaID, now *Verdict) (late, unsteady Nodes) {
	reportOf := func(node wire.ReplicaID) (late, unsteady Nodes) {
		if node == d.self {
			return now.Late, now.Unsteady
		}
		report := d.reports[node].Load()
		return Nodes(report.Late), Nodes(report.Unsteady)
	}
	late, unsteady = reportOf(node)
	for other := range now.Up.All {
		lateThere, unsteadyThere := reportOf(other)
		late.AddIf(lateThere.Has(node), other)
		unsteady.AddIf(unsteadyThere.Has(node), other)
	}
	return late, unsteady
}
