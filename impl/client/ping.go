package client

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/socket"
)

// A ping uses a connection of its own, and needs no login. It therefore tests a node and the path
// to it even while the cluster has no primary.

// pingRounds is how often a client that has lately seen loss repeats a ping on its connection. One
// exchange would pass a second lossy node by chance.
const pingRounds = 8

// slowPingChecks is after how many check periods the answer to a ping is late.
const slowPingChecks = 3

type pingResult uint8

const (
	// pingClosed means that the connection was refused or closed, as by a busy node.
	pingClosed pingResult = iota
	pingHealthy
	// pingUnhealthy means that the node has answered, but advises against itself or has a lossy path.
	pingUnhealthy
	pingTimedOut
)

// pingAll pings all known nodes, and returns the result of one. If that ping has timed out, it has
// also noted which of the other nodes are silent.
func (o *Options) pingAll(address string) pingResult {
	var others sync.WaitGroup
	for key := range o.nodes.Range {
		if other, _ := key.(string); other != address {
			others.Go(func() {
				if o.sharedPing(other) == pingTimedOut {
					o.failedPings.Store(other, time.Now())
				}
			})
		}
	}
	result := o.sharedPing(address)
	if result == pingTimedOut {
		others.Wait()
	}
	return result
}

// sharedPing lets callers share a ping that is in flight, because a connection for each slow
// request would add to the load of a busy node.
func (o *Options) sharedPing(address string) pingResult {
	shared, _, _ := o.pings.Do(address, func() (any, error) { return o.ping(address), nil })
	result, _ := shared.(pingResult)
	return result
}

func (o *Options) ping(address string) pingResult {
	began := time.Now()
	deadline := began.Add(3 * o.probeDelay())
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	result, err := o.exchangePing(ctx, address)
	if err != nil && !time.Now().Before(deadline) {
		return pingTimedOut
	}
	if time.Since(began) > slowPingChecks*o.checkPeriod() {
		o.slowPings.Store(address, time.Now())
	}
	return result
}

func (o *Options) exchangePing(ctx context.Context, address string) (pingResult, error) {
	conn, err := o.Dial(ctx, address)
	if err != nil {
		return pingClosed, err
	}
	defer func() { _ = conn.Close() }()
	deadline, _ := ctx.Deadline()
	_ = conn.SetDeadline(deadline) // If this fails, so does the read.
	rounds, began := 1, time.Now()
	if o.sawLoss() {
		rounds = pingRounds
	}
	for round := 1; ; round++ {
		result, err := o.pingOn(conn)
		if result != pingHealthy || round == rounds || time.Since(began) > 2*o.checkPeriod() {
			return result, err
		}
	}
}

func (o *Options) pingOn(conn net.Conn) (pingResult, error) {
	request := wire.Request{
		Client: wire.ClientID(random128()), Operation: wire.OperationNonReplicated,
		Code: uint32(protocol.CodePing),
	}
	if !o.Unnumbered { // Apache Iggy's ping has no body.
		request.Body = []byte(members.HealthPing)
	}
	_, _ = conn.Write(wire.AppendClientRequest(nil, &request)) // If it fails, so does the read.
	frame, err := readFrame(conn)
	if err != nil {
		return pingClosed, err
	}
	from, err := wire.DecodeFromNode(frame)
	if err != nil || from.Reply == nil {
		return pingClosed, err
	}
	_, retransmitted := socket.Segments(conn)
	if protocol.Status(from.Reply.Status) == protocol.StatusNotAccepted || retransmitted > 0 {
		return pingUnhealthy, nil
	}
	return pingHealthy, nil
}
