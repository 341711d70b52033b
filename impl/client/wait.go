package client

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// A node can hold a request, called a wait, until a partition has new messages. A wait blocks its
// connection, so each wait gets a connection of its own, and the client's other requests go on.
//
// A node that has frozen looks like one that has no new messages. Pings would cost every idle
// consumer a steady stream of requests. Instead, the client sends a wait that is still unanswered
// to further nodes, until a majority of the nodes holds it. The first answer ends the wait. A
// faulty minority thus leaves at least one wait at a node that sees the new messages.

const (
	// waitLimit is how long one request waits.
	waitLimit = 2 * time.Minute
	// repeatDelayMax bounds the pause between two attempts to wait at a further node.
	repeatDelayMax = 2 * time.Second
)

// Wait blocks until one of the consumers may have new messages. Poll each of them afterwards. It
// can return although there are none, as after a failover, a purge or a rebalance, and it
// returns after about two minutes at the latest.
//
// The consumers' last polls should have been empty. Wait merely sleeps for the shortest of their
// intervals if they do not all belong to this client and read one topic, or if the node does not
// support waits, like those of Apache Iggy.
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
	// If the last wait of every consumer has ended at once, pause first, to avoid a busy loop.
	if !slices.ContainsFunc(consumers, func(c *Consumer) bool { return !c.wokeInVain }) {
		sleep(ctx, pause)
		paused = pause
	}
	began := time.Now()
	if _, waited := c.waitAtNodes(ctx, c.waitBody(consumers)); !waited {
		sleep(ctx, interval-paused)
	}
	for _, consumer := range consumers {
		consumer.wokeInVain = time.Since(began) < pause
	}
	return context.Cause(ctx)
}

// waitAtNodes sends a wait, and returns the first successful reply. It begins at the primary of the
// first partition, which learns of new messages first. waited is false if body is nil, the context
// ends, or the wait fails at that primary.
func (c *Client) waitAtNodes(ctx context.Context, body *protocol.Wait) (reply []byte, waited bool) {
	if body == nil {
		return nil, false
	}
	until := time.Now().Add(waitLimit)
	if deadline, ok := ctx.Deadline(); ok && deadline.Before(until) {
		until = deadline
	}
	// Ending a wait closes its connection, and the next wait would need a new login. So a request that
	// is still open when this function returns gets a moment to end by itself.
	requests, cancel := context.WithCancel(c.closing)
	defer func() { time.AfterFunc(c.cluster.probeDelay(), cancel) }()
	at := route{body.Stream, body.Topic, body.Positions[0].Partition}
	primary := c.address(ctx, at, 0, "")
	untried := c.nodesAfter(primary)
	// missing is how many further nodes must hold the wait for a majority.
	missing, ended := (len(untried)+1)/2, make(chan endedWait, len(untried)+1)
	begin := func(address string, leaving func()) {
		go func() { ended <- endedWait{address, c.waitAt(requests, address, *body, until, leaving)} }()
	}
	// The delay before further nodes are tried starts only when the first wait is sent, after its
	// login. The channel named left gets a value at that moment. A slow login is no reason to log in
	// at further nodes. During the login, the connection notices a frozen node by itself.
	left := make(chan struct{}, 1)
	begin(primary, func() { left <- struct{}{} })
	var delay time.Duration
	// repeat fires when it is time to try further nodes. It is nil until the first wait is sent.
	for repeat := (<-chan time.Time)(nil); ; {
		select {
		case <-ctx.Done():
			return nil, false
		case <-left:
			delay = c.cluster.probeDelay()
			repeat = time.After(delay)
		case <-repeat:
			for ; missing > 0; missing-- {
				begin(untried[0], func() {})
				untried = untried[1:]
			}
		case e := <-ended:
			if e.address == primary && retryable(e.outcome) && ctx.Err() == nil {
				c.forget(at)
			}
			if e.address == primary || e.outcome.Verdict == Succeeded {
				return e.outcome.Payload, e.outcome.Verdict == Succeeded
			}
			missing, untried = missing+1, append(untried, e.address) // It is down, or cannot wait.
			delay = min(2*delay, repeatDelayMax)
			repeat = time.After(delay)
		}
	}
}

// endedWait is the outcome of the wait at one node.
type endedWait struct {
	address string
	outcome Outcome
}

// nodesAfter returns the other nodes of the roster in turn, with those that have failed recently
// last. The order is stable, so that the next wait finds its connections logged in.
func (c *Client) nodesAfter(address string) []string {
	all := c.addresses()
	if i := slices.Index(all, address); i >= 0 {
		all = slices.Concat(all[i+1:], all[:i])
	}
	var preferred, avoided []string
	for _, other := range all {
		if c.cluster.selector.Avoids(other) {
			avoided = append(avoided, other)
		} else {
			preferred = append(preferred, other)
		}
	}
	return append(preferred, avoided...)
}

var errNoLogin = errors.New("the cluster has refused the last login")

// waitAt sends a wait to one node, and returns its outcome. It calls the callback leaving after the
// login, just before it sends the wait.
func (c *Client) waitAt(
	ctx context.Context, address string, body protocol.Wait, until time.Time, leaving func(),
) Outcome {
	ctx, cancel := context.WithDeadline(ctx, until.Add(c.cluster.Silence))
	defer cancel()
	body.Milliseconds = uint32(max(time.Until(until).Milliseconds(), 0) + 1)
	r, err := request(protocol.CodeWait, &body)
	if err != nil {
		return Outcome{Verdict: Failed, Code: protocol.CodeWait, Cause: err}
	}
	p := c.takeWaitPipe(address)
	defer c.returnWaitPipe(p)
	// Open sessions outlive a change of password, so the consumer can go on polling. Its waits must
	// not keep trying the old password, because the nodes would throttle all logins of the user.
	if p.needsLogin() && c.credentials.areRefused() {
		return Outcome{Verdict: Failed, Code: protocol.CodeWait, Cause: errNoLogin}
	}
	o, failure := p.await(ctx, r)
	if o == nil {
		return failure
	}
	leaving()
	return p.attempt(ctx, o, r)
}

// waitBody returns the request for some consumers, or nil if no request can express the wait.
func (c *Client) waitBody(consumers []*Consumer) *protocol.Wait {
	if len(consumers) == 0 || c.cluster.Unnumbered {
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

func (c *Client) takeWaitPipe(address string) *pipe {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.idleWaitPipes, func(p *pipe) bool { return p.address == address })
	if i < 0 {
		return c.newPipe(address)
	}
	p := c.idleWaitPipes[i]
	c.idleWaitPipes = slices.Delete(c.idleWaitPipes, i, i+1)
	return p
}

func (c *Client) returnWaitPipe(p *pipe) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idleWaitPipes = append(c.idleWaitPipes, p)
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
