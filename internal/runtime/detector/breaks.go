package detector

import "github.com/viewstamp/viewstamp/impl/wire"

// A relay replaces a broken link only after a stall. If one link keeps failing, its messages stay
// with the relay. If the links of a node fail in turn, no route lasts, and each break stalls that
// node's groups again although it never goes down. Only the node itself sees all of these breaks.

// judgeBreaks blames this node when a further link breaks, if its links that have not failed lately
// lead to no majority.
func (d *Detector) judgeBreaks(now *Verdict) {
	c := d.times
	var breaking, unreliable Nodes
	for peer := range (d.members &^ Only(d.self)).All {
		h := &d.nodes[peer]
		h.unlinked = since(h.unlinked, now.Links.Has(peer))
		// If the peer itself has failed, the others need a moment to report that.
		breaking.AddIf(h.met && h.unlinked > c.Interval/2 && h.unlinked <= c.Timeout, peer)
		switch {
		case !now.Up.Has(peer) && h.unlinked <= c.Timeout: // The peer has failed, and not the link.
			h.unreliable = 0
		case h.bypassed > 0 && h.working > c.linkTicks(): // A new peer may have a relay before its link.
			h.unreliable = c.memoryTicks()
		default:
			h.unreliable = max(h.unreliable-1, 0)
		}
		unreliable.AddIf(h.unreliable > 0, peer)
	}
	if breaking == 0 || unreliable&^breaking == 0 {
		return
	}
	reliable := now.Links&^unreliable | Only(d.self)
	if !d.isMajority(reliable) && d.othersAreLinked(now) {
		own := &d.nodes[d.self]
		own.blame = max(own.blame, 2*c.memoryTicks())
	}
}

// othersAreLinked reports whether most nodes have uninterrupted links to a majority, all without
// this node. One such node is not enough, because it may be the centre of a star.
func (d *Detector) othersAreLinked(now *Verdict) bool {
	var linked Nodes
	others := now.Up &^ Only(d.self)
	for peer := range others.All {
		interrupted := d.atEitherEnd(peer, now, now.Interrupted,
			func(m *wire.Heartbeat) uint8 { return m.Interrupted })
		linked.AddIf(d.isMajority(others&d.neighboursOf(peer, now)&^interrupted), peer)
	}
	return now.Steady && d.isMajority(linked)
}
