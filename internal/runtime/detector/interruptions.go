package detector

import "github.com/viewstamp/viewstamp/impl/wire"

// A network that loses packets or resets connections interrupts one direction of one link at a
// time. Each peer sees only a few of these interruptions, but the node's clients suffer from all of
// them. The node therefore adds up those that either end of its links has seen, and blames itself.
//
// If all links lose packets, the first few interruptions often hit one node by chance. Short delays
// are far more frequent, so the links between the other nodes must be free of those too.

// interruptionsPerMemory is how many interruptions within the detector's memory are harmless, if
// they are spread evenly.
const interruptionsPerMemory = 6

// interruptionTicks is how long one interruption counts.
func (c Times) interruptionTicks() int { return c.memoryTicks() / interruptionsPerMemory }

// jitterTicks is the longest delay of a round trip on a link without jitter.
func (c Times) jitterTicks() int { return max(c.slowTicks()/8, 1) }

// interruptions is what a node remembers of all its links together.
type interruptions struct {
	// flowing has the peers whose links were not interrupted at the last tick.
	flowing Nodes
	// weight grows with each interruption, and decays with each tick.
	weight int
	// overlap is for how many more ticks an interruption counts as a part of the last one.
	overlap int
}

// judgeFlow adds to a verdict what this node has seen of one link. A link is interrupted if it is
// broken, has missed a heartbeat, or has delayed a round trip by an interval.
func (d *Detector) judgeFlow(peer wire.ReplicaID, now *Verdict) {
	c, h, measured := d.times, &d.nodes[peer], d.roundTripsOnRoute(peer)
	interrupted := !now.Links.Has(peer) || h.silent >= c.gapTicks() ||
		measured.exceeds(c.slowTicks(), c)
	unit := c.interruptionTicks()
	switch begins := interrupted && h.flowing > c.Interval/2; {
	case !now.Up.Has(peer), now.Leaving.Has(peer): // The peer has failed, and not the link.
		h.jitter = 0
	case begins:
		h.jitter = 2 * unit
	case measured.exceeds(c.jitterTicks(), c): // One such round trip is the noise of a busy machine.
		h.jitter = min(h.jitter+unit/c.gapTicks(), 2*unit)
	default:
		h.jitter = max(h.jitter-1, 0)
	}
	h.flowing = since(h.flowing, interrupted)
	now.Interrupted.AddIf(h.flowing <= c.Interval/2, peer) // The peer needs time to notice the report.
	now.Jittery.AddIf(h.jitter > unit, peer)
}

// judgeOwnLinks blames this node at the third interruption in quick succession, unless its links
// without jitter still lead to a majority.
func (d *Detector) judgeOwnLinks(now *Verdict) {
	var flowing Nodes
	for peer := range (d.members &^ Only(d.self)).All {
		d.judgeFlow(peer, now)
		interruptedThere := Nodes(d.reports[peer].Load().Interrupted).Has(d.self)
		flowing.AddIf(!now.Interrupted.Has(peer) && !interruptedThere, peer)
	}
	c, all, unit := d.times, &d.interruptions, d.times.interruptionTicks()
	began := all.flowing&^flowing&^now.Leaving != 0
	all.flowing, all.weight, all.overlap = flowing, max(all.weight-1, 0), max(all.overlap-1, 0)
	if began {
		d.symptom = symptomTimeouts * c.Timeout
	}
	if began && all.overlap == 0 {
		all.weight, all.overlap = min(all.weight+unit, 3*unit), c.linkTicks()
	}
	if all.weight > 0 && !d.othersHaveNoJitter(now) {
		all.weight = 0
	}
	if all.weight > 2*unit && !d.isMajority(d.members&^d.jitteryLinksOf(d.self, now)) {
		own := &d.nodes[d.self]
		own.blame = max(own.blame, 2*c.memoryTicks())
	}
}

// othersHaveNoJitter reports whether some peer has links without jitter to a majority that does not
// include this node.
func (d *Detector) othersHaveNoJitter(now *Verdict) bool {
	others := now.Up &^ Only(d.self)
	for peer := range others.All {
		if d.isMajority(others & d.neighboursOf(peer, now) &^ d.jitteryLinksOf(peer, now)) {
			return true
		}
	}
	return false
}

// jitteryLinksOf returns the peers whose links with a node have jitter, according to either end.
func (d *Detector) jitteryLinksOf(node wire.ReplicaID, now *Verdict) Nodes {
	return d.atEitherEnd(node, now, now.Jittery, func(m *wire.Heartbeat) uint8 { return m.Jittery })
}
