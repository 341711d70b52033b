package node

import (
	"context"
	"crypto/rand"
	"net"
	"strconv"
	"time"

	"github.com/viewstamp/viewstamp/impl/broker"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/transport"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/labclock"
	"github.com/viewstamp/viewstamp/internal/lazy"
)

// newBroker gives a broker the configuration, and the machine to run on.
func (n *Node) newBroker(rootPassword string) *broker.Broker {
	c := &n.config
	config := broker.Config{
		Cluster: c.Cluster.Name, Replica: n.replica, Tick: time.Duration(c.Run.Tick),
		Deadline: time.Duration(c.Clients.Deadline), Retention: time.Duration(c.Run.Retention),
		MemberAbsence: time.Duration(c.Clients.MemberAbsence), RootPassword: rootPassword,
		Rebalance: time.Minute, Host: n.hostConfig, Describe: n.describe, Log: n.log,
		Hashes:   c.hashes(),
		OnCommit: func(took time.Duration) { n.latencies.commit.Observe(took.Seconds()) },
	}
	for _, r := range c.Replicas {
		config.Addresses = append(config.Addresses, splitAddress(r.Client))
	}
	return broker.New(config, n.storage, broker.Surroundings{
		Clock: systemClock{}, Network: network{n}, Disk: n.disk, Random: rand.Reader,
		Shard: func(group wire.GroupID) broker.Shard { return n.shardOf(group) },
	})
}

func (n *Node) hostConfig(group wire.GroupID) replica.Config {
	sessions := replica.DefaultSessions()
	sessions.Capacity = n.config.Clients.SessionsMax
	return replica.Config{
		Limits: n.config.Batches.limits(), Timers: timers(), Seed: n.seed ^ uint64(group),
		Sessions: sessions, OnEvent: n.trace.of(group), Gather: true,
	}
}

// timers are the protocol's, in ticks of 10 ms: a primary that says nothing for 1.5 s is
// replaced.
func timers() vsr.Timers {
	return vsr.Timers{
		PrepareTicks: 20, CommitTicks: 20, HeartbeatTicks: 150, ViewChangeTicks: 20,
		ViewChangeStatusTicks: 150, ProbeTicks: 5, RepairTicks: 20,
	}
}

func splitAddress(address string) broker.Address {
	host, text, err := net.SplitHostPort(address)
	if err != nil {
		return broker.Address{Host: address}
	}
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return broker.Address{Host: host}
	}
	return broker.Address{Host: host, Port: uint16(port)}
}

// systemClock is the time of the machine.
type systemClock struct{}

// Now implements replica.Clock.
func (systemClock) Now() uint64 { return uint64(time.Now().Add(labclock.Offset).UnixMicro()) }

// WithTimeout implements [broker.Clock].
func (systemClock) WithTimeout(
	ctx context.Context, limit time.Duration,
) (context.Context, context.CancelFunc) {
	return lazy.WithTimeout(ctx, limit)
}

// Wait implements [broker.Clock].
func (systemClock) Wait(ctx context.Context, signal <-chan struct{}, limit time.Duration) bool {
	if signal != nil && limit > lazy.Grace {
		grace := time.NewTimer(lazy.Grace)
		defer grace.Stop()
		select {
		case <-signal:
			return true
		case <-grace.C:
			limit -= lazy.Grace
		}
	}
	var passed <-chan time.Time
	if limit > 0 {
		passed = time.After(limit)
	}
	select {
	case <-signal:
		return true
	case <-passed:
	case <-ctx.Done():
	}
	return false
}

// network is the mesh, which is opened after the broker that it delivers to.
type network struct{ node *Node }

// Send implements [broker.Network].
func (w network) Send(to wire.ReplicaID, m wire.Message) bool {
	s := w.node.shardOf(m.GroupID())
	if m != s.last {
		s.last = m
		s.lastHead, s.lastBody = wire.EncodeParts(m)
	}
	s.sent = w.node.mesh
	return s.sent.Queue(to, s.lastHead, s.lastBody)
}

// Connected implements [broker.Network].
func (w network) Connected(to wire.ReplicaID) bool { return w.node.mesh.Connected(to) }

// PeerLevel is [transport.Mesh.PeerLevel].
func (w network) PeerLevel(of wire.ReplicaID) uint8 { return w.node.mesh.PeerLevel(of) }

// RequireLevel is [transport.Mesh.RequireLevel].
func (w network) RequireLevel(level uint8) { w.node.mesh.RequireLevel(level) }

// session is the broker's, as a socket's.
type session struct {
	*broker.Session
	latencies *latencies
}

// Serve implements [transport.Session].
func (s session) Serve(ctx context.Context, frame []byte) ([]byte, error) {
	began, histogram := time.Now(), s.latencies.byOperation[wire.OperationOf(frame)]
	reply, err := s.Session.Serve(ctx, frame)
	histogram.Observe(time.Since(began).Seconds())
	return reply, err
}

// Fork implements [transport.Pipelined].
func (s session) Fork() transport.Session { return session{s.Session.Fork(), s.latencies} }

// Refuse implements [transport.Session].
func (s session) Refuse(header []byte, why transport.Refusal) []byte {
	return s.Session.Refuse(header, why == transport.RefusedSize)
}
