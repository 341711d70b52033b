package detector

import "github.com/viewstamp/viewstamp/impl/wire"

// A lapse is a period in which a node is unfit: it would delay commits as a primary (fitness.go).
// One lapse says little, but a node that has had two is likely to have more, and should leave its
// groups to the others. If most nodes are unfit, as under overload, avoiding some gains nothing. So
// being unfit counts as a lapse only while a majority is fit.
//
// A node can go down without ever having been unfit. So the loss of the last route to a node,
// direct or relayed, is a lapse of that node too. This second kind of lapse counts even if no
// majority is fit, as long as a majority still has routes. The reason is that the failed node may
// have been a relay, whose failure makes the others unfit. A node can also crash and return before
// the loss of its routes is noticed. The recovery probe that it sends after each boot then reveals
// the crash, which counts as a lost route.

// lapsesMax is how many lapses a penalty can hold. A repaired node thus leads again within two
// memory periods (Times.memoryTicks, 30 s each by default).
const lapsesMax = 3

// penalty is a leaky bucket of one node's lapses. Each lapse adds one memory period, and the bucket
// drains in real time. The node is blamed, and so avoided as a primary, while the bucket holds more
// than one period. With the default tick, lapses at 0 s and 10 s leave 50 s in the bucket, so the
// node is blamed from 10 s to 30 s.
type penalty struct {
	// ticks is the content of the bucket.
	ticks int
	// due is the number of ticks until a pending lapse is added to the bucket. It is 0 if no lapse is
	// pending.
	due int
	// excused is for how many more ticks the node may be unfit without a further lapse.
	excused int
	// routeLost reports that the pending lapse includes the loss of the node's last route.
	routeLost bool
	// incarnation identifies the node's last boot, as far as its recovery probes have shown.
	incarnation wire.Incarnation
	// missed reports that the detector has noticed an absence since that boot: the node has lost its
	// route, or has announced a shutdown. Its next boot is then no surprise.
	missed bool
}

func (p *penalty) isNewBoot(probed *wire.Incarnation) bool {
	return probed != nil && *probed != p.incarnation
}

// restartedUnnoticed reports whether a recovery probe reveals a restart that the detector had not
// noticed. absent is true while the node has no route or has announced a shutdown.
func (p *penalty) restartedUnnoticed(probed *wire.Incarnation, absent bool) bool {
	p.missed = p.missed || absent
	if !p.isNewBoot(probed) {
		return false
	}
	unnoticed := !p.missed
	p.incarnation, p.missed = *probed, false
	return unnoticed
}

// tick advances the penalty by one tick. Source: Penalty!Pass.
func (p *penalty) tick(unfit bool, c Times) {
	p.ticks, p.excused = max(p.ticks-1, 0), max(p.excused-1, 0)
	switch {
	case p.due > 0:
		p.due--
		if p.due == 0 {
			p.ticks = min(p.ticks+c.memoryTicks(), lapsesMax*c.memoryTicks())
		}
	case unfit && p.excused == 0:
		// If all nodes become slow at once, one node seems to be the only slow one until the other
		// heartbeats arrive. So a lapse is added only after one heartbeat interval. A lapse that
		// continues is counted again after each timeout. A node that has failed is down by then, so it is
		// charged only once.
		p.due, p.excused = c.Interval, c.Timeout
	}
}

// excuse keeps new lapses from counting for as long as a node needs to restore its links.
func (p *penalty) excuse(c Times) { p.excused = max(p.excused, c.linkTicks()) }

func (p *penalty) cancel() {
	if p.due > 0 {
		p.due, p.excused = 0, 0
	}
}

// updatePenalties advances the penalties, and adds to a verdict which nodes are unfit, blamed and
// unstable. A node is unstable if it is at fault (see isAtFault), or if this node blames it.
// updatePenalties also decides whether this node is degraded: at fault, and not yet recovered from
// its last lapse.
func (d *Detector) updatePenalties(fit Nodes, now *Verdict) {
	var routed Nodes
	for node := range now.Up.All {
		routed.AddIf(node == d.self || d.routes[node].unrouted == 0, node)
	}
	c, majorityIsFit, majorityIsRouted := d.times, d.isMajority(fit), d.isMajority(routed)
	d.settling = max(d.settling-1, 0)
	if majorityIsFit {
		now.Unfit = now.Up &^ fit
	} else {
		d.settling = c.linkTicks()
	}
	majorityWasFit := majorityIsFit && !d.hasRestart()
	for node := range d.members.All {
		p, r := &d.penalties[node], &d.routes[node]
		lostRoute := r.met && r.unrouted == 1
		absent := r.unrouted > 0 || now.Leaving.Has(node)
		lostRoute = p.restartedUnnoticed(d.incarnations[node].Load(), absent) || lostRoute
		p.routeLost = lostRoute || p.routeLost && p.due > 0
		if !majorityIsRouted || !majorityWasFit && !p.routeLost {
			p.cancel()
		}
		if !majorityIsRouted || !now.Up.Has(node) && !lostRoute || now.Leaving.Has(node) {
			p.excuse(c)
		}
		p.tick(now.Unfit.Has(node) && d.settling == 0 || lostRoute, c)
		now.Blames.AddIf(p.ticks > c.memoryTicks(), node)
		now.Unstable.AddIf(d.isAtFault(node, now), node)
	}
	// If this node is at fault, its opinion of the others is unreliable, so its own blames do not
	// count.
	atFault := now.Unstable.Has(d.self)
	if !atFault {
		now.Unstable |= now.Blames
	}

	// If this node has just come to be at fault, it has had a lapse, even if only the peers have seen
	// it. So its time to recover starts again. That does not apply while it is excused, as just after
	// its boot, because the blame may then be for an old lapse.
	own := &d.penalties[d.self]
	newBlame := atFault && !d.Verdict().Unstable.Has(d.self) && own.excused+d.settling == 0
	d.recovering = max(d.recovering-1, 0)
	if own.due > 0 || newBlame {
		d.recovering = c.recoveryTicks()
	}
	now.Degraded = atFault && d.recovering > 0
}

// hasRestart reports whether a recovery probe has just revealed a boot. Suppose that node 0 depends
// on node 2 as a relay, and node 2 crashes and returns at once. Node 0 is then unfit for a moment,
// while node 2 still counts as fit by its last heartbeat. That is no lapse of node 0.
func (d *Detector) hasRestart() bool {
	for node := range d.members.All {
		if d.penalties[node].isNewBoot(d.incarnations[node].Load()) {
			return true
		}
	}
	return false
}

// isAtFault reports whether a node blames itself, or a majority does. The majority counts even if
// this node does not blame that node itself. This node's penalties may be too low, because it has
// just restarted or because a fast clock has drained them early.
func (d *Detector) isAtFault(node wire.ReplicaID, now *Verdict) bool {
	var blamers Nodes
	for other := range now.Up.All {
		blamers.AddIf(Nodes(d.LastReport(other).Blames).Has(node), other)
	}
	return blamers.Has(node) || d.isMajority(blamers)
}
