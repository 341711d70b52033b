package detector

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

var times = Times{Interval: 20, Timeout: 150, Slow: 40}

// link is one direction between two nodes.
type link = [2]wire.ReplicaID

// cluster is detectors that exchange heartbeats as nodes do: at each interval and each change.
type cluster struct {
	nodes []*Detector
	// reports has what each node says of its disk and its shutdown.
	reports []wire.Heartbeat
	// cut loses what one node sends to another, and delay holds it up for some ticks.
	cut   map[link]bool
	delay map[link]int
	// full has the links that are full of messages, with the bytes that they deliver in a tick.
	full map[link]int
	// dead nodes have closed their connections. paused nodes neither tick nor receive.
	dead, paused Nodes
	// reset has the nodes to which no peer has a connection.
	reset    Nodes
	ticks    int
	tickedAt [7]int
	inFlight []packet
}

// packet is a heartbeat on its way.
type packet struct {
	from, to wire.ReplicaID
	report   *wire.Heartbeat
	relayed  bool
	// arrival is the first tick at which it can be received.
	arrival   int
	roundTrip int
}

func newCluster() *cluster { return newClusterOf(3) }

func newClusterOf(count int) *cluster {
	c := newIdleCluster(count)
	c.pass(times.Timeout)
	return c
}

// newIdleCluster returns a cluster before its first tick.
func newIdleCluster(count int) *cluster {
	c := &cluster{
		reports: make([]wire.Heartbeat, count), cut: map[link]bool{}, delay: map[link]int{},
		nodes: make([]*Detector, count),
	}
	for node := range wire.ReplicaID(count) {
		c.boot(node)
	}
	return c
}

func (c *cluster) boot(node wire.ReplicaID) {
	all := members.Below(len(c.nodes))
	c.nodes[node], c.tickedAt[node] = New(node), c.ticks
	c.nodes[node].Start(times, all, all)
	c.dead &^= Only(node)
}

func (c *cluster) pass(ticks int) {
	for range ticks {
		c.ticks++
		for node := range (members.Below(len(c.nodes)) &^ c.dead &^ c.paused).All {
			d := c.nodes[node]
			d.Elapsed(c.ticks - c.tickedAt[node])
			c.tickedAt[node] = c.ticks
			c.observeTraffic(node)
			if d.Tick(^c.dead&^c.reset, true) || c.ticks%times.Interval == 0 {
				c.broadcast(node)
			}
		}
		c.inFlight = slices.DeleteFunc(c.inFlight, c.deliver)
	}
}

func (c *cluster) observeTraffic(node wire.ReplicaID) {
	d := c.nodes[node]
	for peer := range members.Below(len(c.nodes)).All {
		in, out := c.full[link{peer, node}], c.full[link{node, peer}]
		if in > 0 && !c.paused.Has(peer) {
			d.Heard(peer)
		} else {
			in = 0
		}
		arrived := d.routes[peer].flow.arrived + uint64(in)
		d.Observe(peer, Traffic{Arrived: arrived, Receiving: in > 0, Backlog: out > 0})
	}
}

func (c *cluster) broadcast(from wire.ReplicaID) {
	report, now := c.reports[from], c.nodes[from].Verdict()
	now.Describe(&report)
	c.nodes[from].Report(from, &report)
	for to := range (members.Below(len(c.nodes)) &^ Only(from)).All {
		there, back, via := link{from, to}, link{to, from}, now.Via[to]
		if !c.cut[there] {
			c.inFlight = append(c.inFlight,
				packet{from, to, &report, false, c.ticks + c.delay[there], c.delay[there] + c.delay[back]})
		}
		first, second := link{from, via}, link{via, to}
		if via != to && !c.cut[first] && !c.cut[second] && !(c.dead | c.paused).Has(via) {
			delay := c.delay[first] + c.delay[second]
			c.inFlight = append(c.inFlight, packet{from, to, &report, true, c.ticks + delay, 2 * delay})
		}
	}
}

// deliver reports whether a packet has arrived.
func (c *cluster) deliver(p packet) bool {
	if p.arrival > c.ticks || c.paused.Has(p.to) {
		return false
	}
	d := c.nodes[p.to]
	if !p.relayed {
		d.Heard(p.from)
	}
	d.Report(p.from, p.report)
	d.RoundTrip(p.from, p.roundTrip+c.ticks-p.arrival)
	return true
}

// isolate cuts or restores the links of node 2.
func (c *cluster) isolate(inbound, outbound bool) {
	const node = 2
	for peer := range wire.ReplicaID(len(c.nodes)) {
		c.cut[link{peer, node}] = inbound && peer != node
		c.cut[link{node, peer}] = outbound && peer != node
	}
}

// slowDown delays what a node sends and receives.
func (c *cluster) slowDown(node wire.ReplicaID, ticks int) {
	for peer := range wire.ReplicaID(len(c.nodes)) {
		c.delay[link{peer, node}], c.delay[link{node, peer}] = ticks, ticks
	}
}

func (c *cluster) at(node int) *Verdict { return c.nodes[node].Verdict() }
