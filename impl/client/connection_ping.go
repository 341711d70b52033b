package client

import (
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/selector"
)

// A new connection costs a busy node as much as many sends. So a connection with an overdue send
// carries the ping itself, which the node answers ahead of those sends.

// openPing is the ping on a connection. The connection's lock guards it.
type openPing struct {
	// client is the id under which the pings are sent. No session has it.
	client wire.ClientID
	// done takes the result. It is nil while no ping is in flight.
	done func(selector.PingResult)
	// limit ends the wait for the answer.
	limit *time.Timer
}

// mayOvertake reports whether a ping would be answered at once. It would wait behind a large frame,
// behind any other request than a numbered send, and for a place among the requests in flight.
func (c *connection) mayOvertake() bool {
	return c.broken == nil && len(c.inFlight) < pipeDepth && c.unanswered <= directBytes &&
		!slices.ContainsFunc(c.inFlight, (*exchange).isOrdered)
}

// ask implements [selector.Ask].
func (c *connection) ask(limit time.Duration, done func(selector.PingResult)) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.mayOvertake() || c.ping.done != nil {
		return false
	}
	if c.ping.client.IsZero() {
		c.ping.client = wire.ClientID(random128())
	}
	c.ping.done = done
	c.ping.limit = time.AfterFunc(limit, func() { c.endPing(selector.TimedOut) })
	frame := c.client.options.pingFrame(c.ping.client)
	go func() {
		<-c.writable
		c.write(frame, nil)
		c.writable <- struct{}{}
	}()
	return true
}

// answersPing reports whether a frame is the answer to a ping. The caller holds the lock.
func (c *connection) answersPing(from wire.FromNode) bool {
	return from.Reply != nil && from.Reply.Client == c.ping.client && !c.ping.client.IsZero()
}

// endPing ends the ping that is in flight, if there is one.
func (c *connection) endPing(result selector.PingResult) {
	c.mu.Lock()
	done := c.ping.done
	if done != nil {
		c.ping.done = nil
		c.ping.limit.Stop()
	}
	c.mu.Unlock()
	if done != nil {
		done(result)
	}
}

// isOrdered reports whether the node answers nothing else on the connection before this exchange.
func (x *exchange) isOrdered() bool { return x.code() != protocol.CodeSendNumbered }
