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

// deadlineTicks is the broker's Config.Deadline. It lets the broker send a request three times, 50
// ticks apart.
const deadlineTicks = 120

var silent = slog.New(slog.DiscardHandler)

// newBroker returns a server's broker in a simulated environment.
func (p *process) newBroker() *broker.Broker {
	s, l := p.s, p.incarnation
	var store *memberlist.Store
	if s.operator != nil {
		store = s.operator.Open(&p.Node)
	}
	return broker.New(broker.Config{
		Cluster: clusterName, Replica: wire.ReplicaID(p.ID), Tick: tickTime,
		Addresses: make([]broker.Address, s.plan.shape.replicas),
		Deadline:  deadlineTicks * tickTime, Retention: time.Second, Rebalance: 2 * time.Second,
		MemberAbsence: time.Duration(s.plan.clients.absenceTicks) * tickTime,
		Host:          p.hostConfig, Machines: p, Log: silent,
		OnReply: func(m *wire.Reply) { s.check.onReply(p, m) },
	}, p.storage, broker.Surroundings{
		Clock: l, Network: p, Disk: p.Disk, Random: l, Members: store,
		Shard: func(wire.GroupID) broker.Shard { return l },
	})
}

// Adopt implements broker.Shard.
func (l *incarnation) Adopt(g *broker.Group) {
	p := l.p
	for int(g.ID()) >= len(p.hosted) {
		p.hosted = append(p.hosted, nil)
	}
	p.hosted[g.ID()], p.hosts = g, append(p.hosts, g.Host())
	l.schedule.Add(g)
	p.s.check.checkWiped(p, g.ID())
	if l.booted {
		p.s.result.Hosts["group_hosted_late"]++
		p.mayRefuseBoot = p.mayRefuseBoot && p.awaitsGroup()
		if !p.s.options.Calm {
			p.s.check.readNewBatches(p) // The boot of a group may write a state record.
		}
		p.s.check.checkPromisesKept(p, g.ID())
	}
}

// Drop implements broker.Shard.
func (l *incarnation) Drop(g *broker.Group) {
	p := l.p
	p.hosted[g.ID()] = nil
	p.hosts = slices.DeleteFunc(p.hosts, func(h *replica.Host) bool { return h == g.Host() })
	p.s.result.Hosts["group_removed"]++
}

// Offer implements broker.Shard. It handles the event at once, because the simulated network has
// already delayed it. It returns false to simulate a full queue.
func (l *incarnation) Offer(e broker.Event) bool {
	switch h := e.Group().Host(); {
	case l.over:
	case l.p.injectOverload():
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

// injectOverload decides whether a queue of the process is full, or long.
func (p *process) injectOverload() bool {
	return p.s.inject(p.s.random.brokers, "overload", p.Site(), p.s.plan.rates.Overload, 1000)
}

// Do implements broker.Shard. It may delay f to simulate a long queue, but not during the boot,
// whose checks expect all groups to have started.
func (l *incarnation) Do(ctx context.Context, f func()) error {
	if l.booted && !l.over && l.p.injectOverload() {
		l.Wait(ctx, nil, time.Duration(l.p.s.random.brokers.Skewed(2*deadlineTicks))*tickTime)
	}
	if err := ctx.Err(); err != nil {
		return err //nolint:wrapcheck // It is the context's error.
	}
	f()
	return nil
}

// Offload delays a poll's read of its files until the tasks next run, so that ops can come in
// between.
func (l *incarnation) Offload(work, done func()) bool {
	l.offloaded = append(l.offloaded, work, done)
	return true
}

// Send implements broker.Network.
func (p *process) Send(to wire.ReplicaID, m wire.Message) bool {
	s, group := p.s, m.GroupID()
	if p.crashArmed { // The crash falls between the messages of one step.
		p.crashTriggered = true
		if s.random.faults.Chance(1, 2) {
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
			p.checkAndEncode(carried)
		}
		way.Frame = testbed.Encode(m)
	default:
		way.Frame = p.checkAndEncode(m)
	}
	if way.OfClient() && p.injectOverload() {
		return false
	}
	if !s.isCutOff(group) {
		s.send(way)
	}
	return true
}

// checkAndEncode shows a protocol message to the checker, and returns its frame.
func (p *process) checkAndEncode(m wire.Message) *testbed.Frame {
	again := m == p.lastMessage // Most messages go to several processes.
	if !again || p.lastRun != p.runs {
		p.s.check.onSend(p, m.GroupID(), m)
	}
	if !again {
		p.lastMessage, p.lastFrame = m, testbed.Encode(m)
		p.corruptInherited(m)
	}
	p.lastRun = p.runs
	return p.lastFrame
}

// Connected implements broker.Network.
func (p *process) Connected(to wire.ReplicaID) bool { return p.s.network.Connected(p.ID, int(to)) }

// Answer implements broker.Asker, for all clients without a connection.
func (p *process) Answer(m *wire.Reply) { p.s.sendReply(p, m) }

// wake runs the broker's tasks whose waits are over.
func (p *process) wake() {
	l, woken := p.incarnation, false
	p.s.guard(p, func() { woken = l.wake() })
	switch {
	case p.crashIfTriggered(), l.over: // A task that restores a snapshot can crash the process.
	case l.err != nil:
		p.handleBootError(l.err)
	case woken:
		p.s.check.checkRejoin(p)
		p.scheduleDisk()
	}
}
