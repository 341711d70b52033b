package client

import (
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/selector"
)

// This file sends a ping on an open connection. A node answers it ahead of the sends in flight.

// openPing is the ping on a connection. The connection's lock guards it.
type openPing struct {
	// client is the id under which the pings are sent. No session has it.
	client wire.ClientID
	// answer takes the result, and is closed if the connection ends. It is nil while no ping is in
	// flight. A connection whose ping is late thus gets no further one.
	answer chan selector.PingResult
}

// mayPing reports whether a ping would be answered at once. It would wait behind a large frame,
// behind a request that blocks the connection, and for a place among the requests in flight. Apache
// Iggy's nodes take one client on a connection.
func (c *connection) mayPing() bool {
	return c.broken == nil && c.ping.answer == nil && !c.client.options.Unnumbered &&
		len(c.inFlight) < pipeDepth && c.unanswered <= directBytes &&
		!slices.ContainsFunc(c.inFlight, (*exchange).mayBlock)
}

// askHealth pings the node. ended is false if the connection cannot carry the ping to its end.
func (c *connection) askHealth(deadline time.Time) (_ selector.PingResult, ended bool) {
	answer := c.sendPing()
	if answer == nil {
		return 0, false
	}
	select {
	case result, ended := <-answer:
		return result, ended
	case <-time.After(time.Until(deadline)):
		return selector.TimedOut, true
	}
}

// sendPing returns nil if the connection cannot carry a ping now.
func (c *connection) sendPing() <-chan selector.PingResult {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.mayPing() {
		return nil
	}
	if c.ping.client.IsZero() {
		c.ping.client = wire.ClientID(random128())
	}
	c.ping.answer = make(chan selector.PingResult, 1)
	frame := c.client.options.pingFrame(c.ping.client)
	go func() {
		<-c.writable
		c.write(frame, nil)
		c.writable <- struct{}{}
	}()
	return c.ping.answer
}

// answersPing reports whether a frame is the answer to a ping. The caller holds the lock.
func (c *connection) answersPing(from wire.FromNode) bool {
	return from.Reply != nil && from.Reply.Client == c.ping.client && !c.ping.client.IsZero()
}

// endPing ends the ping that is in flight, if there is one.
func (c *connection) endPing(result selector.PingResult) {
	if answer := c.takePing(); answer != nil {
		answer <- result
	}
}

// dropPing ends the ping that is in flight without a result.
func (c *connection) dropPing() {
	if answer := c.takePing(); answer != nil {
		close(answer)
	}
}

func (c *connection) takePing() (answer chan selector.PingResult) {
	c.mu.Lock()
	defer c.mu.Unlock()
	answer, c.ping.answer = c.ping.answer, nil
	return answer
}

// isOrdered reports whether the node answers nothing else on the connection before this exchange.
func (x *exchange) isOrdered() bool { return x.code() != protocol.CodeSendNumbered }

// mayBlock reports whether the node may hold up the connection while it waits for other nodes. It
// answers a query for the roster from its own memory.
func (x *exchange) mayBlock() bool {
	return x.isOrdered() && x.code() != protocol.CodeClusterMetadata
}
