package detector

import "github.com/viewstamp/viewstamp/impl/wire"

// A process that keeps pausing, or whose disk is slow or keeps hanging briefly, never goes down. It
// still stops the groups that it leads, and the clients that it serves. Each rule here compares a
// node with the majority. If all nodes are slow, as under heavy load, avoiding one gains nothing.

const (
	// slowFactor is how many times worse than those of the majority a disk or a link must be for
	// blame.
	slowFactor = 4
	// gapsPerMemory is how many short gaps between heartbeats within the detector's memory are
	// harmless.
	gapsPerMemory = 8
	// symptomTimeouts is for how many timeouts a node remembers a symptom of its own.
	symptomTimeouts = 4
)

// missesHeartbeats counts the gaps in what arrives from a node, and reports whether they are
// frequent. A longer gap counts more, so that three which almost end the link are too many. Two
// suffice if most nodes see them, because the cause is then the node and not one link.
func (d *Detector) missesHeartbeats(node wire.ReplicaID, linked bool) bool {
	c, h := d.times, &d.nodes[node]
	switch short := c.gapTicks(); {
	case linked && h.silent == short:
		h.gaps += c.memoryTicks() / gapsPerMemory
	case linked && h.silent > short && d.mostNodesMiss(node):
		h.gaps += c.memoryTicks() / (2 * c.Interval)
	case linked && h.silent > short:
		h.gaps += c.memoryTicks() / (4 * c.Interval)
	}
	h.gaps = max(min(h.gaps, c.memoryTicks()*3/2)-1, 0)
	if h.gaps <= c.memoryTicks() {
		return false
	}
	steadier := 0
	for other := range d.members.All {
		if d.Verdict().Up.Has(other) && slowFactor*d.nodes[other].gaps < h.gaps {
			steadier++
		}
	}
	return 2*steadier > d.members.Count()
}

// mostNodesMiss reports whether a node's links to a majority are interrupted, on a network that is
// good otherwise.
func (d *Detector) mostNodesMiss(node wire.ReplicaID) bool {
	var missing Nodes
	for other := range (d.members & d.Verdict().Up).All {
		missing.AddIf(Nodes(d.reports[other].Load().Interrupted).Has(node), other)
	}
	return d.Verdict().Steady && d.isMajority(missing)
}

// hasSlowDisk counts a node's waits for its disk, and reports the one that is too many: the second
// within a quarter of the memory, or the third within most of it. A disk that stays slow counts
// again and again. A stall does not, because it has a rule of its own.
func (d *Detector) hasSlowDisk(node wire.ReplicaID, now *Verdict) bool {
	c, h := d.times, &d.nodes[node]
	h.waiting = since(h.waiting, !d.diskStandsOut(node) || now.Stalled.Has(node))
	h.waits = max(h.waits-1, 0)
	// When all disks hang at once, one stands out until the other reports arrive.
	if h.waiting%(2*c.linkTicks()) != c.Interval*3/2 {
		return false
	}
	h.waits = min(h.waits+c.memoryTicks()*5/8, 2*c.memoryTicks())
	return h.waits > c.memoryTicks()
}

// diskStandsOut reports whether a node's writes take long, while those of most nodes do not.
func (d *Detector) diskStandsOut(node wire.ReplicaID) bool {
	ticks := int(d.reports[node].Load().DiskTicks)
	if ticks < d.times.slowTicks()/2 {
		return false
	}
	faster := 0
	for other := range d.members.All {
		if d.Verdict().Up.Has(other) && slowFactor*int(d.reports[other].Load().DiskTicks) < ticks {
			faster++
		}
	}
	return 2*faster > d.members.Count()
}

// Elapsed notes, before a tick, how many ticks the clock has advanced since the last one.
func (d *Detector) Elapsed(ticks int) {
	if ticks > d.times.Pause {
		d.symptom = symptomTimeouts * d.times.Timeout
	}
}

// judgeSelf decides whether this node is degraded. The blame of the others is not enough, because
// it outlasts a restart or a repaired network.
func (d *Detector) judgeSelf(now *Verdict) {
	d.symptom = max(d.symptom-1, 0)
	if d.diskStandsOut(d.self) {
		d.symptom = symptomTimeouts * d.times.Timeout
	}
	now.Degraded = d.symptom > 0 && d.isAtFault(d.self)
}
