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
	"github.com/viewstamp/viewstamp/internal/socket"
)

// A node that has stopped keeps its connections open, and looks like one that is working on a slow
// request. A link that waits long therefore pings the node on a connection of its own. If the ping
// times out too, the link gives up, and all links of the client avoid that node for a while.
// The link pings the other nodes at the same time, so that it does not move to a second such node.

// probeDelay is how long a link waits before it pings. The ping may take three times as long.
func (o *Options) probeDelay() time.Duration { return max(o.Silence/10, 500*time.Millisecond) }

var errSilent = errors.New("the node did not answer a ping")

// silent reports whether a node has just failed a ping. No link then connects to it.
func (o *Options) silent(address string) bool { return o.failedWithin(address, 2) }

// suspect reports whether a node has failed a ping lately. New routes then prefer other nodes, so
// that the client does not alternate between two bad ones.
func (o *Options) suspect(address string) bool { return o.failedWithin(address, memoryDelays) }

func (o *Options) failedWithin(address string, probeDelays int) bool {
	failed, found := o.failedPings.Load(address)
	at, _ := failed.(time.Time)
	return found && time.Since(at) < time.Duration(probeDelays)*o.probeDelay()
}

// watch breaks the pending I/O on a connection if its node fails a ping or keeps stalling, until
// stop is called.
func (o *Options) watch(conn net.Conn, address string) (stop func()) {
	var stopped atomic.Bool
	timer := time.AfterFunc(o.probeDelay()/checksPerDelay, func() {
		if o.awaitFailure(conn, address, &stopped) && !stopped.Load() {
			o.failedPings.Store(address, time.Now())
			_ = conn.SetDeadline(time.Unix(1, 0)) // It fails only if the connection is closed.
		}
	})
	return func() { stopped.Store(true); timer.Stop() }
}

// awaitFailure returns true once a node has failed, or false some time after the watch has stopped.
func (o *Options) awaitFailure(conn net.Conn, address string, stopped *atomic.Bool) bool {
	// A ping that times out also finds the other silent nodes, so its result is worth the wait.
	pingFailed, pingPassed := make(chan bool, 1), false
	stalled := false // This request has made the node count as silent.
	for check := 1; !stopped.Load(); check++ {
		if check == checksPerDelay {
			if o.silent(address) && !stalled {
				return true
			}
			go func() { pingFailed <- o.pingAll(address) }()
		}
		if socket.Retransmitting(conn) && o.keepsStalling(address) {
			o.failedPings.Store(address, time.Now())
			stalled = true
			if pingPassed && check >= checksToGiveUp {
				return true
			}
		}
		select {
		case failed := <-pingFailed:
			if failed {
				return true
			}
			pingPassed = true
		case <-time.After(o.probeDelay() / checksPerDelay):
		}
	}
	return false
}

// pingAll reports whether the ping of one node times out. If so, it has also noted which of the
// other known nodes are silent.
func (o *Options) pingAll(address string) (timedOut bool) {
	var others sync.WaitGroup
	o.nodes.Range(func(key, _ any) bool {
		if other, _ := key.(string); other != address {
			others.Go(func() {
				if o.sharedPing(other).timedOut {
					o.failedPings.Store(other, time.Now())
				}
			})
		}
		return true
	})
	if timedOut = o.sharedPing(address).timedOut; timedOut {
		others.Wait()
	}
	return timedOut
}

// substituteFor returns the node to use instead of a silent one: the first to answer a ping. The
// next node in turn may have a bad path too, and it would take seconds to leave that one.
//
// It returns "" if the given node is not silent, or if no other answers within the probe delay.
func (o *Options) substituteFor(ctx context.Context, address string) string {
	if !o.silent(address) {
		return ""
	}
	first, pinged := make(chan string, 1), false
	var once sync.Once
	for key := range o.nodes.Range {
		if other, _ := key.(string); !o.suspect(other) {
			pinged = true
			go func() {
				if o.sharedPing(other).answered {
					once.Do(func() { first <- other })
				}
			}()
		}
	}
	if pinged {
		select {
		case other := <-first:
			return other
		case <-ctx.Done():
		case <-time.After(o.probeDelay()):
		}
	}
	return ""
}

// pingResult has neither field set if the connection was refused or closed, as by a busy node.
type pingResult struct{ answered, timedOut bool }

// sharedPing lets callers share a ping that is in flight, because a connection for each slow
// request would add to the load of a busy node.
func (o *Options) sharedPing(address string) pingResult {
	shared, _, _ := o.pings.Do(address, func() (any, error) { return o.ping(address), nil })
	result, _ := shared.(pingResult)
	return result
}

func (o *Options) ping(address string) pingResult {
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
	return pingResult{answered: err == nil, timedOut: err != nil && !time.Now().Before(deadline)}
}
