package node

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/impl/broker"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/transport"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/buffers"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/process"
	"github.com/viewstamp/viewstamp/internal/tracefile"
)

// The broker does no I/O of its own, so that the simulator can run it too. This file gives it the
// real environment: the runtime's clock, network, disk and event loops, and the clients' sockets.

// newBroker creates the broker with the node's configuration and environment.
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
	env, reads := n.process.Environment(), n.startReaders()
	return broker.New(config, n.storage, broker.Surroundings{
		Clock: env.Clock, Network: env.Network, Disk: env.Disk, Random: env.Random,
		Members: env.Members,
		Shard:   func(id wire.GroupID) broker.Shard { return shard{n.process.ShardOf(id), reads} },
	})
}

// shard presents an event loop of the runtime to the broker.
type shard struct {
	*process.Shard
	// reads is the queue of the readers, which all shards share.
	reads chan<- fileRead
}

func (s shard) Adopt(g *broker.Group)     { s.Shard.Adopt(groups.Of(g)) }
func (s shard) Drop(g *broker.Group)      { s.Shard.Drop(groups.Of(g)) }
func (s shard) Offer(e broker.Event) bool { return s.Shard.Offer(groups.Event(e)) }

func (n *Node) hostConfig(group wire.GroupID) replica.Config {
	sessions := replica.DefaultSessions()
	sessions.Capacity = n.config.Clients.SessionsMax
	return n.trace.Observe(group, replica.Config{
		Limits: n.config.Batches.limits(), Timers: groups.Timers(),
		Seed: n.process.Seed() ^ uint64(group), Sessions: sessions, Gather: true,
	})
}

func (n *Node) openTrace(log *slog.Logger) (*tracefile.Recorder, error) {
	c := &n.config
	return tracefile.Open(tracefile.Config{
		Path: c.Trace.File, MaxBytes: int64(c.Trace.Max), Spec: c.Trace.Spec, Log: log,
		Replica: c.Cluster.Replica, Founders: n.process.Members().Voters(0).Count(),
		Served: n.storage.Served(),
	})
}

// session adapts a broker session to the transport, and measures each request's latency.
type session struct {
	*broker.Session
	latencies *latencies
	waits     *atomic.Int64
}

// ServeParts answers a frame. The transport calls it in place of Serve.
func (s session) ServeParts(ctx context.Context, frame []byte) (reply, body []byte, err error) {
	if isWait(frame) { // Its duration is no latency.
		s.waits.Add(1)
		defer s.waits.Add(-1)
		return s.Session.ServeParts(ctx, frame)
	}
	began, histogram := time.Now(), s.latencies.byOperation[wire.OperationOf(frame)]
	reply, body, err = s.Session.ServeParts(ctx, frame)
	histogram.Observe(time.Since(began).Seconds())
	return reply, body, err
}

func isWait(frame []byte) bool {
	if wire.OperationOf(frame) != wire.OperationNonReplicated {
		return false
	}
	request, ok := wire.RequestOfHeader(frame[:min(len(frame), wire.HeaderBytes)])
	return ok && protocol.Code(request.Code).Query() == protocol.CodeWait
}

// Holds reports whether a frame is a wait for new messages.
func (s session) Holds(frame []byte) bool { return s.LoggedIn() && isWait(frame) }

// Recycle takes back a reply that the transport has written.
func (session) Recycle(reply []byte) { buffers.Put(reply) }

// Fork implements [transport.Pipelined].
func (s session) Fork() transport.Session {
	return session{s.Session.Fork(), s.latencies, s.waits}
}

// Refuse implements [transport.Session].
func (s session) Refuse(header []byte, why transport.Refusal) []byte {
	return s.Session.Refuse(header, why == transport.RefusedSize)
}
