package client

import (
	"context"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/runtime/members"
)

// The cluster removes a member of a consumer group whose session has no connection for
// clients.member_absence. A member that waits for messages, or works on them, sends no request that
// would notice a restart of its node. So the client keeps that connection alive by itself.

// presencePeriod is the time between two pings of a member.
const presencePeriod = time.Second

// presence lists the consumer groups that the client has joined. The client's lock guards it.
type presence struct {
	// groups has them as the application has named them.
	groups map[protocol.GroupRef]bool
	// stop ends the pings. It is nil while there is no group.
	stop context.CancelFunc
}

// noteMembership starts the pings with the first group, and stops them after the last.
func (c *Client) noteMembership(group protocol.GroupRef, isMember bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := &c.presence
	if isMember {
		p.groups[group] = true
	} else {
		delete(p.groups, group)
	}
	switch {
	case len(p.groups) > 0 && p.stop == nil:
		ctx, stop := context.WithCancel(c.closing)
		p.stop = stop
		go c.main.stayPresent(ctx)
	case len(p.groups) == 0 && p.stop != nil:
		p.stop()
		p.stop = nil
	}
}

func (l *link) stayPresent(ctx context.Context) {
	for sleep(ctx, presencePeriod) {
		select {
		case <-l.turn:
			l.checkPresence(ctx)
			l.turn <- struct{}{}
		default: // The running request does as much.
		}
	}
}

// checkPresence pings the node, and logs in again if the connection has ended. It also leaves a
// node that is cut off from the others, because that node cannot report the member.
func (l *link) checkPresence(ctx context.Context) {
	c := l.client
	mayLogIn := !c.credentials.areRefused()
	if l.conn != nil {
		answer, _ := l.ask(c.options.healthPing())
		if answer.Status.Open() && mayLogIn && c.options.substituteFor(ctx, l.address) != "" {
			l.disconnect()
		}
	}
	if l.conn == nil && mayLogIn {
		ctx, cancel := context.WithTimeout(ctx, c.options.Silence)
		defer cancel()
		c.noteRoster(l.run(ctx, c.rosterQuery()))
	}
}

// healthPing returns the ping that a node refuses if clients should use another.
func (o *Options) healthPing() Request {
	if o.Unnumbered { // Apache Iggy's ping has no body.
		return Request{Code: protocol.CodePing}
	}
	return Request{Code: protocol.CodePing, Body: []byte(members.HealthPing)}
}
