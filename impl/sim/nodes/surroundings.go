package nodes

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/broker"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/memberlist"
	"github.com/viewstamp/viewstamp/internal/testbed"
)

// deadlineTicks is how long a process lets the client of a connection wait: it asks three times.
const deadlineTicks = 120

var silent = slog.New(slog.DiscardHandler)

// newBroker gives the broker of a server virtual surroundings. The life is its clock and its only
// shard, the process its network.
func (p *process) newBroker() *broker.Broker {
	s, l := p.s, p.life
	var store *memberlist.Store
	if s.operator != nil {
		store = s.operator.Open(&p.Node)
	}
	return broker.New(broker.Config{
		Cluster: clusterName, Replica: wire.ReplicaID(p.ID), Tick: tickTime,
		Addresses: make([]broker.Address, s.plan.shape.replicas),
		Deadline:  deadlineTicks * tickTime, Retention: time.Second, Rebalance: 2 * time.Second,
		MemberAbsence: time.Duration(s.plan.front.absenceTicks) * tickTime,
		Host:          p.config, Machines: p, Log: silent,
		OnReply: func(m *wire.Reply) { s.check.replied(p, m) },
	}, p.storage, broker.Surroundings{
		Clock: l, Network: p, Disk: p.Disk, Random: l, Members: store,
		Shard: func(wire.GroupID) broker.Shard { return l },
	})
}

// Adopt implements broker.Shard.
func (l *life) Adopt(g *broker.Group) {
	p := l.p
	for int(g.ID()) >= len(p.hosted) {
		p.hosted = append(p.hosted, nil)
	}
	p.hosted[g.ID()], p.hosts = g, append(p.hosts, g.Host())
	l.schedule.Add(g)
	p.s.check.adopted(p, g.ID())
	if l.booted {
		p.s.result.Hosts["group_hosted_late"]++
		p.suspect = p.suspect && p.awaitsGroup()
		if !p.s.options.Calm {
			p.s.check.follow(p) // The boot of a group may write a state record.
		}
		p.s.check.promisesKept(p, g.ID())
	}
}

// Drop implements broker.Shard.
func (l *life) Drop(g *broker.Group) {
	p := l.p
	p.hosted[g.ID()] = nil
	p.hosts = slices.DeleteFunc(p.hosts, func(h *replica.Host) bool { return h == g.Host() })
	p.s.result.Hosts["group_removed"]++
}

// Offer implements broker.Shard. The turn is now, as the network has made it wait; or there is no
// room.
func (l *life) Offer(e broker.Event) bool {
	switch h := e.Group().Host(); {
	case l.over:
	case l.p.overloaded():
		return false
	case h == nil:
		e.Handle()
	default:
		crowded := l.p.storage.Pressed() && lacksOp(h) && !l.p.s.check.awaitsChange(h)
		storing := h.Unprepared()
		if l.p.run(h, e.Handle); crowded && h.Unprepared() > storing { // R17
			l.p.s.fail(FailBound, "process %d, group %d: the WAL is short of space, but the backup "+
				"appends above an op that it lacks", l.p.ID, h.Group())
		}
	}
	return true
}

// overloaded says that a queue of the process is full, or long.
func (p *process) overloaded() bool {
	return p.s.inject(p.s.chances.names, "overload", p.Site(), p.s.plan.rates.Overload, 1000)
}

// Do implements broker.Shard. The checks of a boot want it done at once.
func (l *life) Do(ctx context.Context, f func()) error {
	if l.booted && !l.over && l.p.overloaded() {
		l.Wait(ctx, nil, time.Duration(l.p.s.chances.names.Skewed(2*deadlineTicks))*tickTime)
	}
	if err := ctx.Err(); err != nil {
		return err //nolint:wrapcheck // It is that of a context.
	}
	f()
	return nil
}

// Offload lets a poll read its files when the tasks next go on, so that ops can come in between.
func (l *life) Offload(work, done func()) bool {
	l.offloaded = append(l.offloaded, work, done)
	return true
}

// Send implements broker.Network.
func (p *process) Send(to wire.ReplicaID, m wire.Message) bool {
	s, group := p.s, m.GroupID()
	if p.dying { // The process dies among the messages of one step.
		p.struck = true
		if s.chances.faults.Chance(1, 2) {
			return true
		}
	}
	carried := m
	relay, relayed := m.(*wire.Relay)
	if relayed {
		carried = relay.Message
		s.result.Brokers[brokerRelayed]++
	}
	way := testbed.Packet{From: p.ID, To: int(to), Command: carried.Command()}
	switch m := m.(type) { //nolint:gochecksumtype // All others are of the protocol.
	case *wire.Request:
		way.Payload = payloadOf(m.Client, m)
	case *wire.Reply:
		way.Payload = payloadOf(m.Client, m)
	case *wire.Relay:
		if m.Origin == m.Replica && !way.OfClient() {
			p.checked(carried)
		}
		way.Frame = testbed.Encode(m)
	default:
		way.Frame = p.checked(m)
	}
	if way.OfClient() && p.overloaded() {
		return false
	}
	if !s.isCutOff(group) {
		s.send(way)
	}
	return true
}

// checked returns the frame of a message of the protocol that the checker has seen.
func (p *process) checked(m wire.Message) *testbed.Frame {
	again := m == p.last // most go to several processes, as they are
	if !again || p.lastRun != p.runs {
		p.s.check.sent(p, m.GroupID(), m)
	}
	if !again {
		p.last, p.lastFrame = m, testbed.Encode(m)
		p.rotInherited(m)
	}
	p.lastRun = p.runs
	return p.lastFrame
}

// Connected implements broker.Network.
func (p *process) Connected(to wire.ReplicaID) bool { return p.s.network.Connected(p.ID, int(to)) }

// Answer implements broker.Asker, for all clients without a connection.
func (p *process) Answer(m *wire.Reply) { p.s.sendReply(p, m) }

// wake lets the tasks of the broker go on.
func (p *process) wake() {
	l, woken := p.life, false
	p.s.guard(p, func() { woken = l.wake() })
	switch {
	case p.diesStruck(), l.over: // A task restores the snapshot of a group that it hosts.
	case l.err != nil:
		p.refuses(l.err)
	case woken:
		p.s.check.returned(p)
		p.serve()
	}
}
