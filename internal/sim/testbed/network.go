package testbed

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// delayTicksMax is the longest time that a delayed packet takes.
const delayTicksMax = 300

// NetworkRates say how often each fault of the network happens.
type NetworkRates struct {
	Lose, Duplicate, Delay, Corrupt int // per 1,000 packets
	Partition, Clog, Filter         int // per [RateTicks]
}

// Packet is a message in flight.
type Packet struct {
	// From and To number the nodes from 0 upwards, and the clients from -1 downwards.
	From, To int
	Command  wire.Command
	Payload
	// Damaged reports that a fault has changed the packet. The codec must refuse it.
	Damaged bool
	flight  *flight
	// between has the [members.Member].Since of the sender, and that which it expects of the receiver.
	between [2]uint64
}

// flight is a packet's place on a link. A dropped packet never arrives.
type flight struct{ dropped bool }

// Site returns the packet as the site of a fault.
func (p *Packet) Site() Site { return Site{true, p.Command, p.From, p.To} }

// OfClient reports whether the packet is a request or a reply, on any part of its way.
func (p *Packet) OfClient() bool {
	return p.Command == wire.CommandRequest || p.Command == wire.CommandReply
}

// Forwarded reports whether one node passes a request or a reply to another.
func (p *Packet) Forwarded() bool { return p.OfClient() && p.betweenNodes() }

func (p *Packet) betweenNodes() bool { return p.From >= 0 && p.To >= 0 }

// Network carries the packets of a cluster.
type Network struct {
	// Blocked[from][to] loses the packets that arrive over a link.
	Blocked Links
	// Latency[from][to] is added to the ticks that each packet of a link takes.
	Latency [NodesMax][NodesMax]int
	// ClientsCut[node] loses the packets between a node and the clients.
	ClientsCut [NodesMax]bool
	// NoticedAt is the tick from which the nodes know which links are blocked.
	NoticedAt int
	// OnChange, if it is set, is told of each partition, clog and filter.
	OnChange func(kind string, numbers ...int)

	cluster *Cluster
	// partitioned does not change before the tick stableUntil.
	partitioned bool
	stableUntil int
	// clogged[from][to] is the tick until which a link holds its packets back.
	clogged [NodesMax][NodesMax]int
	// filter loses all packets of one command on one link, until a tick.
	filter struct {
		from, to, until int
		command         wire.Command
	}
	inFlight [NodesMax][NodesMax][]*flight
}

// Connected reports whether a node believes that it reaches another. A crash is known at once, and
// a partition after a while.
func (n *Network) Connected(from, to int) bool {
	noticed := n.cluster.now() >= n.NoticedAt
	broken := n.Blocked[from][to] || n.Blocked[to][from]
	nodes := n.cluster.nodes
	return to < len(nodes) && nodes[to].Up && !(noticed && broken) &&
		acquainted(nodes[from], nodes[to])
}

// Send schedules the arrival of a packet, and reports false if the packet is lost at once. Any
// packet may be duplicated, except a forwarded one: the runtime relies on that of its connections.
func (n *Network) Send(p Packet) bool {
	if p.betweenNodes() && !n.cluster.address(&p) {
		return false
	}
	if p.To < 0 && n.ClientsCut[p.From] || n.Loses(&p) {
		return false
	}
	n.transmit(p)
	if !p.Forwarded() && n.inject("duplicate", &p, n.cluster.config.Rates.Duplicate) {
		n.transmit(p)
	}
	return true
}

func (n *Network) inject(kind string, p *Packet, rate int) bool {
	config := &n.cluster.config
	return rate != 0 && config.Injector.Inject(config.Packets, kind, p.Site(), rate, 1000)
}

// Loses decides whether a packet is lost as it is sent.
func (n *Network) Loses(p *Packet) bool {
	config := &n.cluster.config
	rate := config.Rates.Lose
	if p.Command == wire.CommandCheckpointChunk {
		rate *= max(1, config.Shape.ChunkLoss)
	}
	if n.inject("lose", p, rate) {
		return true
	}
	f := &n.filter
	if n.cluster.now() < f.until && p.From == f.from && p.To == f.to && p.Command == f.command {
		config.Injector.Count("filtered")
		return true
	}
	return false
}

// Delay decides how many ticks a packet takes.
func (n *Network) Delay(p *Packet) int {
	config := &n.cluster.config
	delay := config.Shape.PacketMin + config.Packets.geometric(config.Shape.PacketMean)
	if n.inject("delay", p, config.Rates.Delay) {
		delay = config.Packets.Skewed(delayTicksMax)
	}
	return delay
}

// geometric draws from the exponential distribution in whole ticks.
func (r Random) geometric(mean int) int {
	n := 0
	for n < 20*mean && r.IntN(mean+1) < mean {
		n++
	}
	return n
}

// transmit schedules the arrival of one copy of a packet.
func (n *Network) transmit(p Packet) {
	config, now := &n.cluster.config, n.cluster.now()
	delay := n.Delay(&p)
	if n.inject("corrupt", &p, config.Rates.Corrupt) {
		p.Frame, p.Damaged = &Frame{Bytes: p.encode()}, true
		bit := config.Packets.IntN(8 * len(p.Frame.Bytes))
		p.Frame.Bytes[bit/8] ^= 1 << (bit % 8)
	}
	if p.betweenNodes() {
		delay += n.Latency[p.From][p.To]
		if until := n.clogged[p.From][p.To]; until > now+delay {
			delay = until - now + config.Packets.Between(0, 5)
			config.Injector.Count("clogged")
		}
		if !p.OfClient() || config.Shape.ClientsFillLinks {
			p.flight = n.enterLink(p.From, p.To)
		}
	}
	config.Schedule.After(delay, Event{kind: eventPacket, packet: p})
}

// enterLink takes a place on a link. A full link drops one of its packets at random.
func (n *Network) enterLink(from, to int) *flight {
	config, link, f := &n.cluster.config, &n.inFlight[from][to], &flight{}
	if len(*link) >= config.Shape.LinkCapacity && !config.Injector.Healed() {
		i := config.Packets.IntN(len(*link))
		(*link)[i].dropped = true
		(*link)[i] = f
		config.Injector.Count("overflow")
		return f
	}
	*link = append(*link, f)
	return f
}

// leaveLink frees the place of a packet, and reports whether the packet arrives.
func (n *Network) leaveLink(p *Packet) bool {
	if p.flight == nil {
		return true
	}
	link := &n.inFlight[p.From][p.To]
	if i := slices.Index(*link, p.flight); i >= 0 {
		last := len(*link) - 1
		(*link)[i] = (*link)[last]
		*link = (*link)[:last]
	}
	return !p.flight.dropped
}

// deliver hands a packet to its receiver, if that can hear it.
func (n *Network) deliver(e *Event) {
	p := &e.packet
	if p.To < 0 {
		n.cluster.config.ReceiveAtClient(p)
		return
	}
	node := n.cluster.nodes[p.To]
	if node.postpone(e) || !n.leaveLink(p) {
		return
	}
	blocked := n.ClientsCut[p.To]
	if p.From >= 0 {
		blocked = n.Blocked[p.From][p.To] || node.Up && !node.admits(p)
	}
	if node.Up && !blocked && n.cluster.now() >= node.DeafUntil {
		node.process.Receive(p)
	}
}
