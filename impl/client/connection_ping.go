package client

import (
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/selector"
	"github.com/viewstamp/viewstamp/internal/util/socket"
)

// This file sends health pings on an open connection. A node answers a ping ahead of the sends in
// flight. Package selector uses the pings in a race: when a request is overdue, the client pings
// the nodes, and continues at the first one that reports good health. A request is overdue after
// the probe delay, a time that grows while replies are slow. A node refuses a ping to tell the
// client that it should use another node.

// quickTime is how long a reply may take without raising the probe delay.
const quickTime = selector.ProbeDelay / 4

// openPing is the state of the pings on one connection. The connection's lock guards it.
type openPing struct {
	// client is the id under which the pings are sent. No session has it.
	client wire.ClientID
	// answer receives the ping's result, and is closed if the connection ends. It is set from sendPing
	// until the node answers, and sendPing sends no further ping meanwhile. The pings of
	// askAfterSlowReply do not use it.
	answer chan selector.PingResult
	// askedAfter is the latency of the last reply that made [connection.askAfterSlowReply] send a
	// ping. It is 0 if there has been a quick reply since.
	askedAfter time.Duration
	// refused reports that the node has refused the last ping while the network path to that node was
	// not known to be quick (hasQuickPath).
	refused bool
}

// mayPing reports whether a ping would be answered at once. The answer would be delayed behind a
// large frame, behind a request that blocks the connection, or while pipeDepth requests are in
// flight. With Apache Iggy's nodes the result is always false: they accept only one client id on a
// connection, and a ping has an id of its own.
func (c *connection) mayPing() bool {
	return c.broken == nil && c.ping.answer == nil && !c.client.cluster.Unnumbered &&
		len(c.inFlight) < pipeDepth && c.unanswered <= directBytes &&
		!slices.ContainsFunc(c.inFlight, (*exchange).mayBlock)
}

// sendPing sends a ping, and returns the channel for its result. It returns nil if the connection
// cannot carry a ping now.
func (c *connection) sendPing() <-chan selector.PingResult {
	c.mu.Lock()
	if !c.mayPing() {
		c.mu.Unlock()
		return nil
	}
	answer, frame := make(chan selector.PingResult, 1), c.pingFrame()
	c.ping.answer = answer
	c.mu.Unlock()
	// Write the ping here if that cannot block. Otherwise a goroutine writes it.
	if c.buffered {
		select {
		case <-c.writable:
			c.write(frame, nil)
			c.writable <- struct{}{}
			return answer
		default:
		}
	}
	go c.writeInTurn(frame)
	return answer
}

// awaitPing returns the result of a ping. hasResult is false if the connection has failed first. A
// ping does not time out while its answer may be among the bytes that the client has yet to read.
// In that case awaitPing goes on after the deadline, and checks again at short intervals.
func (c *connection) awaitPing(answer <-chan selector.PingResult, deadline time.Time) (
	_ selector.PingResult, hasResult bool,
) {
	for wait := time.Until(deadline); ; wait = selector.ProbeDelay / rechecks {
		select {
		case result, hasResult := <-answer:
			return result, hasResult
		case <-time.After(wait):
			if !c.hasUnread() && len(answer) == 0 {
				return selector.TimedOut, true
			}
		}
	}
}

// askAfterSlowReply may send a ping that no caller waits for. waited is the latency of the reply
// that has just arrived. The ping is needed because the queue of a node's network card may fill
// gradually. The probe delay then grows faster than the replies slow down, so no request is ever
// overdue. Only the node knows whether it is merely busy or worse than the other nodes, so the ping
// asks it. The caller holds the lock.
//
// The pings of thousands of clients would make a saturated node slower still. So no ping is sent if
// the kernel reports a short round-trip time. Otherwise a further ping needs a reply that is a
// quarter slower than the reply that caused the last ping.
func (c *connection) askAfterSlowReply(waited time.Duration) {
	last := c.ping.askedAfter
	if waited < quickTime {
		c.ping.askedAfter = 0
	}
	slower := waited > max(selector.ProbeDelay, last+last/4)
	if slower && !c.client.cluster.Unnumbered && !c.hasQuickPath() {
		c.ping.askedAfter = waited
		go c.writeInTurn(c.pingFrame())
	}
}

// hasQuickPath reports whether the network is known not to be what delays the replies.
func (c *connection) hasQuickPath() bool {
	bound := socket.RoundTripBound(c.socket)
	return bound > 0 && bound < quickTime
}

// pingFrame returns an encoded ping. The caller holds the lock.
func (c *connection) pingFrame() []byte {
	if c.ping.client.IsZero() {
		c.ping.client = wire.ClientID(random128())
	}
	return c.client.cluster.pingFrame(c.ping.client)
}

func (c *connection) writeInTurn(frame []byte) {
	<-c.writable
	c.write(frame, nil)
	c.writable <- struct{}{}
}

// answersPing reports whether a frame is the answer to a ping. The caller holds the lock.
func (c *connection) answersPing(from wire.FromNode) bool {
	return from.Reply != nil && from.Reply.Client == c.ping.client && !c.ping.client.IsZero()
}

// endPing delivers the result of the ping in flight. If the node has refused the ping and the
// network path may be slow, the slow replies were probably this node's fault. The selector then
// forgets them, which shortens the probe delay again. If no caller waits for that ping, as after
// askAfterSlowReply, the client also starts to avoid the node.
func (c *connection) endPing(result selector.PingResult) {
	s, refused := c.client.cluster.selector, result == selector.Refused && !c.hasQuickPath()
	c.mu.Lock()
	c.ping.refused = refused
	c.mu.Unlock()
	if refused {
		s.ForgetReplies()
	}
	if answer := c.takePing(); answer != nil {
		answer <- result
	} else if refused {
		s.NoteFailure(c.address)
	}
}

func (c *connection) dropPing() {
	if answer := c.takePing(); answer != nil {
		close(answer)
	}
}

// takePing removes and returns the channel of the ping in flight, or nil if no caller waits for
// one.
func (c *connection) takePing() (answer chan selector.PingResult) {
	c.mu.Lock()
	defer c.mu.Unlock()
	answer, c.ping.answer = c.ping.answer, nil
	return answer
}

// isOrdered reports whether the node answers this request in order, so that later requests on the
// connection wait for it. Only numbered sends are not ordered.
func (x *exchange) isOrdered() bool { return x.code() != protocol.CodeSendNumbered }

// mayBlock reports whether the node may hold up the connection while it waits for other nodes. A
// query for the list of nodes is the exception: the node answers it from its own memory.
func (x *exchange) mayBlock() bool {
	return x.isOrdered() && x.code() != protocol.CodeClusterMetadata
}
