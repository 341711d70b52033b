package client

import (
	"context"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/members"
)

// The roster lists the cluster's nodes and their addresses. Fetching it only after a failure is not
// enough: if all nodes are replaced and the client's node leaves last, every known address is dead
// by the first failure. An active client therefore refreshes the roster periodically. An idle
// client sends nothing, unless it is a member of a consumer group.

// rosterLife is how long an active client keeps a roster. It must be shorter than the 5 s for which
// a leaving node still serves.
const rosterLife = 2 * time.Second

// Roster returns the nodes of the cluster.
func (c *Client) Roster(ctx context.Context) (protocol.Roster, error) {
	var roster protocol.Roster
	_, err := c.main.call(ctx, protocol.CodeClusterMetadata, nil, &roster)
	if err == nil {
		c.rememberRoster(roster)
	}
	return roster, err
}

// refreshRoster asks for the roster if the last one is too old. It sends the query with do, through
// which a request has just succeeded.
func (c *Client) refreshRoster(ctx context.Context, do func(context.Context, Request) Outcome) {
	now, due := time.Since(c.opened), c.rosterDue.Load()
	if int64(now) < due || !c.rosterDue.CompareAndSwap(due, int64(c.nextRosterDue())) {
		return
	}
	c.noteRoster(do(ctx, c.rosterQuery()))
}

// nextRosterDue returns when a new roster will be outdated, as the time since the client was
// opened. That time grows while replies are slow. Each query would then delay a call for long, and
// the cluster's nodes cannot change quickly either.
func (c *Client) nextRosterDue() time.Duration {
	return time.Since(c.opened) + c.cluster.selector.Stretched(rosterLife)
}

// rosterQuery returns a request for the roster. Its body lets the node answer out of order, so that
// it holds up no send on its connection. Apache Iggy's nodes (Unnumbered) get no body.
func (c *Client) rosterQuery() Request {
	if c.cluster.Unnumbered {
		return Request{Code: protocol.CodeClusterMetadata}
	}
	return Request{Code: protocol.CodeClusterMetadata, Body: []byte(members.UnorderedRoster)}
}

// noteRoster remembers and returns the roster in a reply. It is empty if the query has failed.
func (c *Client) noteRoster(outcome Outcome) protocol.Roster {
	var roster protocol.Roster
	if found, err := decodeReply(outcome, &roster); !found || err != nil {
		return protocol.Roster{}
	}
	c.rememberRoster(roster)
	return roster
}

func (c *Client) rememberRoster(roster protocol.Roster) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.roster = roster
	c.rosterDue.Store(int64(c.nextRosterDue()))
	c.cluster.roster.Clear()
	for _, address := range rosterAddresses(roster) {
		c.cluster.roster.Store(address, nil)
	}
}

func (c *Client) addresses() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return rosterAddresses(c.roster)
}

// candidates returns the addresses that the client was opened with, and then those of the roster.
// A configured host name may resolve to a current node even if the whole roster is outdated.
func (c *Client) candidates() []string {
	all := slices.Clone(c.cluster.Addresses)
	for _, address := range c.addresses() {
		if !slices.Contains(all, address) {
			all = append(all, address)
		}
	}
	return all
}

func rosterAddresses(roster protocol.Roster) []string {
	var all []string
	for _, m := range roster.Members {
		if m.TCP != 0 {
			all = append(all, hostPort(m.Address, m.TCP))
		}
	}
	return all
}

func hostPort(host string, port uint16) string {
	return net.JoinHostPort(host, strconv.Itoa(int(port)))
}
