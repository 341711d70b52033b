package nodes

import (
	"encoding/binary"
	"fmt"

	"github.com/zeebo/xxh3"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
)

// encodedClientsOneIn saves time. Only one client in so many has its requests and replies encoded
// as frames, as a server does when it forwards them. Those of the others travel as Go values.
const encodedClientsOneIn = 16

// payloadOf returns a client's request, or a reply to it, as the network carries it.
func payloadOf(client wire.ClientID, m wire.Message) testbed.Payload {
	if clientOf(client)%encodedClientsOneIn == 0 {
		return testbed.Payload{Frame: testbed.Encode(m)}
	}
	return testbed.Payload{Plain: m}
}

// send adds a packet of a process to the run's digest, and passes it to the network.
func (s *simulation) send(p testbed.Packet) {
	s.result.Frames++
	if p.Frame != nil {
		_, _ = s.digest.Write(p.Frame.Bytes[:framePrefixBytes]) // The checksums cover the rest.
	}
	if s.network.Send(p) && p.Forwarded() {
		s.result.Brokers[brokerPassedOn]++
	}
}

// hashLinkChange adds a partition, clog or filter to the digest of the network's faults.
func (s *simulation) hashLinkChange(kind string, numbers ...int) {
	_, _ = fmt.Fprint(s.linkDigest, s.schedule.Now, kind, numbers) // It never fails.
}

// decode returns the message in a packet, or nil if the packet was corrupted. The codec must refuse
// exactly the corrupted packets (R20).
func (s *simulation) decode(p *testbed.Packet) wire.Message {
	m, err := p.Open()
	switch {
	case p.Damaged && err == nil:
		s.fail(FailCorruption, "a corrupt %s was accepted", m.Command())
	case p.Damaged:
		s.result.Injected["corrupt_dropped"]++
	case err != nil:
		s.fail(FailInternal, "a frame of %d was refused: %v", p.From, err)
	default:
		s.delivered[m.Command()]++
		return m
	}
	return nil
}

// Receive implements testbed.Process.
func (p *process) Receive(packet *testbed.Packet) {
	from, m := packet.From, p.s.decode(packet)
	if m == nil || p.misses(m) {
		return
	}
	p.notePiece(m)
	p.s.check.noteGrant(p, m)
	if !p.has(m.GroupID()) {
		if from >= 0 { // The node may have to relay it.
			p.broker.Receive(wire.ReplicaID(from), m)
		}
		return
	}
	if request, ok := m.(*wire.Request); ok && from < 0 {
		p.hosted[m.GroupID()].Offer(request, p)
		return
	}
	if p.forge(p.hostOf(m.GroupID()), packet, m); !p.Up {
		return
	}
	p.repairReply = repairReply{active: packet.Command == wire.CommandRequestPrepares}
	abstentions := p.s.result.Hosts[hostAbstained]
	p.broker.Receive(wire.ReplicaID(from), m)
	p.repairReply.active = false
	if p.s.result.Hosts[hostAbstained] > abstentions {
		p.forgeLateAnswer(m)
	}
}

// sendReply sends a reply to the client that waits for it.
func (s *simulation) sendReply(p *process, m *wire.Reply) {
	s.hashReply(m)
	s.network.Send(testbed.Packet{
		From: p.ID, To: -1 - s.clients[clientOf(m.Client)].index, Command: m.Command(),
		Payload: payloadOf(m.Client, m),
	})
}

// hashReply adds a reply to the run's digest.
func (s *simulation) hashReply(m *wire.Reply) {
	b := s.hashBuffer[:0]
	for _, word := range [...]uint64{
		m.Client.Lo, uint64(m.Number), uint64(m.Op), uint64(m.View)<<32 | uint64(m.Status),
		xxh3.Hash(m.Body),
	} {
		b = binary.LittleEndian.AppendUint64(b, word)
	}
	_, _ = s.digest.Write(b) // It never fails.
	s.hashBuffer = b
}

func (s *simulation) receiveAtClient(p *testbed.Packet) {
	if m, ok := s.decode(p).(*wire.Reply); ok {
		s.clients[-1-p.To].onDirectReply(m)
	}
}

// request sends a client's request.
func (s *simulation) request(client, to int, what testbed.Payload) {
	s.result.Frames++
	s.network.Send(testbed.Packet{
		From: -1 - client, To: to, Command: wire.CommandRequest, Payload: what,
	})
}
