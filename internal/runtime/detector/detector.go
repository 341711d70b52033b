package detector

import (
	"cmp"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// memoryTimeouts is for how many timeouts the detector holds a failure against a node or a link.
// One that returns for a shorter time is likely to fail again.
const memoryTimeouts = 20

// Times are the detector's periods, in ticks.
type Times struct {
	// Interval is the period of heartbeats. A peer is down at most Timeout after it has failed.
	Interval, Timeout int
	// Pause is the longest pause of a node that its clients do not mind.
	Pause int
}

// slowTicks is the unit of the limits beyond which a link, a disk or a process is slow. It is an
// interval, unless the ticks are so short that the noise of a busy machine would exceed that.
func (c Times) slowTicks() int { return max(c.Interval, c.Pause*2/3) }

// gapTicks is the silence that shows a missed heartbeat.
func (c Times) gapTicks() int { return c.slowTicks() * 3 / 2 }

// linkTicks is the silence that ends a link. It is shorter than the timeout, so that a relay can
// replace a broken link before any view changes.
func (c Times) linkTicks() int { return max(2*c.Interval, min(3*c.Interval, c.Timeout/2)) }

// graceTicks is how long a peer stays up without a route. Nodes have last heard a failed peer up to
// one interval apart, and a view change needs the verdict of the last of them.
func (c Times) graceTicks() int { return max(c.Timeout-c.Interval-c.linkTicks(), 0) }

func (c Times) memoryTicks() int { return memoryTimeouts * c.Timeout }

// Detector is the failure detector of one node. One goroutine at a time calls [Detector.Tick],
// [Detector.Elapsed], [Detector.Packets] and [Detector.Probes]. Any goroutine may call the others.
type Detector struct {
	self    wire.ReplicaID
	members Nodes
	times   Times
	// heard has the peers from which something has arrived directly since the last tick.
	heard      atomic.Uint32
	reports    [vsr.ReplicaCountMax]atomic.Pointer[wire.Heartbeat]
	roundTrips [vsr.ReplicaCountMax]atomic.Pointer[roundTrips]
	verdict    atomic.Pointer[Verdict]
	nodes      [vsr.ReplicaCountMax]history
	// symptom is for how many more ticks this node remembers its own pause, slow write or interrupted
	// link.
	symptom       int
	interruptions interruptions
}

// history is what the detector remembers of one node. All numbers are ticks.
type history struct {
	// met reports that the node has had a link or a route in this boot.
	met bool
	// silent counts since something arrived directly, unrouted since the node had a route, and
	// disconnected since this node had a connection to it.
	silent, unrouted, disconnected int
	// unlinked counts since the node had a link. unreliable is how much longer the last break counts.
	unlinked, unreliable int
	// bypassed counts how long only a relay has reached the node. avoidLink is how much longer a
	// relay is preferred even if the link works.
	bypassed, avoidLink int
	// working counts how long the node has had a route and a disk that answers. Each failure adds to
	// blame, which decays with time.
	working, blame int
	// gaps grows with each missed heartbeat, and decays with time.
	gaps   int
	delays delays
	losses losses
	// flowing counts since the link was last interrupted. jitter grows with each of its delays, and
	// decays with time.
	flowing, jitter int
	// congested and remote count how long the node has been so.
	congested, remote int
	// waiting counts how long the node's disk has been slow. waits grows with each such wait, and
	// decays with time.
	waiting, waits int
}

// New returns the detector of a node. Call [Detector.Start] before the first tick.
func New(self wire.ReplicaID) *Detector {
	d, first := &Detector{self: self}, &Verdict{}
	for node := range d.reports {
		first.Via[node] = wire.ReplicaID(node)
		d.reports[node].Store(&wire.Heartbeat{})
	}
	d.verdict.Store(first)
	return d
}

// Start sets the times and the members. All of these are up at first.
func (d *Detector) Start(times Times, members Nodes) {
	d.times = times
	d.SetMembers(members)
	first := *d.Verdict()
	first.Up = members
	d.verdict.Store(&first)
}

// SetMembers changes the nodes that are watched, between two ticks. A new one is down until it has
// a route.
func (d *Detector) SetMembers(members Nodes) {
	for node := range (members &^ d.members).All {
		// A peer is not heard yet, and gets the whole timeout to connect.
		d.nodes[node] = history{silent: d.times.linkTicks(), unrouted: -d.times.linkTicks()}
	}
	for node := range (d.members &^ members).All {
		d.reports[node].Store(&wire.Heartbeat{})
		d.roundTrips[node].Store(nil)
	}
	d.members = members
}

// LastReport returns the last heartbeat of a node, which is empty before the first.
func (d *Detector) LastReport(node wire.ReplicaID) *wire.Heartbeat { return d.reports[node].Load() }

// Heard notes that bytes have arrived directly from a peer.
func (d *Detector) Heard(from wire.ReplicaID) {
	if bit := uint32(Only(from)); d.heard.Load()&bit == 0 {
		d.heard.Or(bit)
	}
}

// Report notes a node's heartbeat, direct or relayed. This node's own state is reported likewise.
func (d *Detector) Report(from wire.ReplicaID, m *wire.Heartbeat) { d.reports[from].Store(m) }

// Verdict returns the conclusions of the last tick. The caller must not change them.
func (d *Detector) Verdict() *Verdict { return d.verdict.Load() }

// Tick lets one tick pass, and reports whether the verdict has changed. connected has the peers to
// which this node has a connection. mayRelay allows routes by way of a third node.
func (d *Detector) Tick(connected Nodes, mayRelay bool) bool {
	now := Verdict{Via: d.Verdict().Via}
	heard, self := Nodes(d.heard.Swap(0)), d.self
	for node := range d.members.All {
		report, h := d.reports[node].Load(), &d.nodes[node]
		h.silent = since(h.silent, heard.Has(node))
		h.disconnected = since(h.disconnected, connected.Has(node))
		now.Hears.AddIf(node != self && h.silent <= d.times.linkTicks(), node)
		now.Deaf.AddIf(now.Hears.Has(node) && !Nodes(report.Hears).Has(self), node)
		now.Links.AddIf((now.Hears &^ now.Deaf & connected).Has(node), node)
		now.Leaving.AddIf(report.Leaving, node)
		now.Stalled.AddIf(report.DiskStalled, node)
		now.Short.AddIf(report.DiskShort, node)
	}
	d.judgeRemoteness(&now)
	for node := range d.members.All {
		relay := node
		if mayRelay && node != self {
			relay = d.relayFor(node, &now)
		}
		d.judge(node, relay, &now)
	}
	d.judgeCongestion(&now)
	d.judgeOwnLinks(&now)
	d.judgeBreaks(&now)
	d.judgeSelf(&now)
	if now == *d.Verdict() {
		return false
	}
	d.verdict.Store(new(now))
	return true
}

// since advances a count of the ticks since something last happened.
func since(ticks int, happened bool) int {
	if happened {
		return 0
	}
	return ticks + 1
}

// relayFor returns a peer that has links to both this node and the given one, or else that node
// itself. It prefers a peer whose links are good now, and then one without recent trouble. A late
// relay would make the nodes at both ends look congested.
func (d *Detector) relayFor(node wire.ReplicaID, now *Verdict) wire.ReplicaID {
	var relays, prompt, lossless Nodes
	for relay := range (now.Links &^ Only(node)).All {
		relays.AddIf(Nodes(d.reports[relay].Load().Links).Has(node), relay)
		late := d.Verdict().Late.Has(relay) || Nodes(d.reports[relay].Load().Late).Has(node)
		prompt.AddIf(relays.Has(relay) && !late, relay)
		lossless.AddIf(relays.Has(relay) && d.avoidsLoss(node, relay), relay)
	}
	fallback := node
	for relay := range cmp.Or(lossless, prompt, relays).All {
		if h := &d.nodes[relay]; h.blame == 0 && h.avoidLink == 0 {
			return relay
		}
		if fallback == node || d.nodes[relay].blame < d.nodes[fallback].blame {
			fallback = relay
		}
	}
	return fallback
}

// judge adds a node's route and state to a verdict that has the links already.
func (d *Detector) judge(node, relay wire.ReplicaID, now *Verdict) {
	c, h := d.times, &d.nodes[node]
	linked := node == d.self || now.Links.Has(node)
	routed := linked || relay != node
	h.met = h.met || routed
	h.unrouted = since(h.unrouted, routed)

	// The kernel closes the connections of a process that has ended, so no timeout is needed.
	ended := h.met && !routed && min(h.disconnected, h.silent) > c.Interval/2
	up := h.unrouted <= c.graceTicks() && !ended && (routed || d.Verdict().Up.Has(node))
	now.Up.AddIf(up, node)
	d.judgeDelays(node, routed, now)

	h.bypassed = since(h.bypassed, linked || !routed)
	switch {
	case !up:
		h.avoidLink = 0
	case h.bypassed > 2*c.Interval: // A new link may have to wait one interval for a heartbeat.
		h.avoidLink = c.memoryTicks()
	case d.avoidsLoss(node, relay) && d.isLate(node):
		h.avoidLink = c.memoryTicks()
	default:
		h.avoidLink = max(h.avoidLink-1, 0)
	}
	now.Bypassed.AddIf(h.avoidLink > 0, node)
	now.Via[node] = node
	if !linked || h.avoidLink > 0 {
		now.Via[node] = relay
	}

	// While two nodes connect, their link can come and go within a few ticks. That is no failure.
	// Neither is a short loss of the route while all links are bad.
	works := (routed || up && !d.Verdict().Steady) && !now.Stalled.Has(node)
	if !works && h.working > c.Interval/2 && !now.Leaving.Has(node) {
		h.blame = min(h.blame+c.memoryTicks(), 3*c.memoryTicks())
	}
	h.working, h.blame = since(h.working, !works), max(h.blame-1, 0)
	// When all links slow down at once, a node stands out until the other reports arrive.
	h.congested = since(h.congested, !d.Verdict().Congested.Has(node))
	slow := d.hasSlowDisk(node, now) || h.congested > c.Interval/2
	if d.missesHeartbeats(node, now.Links.Has(node)) || slow {
		h.blame = max(h.blame, 2*c.memoryTicks())
	}
	now.Blames.AddIf(h.blame > c.memoryTicks(), node)
	// To a node that keeps pausing or losing its links, all others seem to fail.
	credible := node == d.self || !d.isAtFault(d.self)
	now.Unstable.AddIf(credible && now.Blames.Has(node) || d.isAtFault(node), node)
}

// isAtFault reports whether a node blames itself, or most nodes do. This node may know less than
// they do, because it has just restarted or because a fast clock has shortened its memory.
func (d *Detector) isAtFault(node wire.ReplicaID) bool {
	var blamers Nodes
	for other := range (d.members & d.Verdict().Up).All {
		blamers.AddIf(Nodes(d.reports[other].Load().Blames).Has(node), other)
	}
	return blamers.Has(node) || d.isMajority(blamers)
}
