package client

import (
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A node that has stopped keeps its connections open, and looks like one that is working on a slow
// request. A link that waits long therefore pings the node on a connection of its own. If the ping
// times out too, the link gives up, and all links of the client avoid that node for a while.
// The link pings the other nodes at the same time, so that it does not move to a second such node.

// probeDelay is how long a link waits before it pings. The ping may take three times as long.
func (o *Options) probeDelay() time.Duration { return max(o.Silence/10, 500*time.Millisecond) }

var errSilent = errors.New("the node did not answer a ping")

// silent reports whether a node has failed a ping lately.
func (o *Options) silent(address string) bool {
	failed, found := o.failedPings.Load(address)
	at, _ := failed.(time.Time)
	return found && time.Since(at) < 2*o.probeDelay()
}

// watch breaks the pending I/O on a connection if its node fails a ping, until stop is called.
func (o *Options) watch(conn net.Conn, address string) (stop func()) {
	var stopped atomic.Bool
	timer := time.AfterFunc(o.probeDelay(), func() {
		if (o.silent(address) || o.pingAll(address)) && !stopped.Load() {
			o.failedPings.Store(address, time.Now())
			_ = conn.SetDeadline(time.Unix(1, 0)) // It fails only if the connection is closed.
		}
	})
	return func() { stopped.Store(true); timer.Stop() }
}

// pingAll reports whether the ping of one node times out. If so, it has also noted which of the
// other known nodes are silent.
func (o *Options) pingAll(address string) (timedOut bool) {
	var others sync.WaitGroup
	o.nodes.Range(func(key, _ any) bool {
		if other, _ := key.(string); other != address {
			others.Go(func() {
				if o.pingTimesOut(other) {
					o.failedPings.Store(other, time.Now())
				}
			})
		}
		return true
	})
	if timedOut = o.pingTimesOut(address); timedOut {
		others.Wait()
	}
	return timedOut
}

// pingTimesOut reports whether a ping gets no answer in time. Callers share a ping that is in
// flight, because a connection for each slow request would add to the load of a busy node.
func (o *Options) pingTimesOut(address string) bool {
	result, _, _ := o.pings.Do(address, func() (any, error) { return o.ping(address), nil })
	timedOut, _ := result.(bool)
	return timedOut
}

// ping counts any failure but a timeout as an answer, because a busy node may refuse connections.
func (o *Options) ping(address string) (timedOut bool) {
	deadline := time.Now().Add(3 * o.probeDelay())
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	conn, err := o.Dial(ctx, address)
	if err == nil {
		defer func() { _ = conn.Close() }()
		_ = conn.SetDeadline(deadline) // If this or the write fails, so does the read.
		_, _ = conn.Write(wire.AppendClientRequest(nil, &wire.Request{
			Client: wire.ClientID(random128()), Operation: wire.OperationNonReplicated,
			Code: uint32(protocol.CodePing),
		}))
		_, err = readFrame(conn)
	}
	return err != nil && !time.Now().Before(deadline)
}
