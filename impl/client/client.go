package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/sender"
	"github.com/viewstamp/viewstamp/internal/util/lazy"
)

// An application should not have to know which node is the primary of what. The Client hides that:
// it learns the cluster's nodes, keeps a connection to each node that it needs, and follows
// failovers.

// Client is a connection to a cluster. It has one link for the metadata, and one to each node that
// is the primary of a partition in use. Its methods are safe for concurrent use. Concurrent sends
// share requests and connections, and other requests run one at a time.
//
// An error from a method wraps an [*Error]. Use errors.Is(err, [ErrUnknown]) to learn whether the
// request may have taken effect.
type Client struct {
	options Options
	main    *link
	// rosterDue is when the roster is asked for again, as the time since opened.
	rosterDue atomic.Int64
	opened    time.Time
	// closing ends when Close calls endWaits.
	closing  context.Context //nolint:containedctx // It is the client's lifetime.
	endWaits context.CancelFunc

	mu     sync.Mutex
	closed bool
	links  map[string]*link
	// idleWaitLinks are the connections for [Client.Wait] that are not in use.
	idleWaitLinks []*link
	routes        map[route]routed
	// checksRoute reports that the check of a route is in flight.
	checksRoute bool
	roster      protocol.Roster
	// senders has a sender for each partition that the client has sent to.
	senders map[senderKey]*sender.Sender
}

// route names a partition as the caller does.
type route struct {
	stream, topic protocol.Identifier
	partition     uint32
}

// Open connects to one of the nodes and logs in.
//
// Errors: incomplete options; [*LoginError] if the cluster refuses the login; otherwise the error
// of the last attempt before the context ended.
func Open(ctx context.Context, options Options) (*Client, error) {
	if err := options.withDefaults(); err != nil {
		return nil, err
	}
	c := &Client{
		options: options, links: map[string]*link{}, routes: map[route]routed{},
		senders: map[senderKey]*sender.Sender{}, opened: time.Now(),
	}
	main, err := newLink(&c.options, append([]string(nil), options.Addresses...), false)
	if err != nil {
		return nil, err
	}
	c.closing, c.endWaits = context.WithCancel(context.WithoutCancel(ctx))
	main.seek, main.nodes = c.seekMetadata, c.candidates
	c.main = main
	if _, err := c.Roster(ctx); err != nil {
		c.Close()
		var login *LoginError
		if errors.As(err, &login) {
			return nil, login
		}
		return nil, fmt.Errorf("open client: %w", err)
	}
	return c, nil
}

// Close closes the connections. It waits for requests in flight, except that a [Client.Wait]
// returns at once. The sessions stay in the cluster until they are evicted; see [Client.Logout].
func (c *Client) Close() {
	c.mu.Lock()
	c.closed = true
	c.endWaits()
	all := append([]*link{c.main}, c.idleWaitLinks...)
	for _, l := range c.links {
		all = append(all, l)
	}
	c.mu.Unlock()
	for _, l := range all {
		_ = l.slots.Acquire(context.Background(), pipeDepth) // Only a context can make it fail.
		l.close()
		l.session.Disconnected()
		l.slots.Release(pipeDepth)
	}
}

// errClosed is the cause of a failure after Close.
var errClosed = errors.New("the client is closed")

// withDefaultTimeout applies Options.Timeout to a context that has no deadline.
func (c *Client) withDefaultTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, has := ctx.Deadline(); has {
		return ctx, func() {}
	}
	return lazy.WithTimeout(ctx, c.options.Timeout)
}

// metadata sends a request over the main link. It decodes the payload into reply, unless that is
// nil. found is false if the payload is empty.
func (c *Client) metadata(
	ctx context.Context, code protocol.Code, body, reply protocol.Body,
) (found bool, err error) {
	r, err := request(code, body)
	if err != nil {
		return false, err
	}
	ctx, cancel := c.withDefaultTimeout(ctx)
	defer cancel()
	c.mu.Lock()
	closed := c.closed
	c.mu.Unlock()
	if closed {
		return false, Outcome{Verdict: Failed, Code: code, Cause: errClosed}.Err()
	}
	return decodeReply(c.doOnMain(ctx, r), reply)
}

func (c *Client) doOnMain(ctx context.Context, r Request) Outcome {
	outcome := c.main.do(ctx, r)
	if outcome.Verdict == Succeeded && r.Code != protocol.CodeClusterMetadata &&
		r.Code != protocol.CodeLogout {
		c.refreshRoster(ctx, c.main.do)
	}
	return outcome
}

// primaryOf returns the address of the metadata's primary, or "" if the roster has no healthy one.
func primaryOf(roster protocol.Roster) string {
	for _, m := range roster.Members {
		if m.Role == protocol.RolePrimary && m.Health == protocol.Healthy && m.TCP != 0 {
			return hostPort(m.Address, m.TCP)
		}
	}
	return ""
}

func request(code protocol.Code, body protocol.Body) (Request, error) {
	r := Request{Code: code}
	if body == nil {
		return r, nil
	}
	encoded, err := protocol.Encode(body)
	if err != nil {
		return r, Outcome{Verdict: Failed, Code: code, Cause: err}.Err()
	}
	r.Body = encoded
	return r, nil
}

func decodeReply(outcome Outcome, reply protocol.Body) (found bool, err error) {
	if outcome.Verdict != Succeeded {
		return false, outcome.Err()
	}
	if reply == nil || len(outcome.Payload) == 0 {
		return len(outcome.Payload) > 0, nil
	}
	if err := protocol.Decode(outcome.Payload, reply); err != nil {
		return false, fmt.Errorf("%s: the request succeeded, but its reply cannot be decoded: %w",
			outcome.Code, err)
	}
	return true, nil
}

// seekMetadata chooses another node after the current one has refused a request. It asks that node
// for the roster, and prefers the metadata group's primary. It returns "" to stay.
func (c *Client) seekMetadata(ctx context.Context, l *link) string {
	payload, ok := l.ask(ctx, Request{Code: protocol.CodeClusterMetadata})
	var roster protocol.Roster
	if !ok || protocol.Decode(payload, &roster) != nil {
		return ""
	}
	c.rememberRoster(roster)
	if primary := primaryOf(roster); primary != "" {
		return primary
	}
	var healthy, lost []string
	for _, m := range roster.Members {
		if m.TCP != 0 && m.Health == protocol.Healthy {
			healthy = append(healthy, hostPort(m.Address, m.TCP))
		} else if m.TCP != 0 {
			lost = append(lost, hostPort(m.Address, m.TCP))
		}
	}
	switch {
	case slices.Contains(lost, l.address) && len(healthy) > 0: // The node's own disk hangs.
		return healthy[l.moves%len(healthy)]
	case 2*len(lost) > len(roster.Members): // The node cannot get a primary, so try one of the rest.
		return lost[l.moves%len(lost)]
	}
	return ""
}

// Logout ends the client's metadata session, and closes the client.
func (c *Client) Logout(ctx context.Context) error {
	_, err := c.metadata(ctx, protocol.CodeLogout, nil, nil)
	c.Close()
	return err
}

// Stats returns the statistics of the node that the client is connected to.
func (c *Client) Stats(ctx context.Context) (protocol.Stats, error) {
	var stats protocol.Stats
	_, err := c.metadata(ctx, protocol.CodeStats, nil, &stats)
	return stats, err
}

// Query sends a query with an encoded body to the node that the client is connected to, and
// returns the encoded answer. It is for codes without a method, such as [protocol.CodeLevel].
func (c *Client) Query(ctx context.Context, code protocol.Code, body []byte) ([]byte, error) {
	ctx, cancel := c.withDefaultTimeout(ctx)
	defer cancel()
	outcome := c.doOnMain(ctx, Request{Code: code, Body: body})
	_, err := decodeReply(outcome, nil)
	return outcome.Payload, err
}

// Ping checks that the node that the client is connected to responds.
func (c *Client) Ping(ctx context.Context) error {
	_, err := c.metadata(ctx, protocol.CodePing, nil, nil)
	return err
}
