package client

import (
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// A route is the node to which the client sends a partition's requests. Every node forwards
// requests, so a route still works after its primary has moved. It then costs a hop, and a fault of
// either node stalls the partition. The client therefore checks the routes that are in use, in the
// background, and returns to the primary.

// A new route is checked soon, because a new partition is still moving to its preferred node. The
// time between two checks then doubles.
const firstRouteCheck, longestRouteCheck = time.Second, 32 * time.Second

// routed is the node that gets the requests of a partition.
type routed struct {
	address string
	// chosen is when the route was chosen. A later failure of the node ends the route.
	chosen time.Time
	// checkDue is when to look for the primary again, and checkAfter is the current interval between
	// such checks.
	checkDue   time.Time
	checkAfter time.Duration
	// idle reports that no request has taken the route since the last [Client.sweepRoutes].
	idle bool
}

func routedTo(address string) routed {
	now := time.Now()
	return routed{
		address: address, chosen: now, checkDue: now.Add(firstRouteCheck), checkAfter: firstRouteCheck,
	}
}

// cachedAddress returns the node of a route, or "". usable reports that there is one, and that it
// has not failed since.
func (c *Client) cachedAddress(at route) (address string, usable bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := c.routes[at]
	if r.address == "" || c.cluster.selector.FailedSince(r.address, r.chosen) {
		return r.address, false
	}
	if r.idle {
		r.idle = false
		c.routes[at] = r
	}
	return r.address, true
}

// checkRoute starts a check of a route if one is due. It is called after a reply and not before the
// request. When a client has been idle, the checks of all its routes are due, and running them
// first would double the wait for its first replies.
func (c *Client) checkRoute(at route) {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := c.routes[at]
	// Skip the check with Apache Iggy's nodes (Unnumbered). They forward nothing, and cannot be asked
	// for a partition's primary.
	due := r.address != "" && !c.cluster.Unnumbered && time.Until(r.checkDue) <= 0
	// Many routes can be due at once, and their checks would hold up the connection for metadata. So
	// only one check runs at a time.
	if !due || c.checksRoute {
		return
	}
	c.checksRoute = true
	r.checkAfter = min(2*r.checkAfter, longestRouteCheck)
	r.checkDue = time.Now().Add(r.checkAfter)
	c.routes[at] = r
	go func() {
		c.followPrimary(at, r.address)
		c.mu.Lock()
		defer c.mu.Unlock()
		c.checksRoute = false
	}()
}

// followPrimary moves a route to its primary, if that node is healthy and the route has not changed
// meanwhile.
func (c *Client) followPrimary(at route, from string) {
	var found protocol.PrimaryFound
	_, err := c.main.call(c.closing, protocol.CodeFindPrimary, at.findPrimary(), &found)
	if err != nil || found.Address == "" || found.TCP == 0 {
		return
	}
	o, primary := c.cluster, hostPort(found.Address, found.TCP)
	if primary == from || o.selector.Avoids(primary) || c.credentials.areRefused() {
		return
	}
	if !c.servesAt(primary) {
		o.selector.NoteFailure(primary)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.routes[at].address == from {
		c.routes[at] = routedTo(primary)
	}
}

// servesAt reports whether the client can log in at a node, and that node reports good health. The
// route must not move before the login: if the password has changed, only old sessions still work.
func (c *Client) servesAt(address string) bool {
	return c.pipe(address).do(c.closing, c.cluster.healthPing()).Verdict == Succeeded
}

func (at route) findPrimary() *protocol.FindPrimary {
	return &protocol.FindPrimary{Stream: at.stream, Topic: at.topic, Partition: at.partition}
}
