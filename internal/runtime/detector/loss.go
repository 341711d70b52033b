package detector

import "github.com/viewstamp/viewstamp/impl/wire"

// A link retransmits so soon that lost packets hardly show in its round trips. Clients with the
// kernel's usual timeouts still wait for seconds at such a node. The detector therefore reads the
// kernel's packet counts, and treats a link that keeps losing packets like one with a mild delay.
//
// An idle link sends too few packets to show its loss, and would make the busy ones stand out. A
// node that has lost a packet therefore probes all its links with more heartbeats.

const (
	// deliveriesPerLoss is how many delivered packets make up for a lost one.
	deliveriesPerLoss = 25
	// lossesPerBurst is how many losses count between two deliveries. A longer burst is an outage or
	// a full queue, and those have rules of their own.
	lossesPerBurst = 2
	// lossesTolerated is how many losses a link may have that it has not made up for.
	lossesTolerated = 3
	// probesPerInterval is how many heartbeats a node sends in an interval while it probes.
	probesPerInterval = 5
)

// lossTicks is the time that makes up for a lost packet.
func (c Times) lossTicks() int { return 10 * c.slowTicks() }

// losses is what the detector remembers of the packets to one peer.
type losses struct {
	// delivered and lost are the connection's counts at the last delivery.
	delivered, lost int
	// weight grows with each loss, and decays with each delivery and each tick.
	weight int
	// unsteady is for how many more ticks the link counts as unsteady.
	unsteady int
}

// Packets notes, before a tick, how many packets the present connection to a peer has delivered and
// lost. The count of losses falls if a retransmission turns out to be needless.
func (d *Detector) Packets(peer wire.ReplicaID, delivered, lost int) {
	l, unit := &d.nodes[peer].losses, d.times.lossTicks()
	if delivered == l.delivered {
		return
	}
	if sameConnection := delivered > l.delivered; sameConnection {
		l.weight += unit * min(lost-l.lost, lossesPerBurst)
		l.weight -= unit * (delivered - l.delivered) / deliveriesPerLoss
		l.weight = min(max(l.weight, 0), 3*lossesTolerated*unit)
	}
	l.delivered, l.lost = delivered, lost
}

func (l *losses) tick(c Times) {
	l.weight, l.unsteady = max(l.weight-1, 0), max(l.unsteady-1, 0)
	if l.weight > c.lossTicks() {
		l.unsteady = 2 * c.Timeout
	}
}

func (l *losses) frequent(c Times) bool { return l.weight > lossesTolerated*c.lossTicks() }

// avoidsLoss reports whether the link to a peer has lost packets lately, while both links of the
// way through a relay are steady.
func (d *Detector) avoidsLoss(peer, relay wire.ReplicaID) bool {
	if relay == peer || d.nodes[peer].losses.unsteady == 0 {
		return false
	}
	late, unsteady := d.badLinksOf(relay, d.Verdict())
	return (late|unsteady)&(Only(d.self)|Only(peer)) == 0
}

// isLate reports whether either end finds the link to a peer late.
func (d *Detector) isLate(peer wire.ReplicaID) bool {
	late, _ := d.badLinksOf(d.self, d.Verdict())
	return late.Has(peer)
}

// Probes returns the peers to which the node should send an additional heartbeat at this tick. It
// spares a link whose loss is beyond doubt, because such a link has little bandwidth left.
func (d *Detector) Probes(tick uint64) Nodes {
	c, peers := d.times, d.members&^Only(d.self)
	var losing, spared Nodes
	for peer := range peers.All {
		weight := d.nodes[peer].losses.weight
		losing.AddIf(weight > 0, peer)
		spared.AddIf(weight > 2*lossesTolerated*c.lossTicks(), peer)
	}
	if losing == 0 || tick%uint64(max(c.slowTicks()/probesPerInterval, 1)) != 0 {
		return 0
	}
	return peers &^ spared
}
