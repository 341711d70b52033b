package client

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// A node can hold a request until a partition has new messages. That request blocks its connection,
// so it gets one of its own, and the client's other requests go on.
//
// A node that has frozen looks like one that has no new messages. Pings would cost every idle
// consumer a steady stream of requests. Instead, a wait that lasts is repeated at a second node,
// which sees the same messages and the same failover.

const (
	// waitLimit is how long one request waits.
	waitLimit = 2 * time.Minute
	// secondDelayMax bounds the pause between two attempts to wait at a second node.
	secondDelayMax = 2 * time.Second
)

// Wait blocks until one of the consumers may have new messages. Poll each of them afterwards. It
// can return although there are none, as after a failover, a purge or a rebalance, and it
// returns after about two minutes at the latest.
//
// The consumers must belong to this client and read one topic, and their last polls should have
// been empty. Wait pauses for the shortest of their intervals instead if they do not meet these
// conditions, or if the node cannot wait. Nodes of release 0.2.0 and of Apache Iggy cannot.
//
// Errors: the context has ended.
func (c *Client) Wait(ctx context.Context, consumers ...*Consumer) error {
	interval := defaultInterval
	for i, consumer := range consumers {
		if i == 0 || consumer.options.Interval < interval {
			interval = consumer.options.Interval
		}
	}
	// A wait can end at once for a message that no poll returns, such as an expired one.
	pause, paused := min(interval, defaultInterval), time.Duration(0)
	if !slices.ContainsFunc(consumers, func(c *Consumer) bool { return !c.wokeInVain }) {
		sleep(ctx, pause)
		paused = pause
	}
	began := time.Now()
	if !c.waitAtNodes(ctx, consumers) {
		sleep(ctx, interval-paused)
	}
	for _, consumer := range consumers {
		consumer.wokeInVain = time.Since(began) < pause
	}
	return context.Cause(ctx)
}

// waitAtNodes reports whether a node has carried out the wait. It begins at the primary of the
// first consumer's partition, which learns of new messages first.
func (c *Client) waitAtNodes(ctx context.Context, consumers []*Consumer) bool {
	body := c.waitBody(consumers)
	if body == nil {
		return false
	}
	until := time.Now().Add(waitLimit)
	if deadline, ok := ctx.Deadline(); ok && deadline.Before(until) {
		until = deadline
	}
	// Ending a request closes its connection, and the next wait would need a new login. So a request
	// that is left behind gets a moment to end by itself.
	requests, cancel := context.WithCancel(c.closing)
	defer func() { time.AfterFunc(c.options.probeDelay(), cancel) }()
	at := consumers[0].of.route()
	primary := c.address(ctx, at, 0, outage{})
	first := c.beginWait(requests, primary, *body, until)
	var second <-chan Outcome
	delay := c.options.probeDelay()
	for secondDue := time.After(delay); ; {
		select {
		case <-ctx.Done():
			return false
		case <-secondDue:
			if other := c.otherNode(primary); other != "" {
				second = c.beginWait(requests, other, *body, until)
			} else {
				secondDue = time.After(delay)
			}
		case outcome := <-first:
			if retryable(outcome) && ctx.Err() == nil {
				c.forget(at)
			}
			return outcome.Verdict == Succeeded
		case outcome := <-second:
			if outcome.Verdict == Succeeded {
				return true
			}
			delay = min(2*delay, secondDelayMax) // That node is down, or cannot wait.
			secondDue = time.After(delay)
		}
	}
}

// otherNode returns a random node other than the given one, or "" if there is none.
func (c *Client) otherNode(address string) string {
	others := slices.DeleteFunc(c.addresses(), func(other string) bool {
		return other == address || c.options.silent(other)
	})
	if len(others) == 0 {
		return ""
	}
	return others[rand.N(len(others))]
}

// beginWait sends a wait to a node, and returns the channel for its outcome.
func (c *Client) beginWait(
	ctx context.Context, address string, body protocol.Wait, until time.Time,
) <-chan Outcome {
	ended := make(chan Outcome, 1)
	go func() {
		ctx, cancel := context.WithDeadline(ctx, until.Add(c.options.Silence))
		defer cancel()
		body.Milliseconds = uint32(max(time.Until(until).Milliseconds(), 0) + 1)
		r, err := request(protocol.CodeWait, &body)
		var l *link
		if err == nil {
			l, err = c.takeWaitLink(address)
		}
		if err != nil {
			ended <- Outcome{Verdict: Failed, Code: protocol.CodeWait, Cause: err}
			return
		}
		outcome := l.do(ctx, r)
		c.returnWaitLink(l)
		ended <- outcome
	}()
	return ended
}

// waitBody returns the request for some consumers, or nil if no request can express the wait.
func (c *Client) waitBody(consumers []*Consumer) *protocol.Wait {
	if len(consumers) == 0 || c.options.Unnumbered {
		return nil
	}
	first := consumers[0].of
	body := &protocol.Wait{Stream: first.Stream, Topic: first.Topic}
	for _, consumer := range consumers {
		of := consumer.of
		if consumer.client != c || of.Stream != first.Stream || of.Topic != first.Topic {
			return nil
		}
		body.Positions = append(body.Positions,
			protocol.Position{Partition: of.ID, Offset: consumer.unseen()})
	}
	return body
}

// takeWaitLink returns an idle link to a node, or a new one.
func (c *Client) takeWaitLink(address string) (*link, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil, errClosed
	}
	leadsThere := func(l *link) bool { return l.known[0] == address }
	if i := slices.IndexFunc(c.idleWaitLinks, leadsThere); i >= 0 {
		l := c.idleWaitLinks[i]
		c.idleWaitLinks = slices.Delete(c.idleWaitLinks, i, i+1)
		return l, nil
	}
	l, err := newLink(&c.options, []string{address}, true)
	if err == nil {
		l.waits = true
	}
	return l, err
}

func (c *Client) returnWaitLink(l *link) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		l.close()
	} else {
		c.idleWaitLinks = append(c.idleWaitLinks, l)
	}
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
