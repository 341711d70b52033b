package nodes

import (
	"encoding/binary"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// packet is a frame under way. from and to are -1 and below for clients.
type packet struct {
	from, to int
	command  wire.Command
	parcel
	// damaged says that a fault has changed it: it must not be taken for a good one.
	damaged bool
	flight  *flight
}

// ofClient says that it is a request or a reply, on whatever part of its way.
func (p *packet) ofClient() bool {
	return p.command == wire.CommandRequest || p.command == wire.CommandReply
}

// delayMaxTicks is how long a frame takes that an injected fault slows down.
const delayMaxTicks = 300

// send puts a frame of a process on its way.
func (s *simulation) send(p packet) {
	s.result.Frames++
	if p.frame != nil {
		_, _ = s.digest.Write(p.frame.bytes[:needleBytes]) // Its checksums stand for the rest.
	}
	if s.lost(&p) {
		return
	}
	s.carry(eventPacket, p, p.to)
}

// carry schedules the arrival of a frame, or of two: but not of what a process has passed on for a
// client, which no connection doubles (broker.Network).
func (s *simulation) carry(kind eventKind, p packet, to int) {
	s.transmit(kind, p, to)
	if p.ofClient() && p.from >= 0 && p.to >= 0 {
		s.result.Brokers[brokerPassedOn]++
	} else if s.inject(s.chances.packets, "duplicate", p.site(), s.plan.rates.Duplicate, 1000) {
		s.transmit(kind, p, to)
	}
}

// lost says that a frame does not even get under way.
func (s *simulation) lost(p *packet) bool {
	rate := s.plan.rates.Lose
	if s.plan.season == SeasonFlooded && p.command == wire.CommandCheckpointChunk {
		rate *= 700 // The WAL fills before a state transfer succeeds.
	}
	if s.inject(s.chances.packets, "lose", p.site(), rate, 1000) {
		return true
	}
	f := &s.network.filtered
	if s.schedule.Now < f.until && p.from == f.from && p.to == f.to && p.command == f.command {
		s.result.Injected["filtered"]++
		return true
	}
	return false
}

// transmit schedules the arrival of a frame at a process or at a client.
func (s *simulation) transmit(kind eventKind, p packet, to int) {
	chance, now := s.chances.packets, s.schedule.Now
	delay := s.delay(&p)
	if s.inject(chance, "corrupt", p.site(), s.plan.rates.Corrupt, 1000) {
		p.frame, p.damaged = &frame{bytes: p.encode()}, true
		bit := chance.IntN(8 * len(p.frame.bytes))
		p.frame.bytes[bit/8] ^= 1 << (bit % 8)
	}
	if kind == eventPacket && p.from >= 0 {
		if clog := s.network.clogged[p.from][to]; clog > now+delay {
			delay = clog - now + chance.Between(0, 5)
			s.result.Injected["clogged"]++
		}
		if !p.ofClient() || s.plan.front.crowding {
			p.flight = s.board(p.from, to)
		}
	}
	s.schedule.After(delay, event{kind: kind, process: to, packet: p})
}

// delay is how many ticks a frame takes.
func (s *simulation) delay(p *packet) int {
	chance := s.chances.packets
	delay := s.plan.shape.packetMin
	if mean := s.plan.shape.packetMean; mean > 0 {
		delay += chance.geometric(mean)
	}
	if s.inject(chance, "delay", p.site(), s.plan.rates.Delay, 1000) {
		delay = chance.Skewed(delayMaxTicks)
	}
	return delay
}

// board takes a frame onto a link. If the link is full one of its frames is dropped, any.
func (s *simulation) board(from, to int) *flight {
	link := &s.network.underWay[from][to]
	f := &flight{}
	if !s.healed && len(*link) >= s.plan.shape.linkCapacity {
		i := s.chances.packets.IntN(len(*link))
		(*link)[i].dropped = true
		(*link)[i] = f
		s.result.Injected["overflow"]++
		return f
	}
	*link = append(*link, f)
	return f
}

// landed takes a frame off its link, and reports whether it arrives.
func (s *simulation) landed(p *packet) bool {
	if p.flight == nil {
		return true
	}
	link := &s.network.underWay[p.from][p.to]
	if i := slices.Index(*link, p.flight); i >= 0 {
		last := len(*link) - 1
		(*link)[i] = (*link)[last]
		*link = (*link)[:last]
	}
	return !p.flight.dropped
}

// decode returns what a frame says, nil if it was damaged on the way (R20).
func (s *simulation) decode(p *packet) wire.Message {
	m, err := p.open()
	switch {
	case p.damaged && err == nil:
		s.fail(FailCorruption, "a corrupt %s was accepted", m.Command())
	case p.damaged:
		s.result.Injected["corrupt_dropped"]++
	case err != nil:
		s.fail(FailInternal, "a frame of %d was refused: %v", p.from, err)
	default:
		s.delivered[m.Command()]++
		if s.healed && p.command == wire.CommandCheckpointChunk {
			s.healedChunks++
		}
		return m
	}
	return nil
}

// arrive hands a frame to the process that it reaches.
func (s *simulation) arrive(p *process, e *event) {
	from := e.packet.from
	if p.later(e) || !s.landed(&e.packet) {
		return
	}
	if !p.up || from >= 0 && s.network.blocked[from][p.id] || from < 0 && s.network.cut[p.id] {
		return
	}
	if s.schedule.Now < p.deafUntil {
		return
	}
	m := s.decode(&e.packet)
	if m == nil {
		return
	}
	if !p.has(m.GroupID()) {
		if from >= 0 { // The node may have to relay it.
			p.broker.Receive(wire.ReplicaID(from), m)
		}
		return
	}
	if request, ok := m.(*wire.Request); ok && from < 0 {
		p.hosted[m.GroupID()].Ask(request, p)
		return
	}
	if p.forge(p.hostOf(m.GroupID()), &e.packet, m); !p.up {
		return
	}
	p.serving = serving{asked: e.packet.command == wire.CommandRequestPrepares}
	p.broker.Receive(wire.ReplicaID(from), m)
	p.serving.asked = false
}

// sendReply sends a reply to the client that waits for it.
func (s *simulation) sendReply(p *process, m *wire.Reply) {
	s.fold(m)
	c := s.clients[clientOf(m.Client)]
	reply := packet{from: p.id, to: -1 - c.place, command: m.Command(), parcel: parcelOf(m.Client, m)}
	if s.network.cut[p.id] || s.lost(&reply) {
		return
	}
	s.carry(eventReply, reply, c.place)
}

// fold takes into the digest who is told what.
func (s *simulation) fold(m *wire.Reply) {
	b := s.folded[:0]
	for _, word := range [...]uint64{
		m.Client.Lo, uint64(m.Number), uint64(m.Op), uint64(m.View)<<32 | uint64(m.Status),
		xxh3.Hash(m.Body),
	} {
		b = binary.LittleEndian.AppendUint64(b, word)
	}
	_, _ = s.digest.Write(b) // it never fails
	s.folded = b
}

func (s *simulation) arriveReply(e *event) {
	if m, ok := s.decode(&e.packet).(*wire.Reply); ok {
		s.clients[e.process].onReply(m)
	}
}

// request sends a client's request.
func (s *simulation) request(client, to int, what parcel) {
	s.result.Frames++
	p := packet{from: -1 - client, to: to, command: wire.CommandRequest, parcel: what}
	if s.lost(&p) {
		return
	}
	s.carry(eventPacket, p, to)
}
