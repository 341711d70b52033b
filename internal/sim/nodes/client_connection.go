package nodes

import (
	"context"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
	"github.com/viewstamp/viewstamp/internal/util/wake"
)

// clientPlan is the seed's choice of how clients reach the brokers.
type clientPlan struct {
	// connections is how many clients after the first use the client protocol, unless their group is
	// a register. The others submit directly to a group, as a broker's session does.
	connections int
	// actors is how many further clients mix metadata and partition requests (workload_planes.go).
	actors int
	// sticky is how many of the first clients stay with a process that forwards their requests. The
	// others switch to the process that has answered.
	sticky int
	// fillLinks makes forwarded requests count towards the capacity of a link. In a server they share
	// a queue with the protocol's messages too, but a longer one.
	fillLinks bool
	// keepaliveTicks is how long a connection seems to work after a network partition has cut it.
	keepaliveTicks int
	// absenceTicks is the broker's Config.MemberAbsence.
	absenceTicks int
}

// drawClients chooses the clientPlan. It enlarges the client tables, because each connection takes
// two rows, and more after it breaks.
func (p *plan) drawClients(random random, calm bool) {
	f := &p.clients
	f.keepaliveTicks, f.absenceTicks = random.Pick(0, 30, 1000, 1000), random.Pick(40, 400)
	if !calm {
		f.sticky, f.fillLinks = random.Pick(0, 2, 16), random.Chance(1, 4)
	}
	if p.hasMetadata() && !calm && p.profile != SeasonCramped && random.Chance(3, 4) {
		f.connections = min(p.shape.clients-1, random.Pick(2, 6, 12))
		p.shape.capacity += 2 * f.connections
	}
}

func (f *clientPlan) describe() string {
	return fmt.Sprintf("connections=%d actors=%d stubborn=%d crowding=%t keepalive=%d absence=%d",
		f.connections, f.actors, f.sticky, f.fillLinks, f.keepaliveTicks, f.absenceTicks)
}

// connection connects a client to one boot of a process. It carries one frame at a time. Like TCP,
// it neither duplicates nor corrupts a frame, and delivers nothing after a lost one.
type connection struct {
	// client is one end.
	client *client
	// incarnation is the other end.
	incarnation *incarnation
	// frame is the frame that is in flight, or that waits for the broker.
	frame []byte
	// arrived wakes the broker's task when a frame has arrived or the client has closed.
	arrived chan struct{}
	// closedByClient is set once the client has closed the connection.
	closedByClient bool
	// closedByServer is set once the broker has.
	closedByServer bool
	// unknownOutcomes counts the requests that the broker has answered with an unknown outcome.
	unknownOutcomes int
}

// accept opens a connection, and starts the task that serves it.
func (p *process) accept(c *client) *connection {
	k := &connection{client: c, incarnation: p.incarnation, arrived: make(chan struct{}, 1)}
	session := p.broker.Open(fmt.Sprint("client ", c.index))
	c.connected.served++
	p.incarnation.spawn(func(ctx context.Context) error {
		defer func() { c.connected.served-- }()
		defer session.Close()
		for !k.closedByServer && k.incarnation.Wait(ctx, k.arrived, 0) && !k.closedByClient {
			k.checkClientIDs(k.incarnation.tasks.Running().Draws)
			if c.reading && c.connected.autoCommits { // The reply hides whether the offset was stored.
				k.unknownOutcomes++
			}
			frame := k.serve(ctx, session)
			if !k.incarnation.over() && !k.closedByClient {
				k.send(toClient, frame)
			}
		}
		return nil
	})
	return k
}

// serve has the broker answer the frame that has arrived, and checks that answer.
func (k *connection) serve(ctx context.Context, session *broker.Session) []byte {
	check, p := &k.client.s.check, k.incarnation.p
	sent, began := check.noteRequest(k.frame), p.awakeTicks
	frame, err := session.Serve(ctx, k.frame)
	k.closedByServer = err != nil
	if !k.incarnation.over() {
		check.noteResponse(sent, frame)
		check.checkDeadline(p, p.awakeTicks-began)
	}
	return frame
}

// checkClientIDs limits the client ids that a broker's session has drawn: one for reads, one for
// writes, and one more after each unknown outcome.
//
// Each id costs a Register op. A broker that drew one for each attempt would fill a slow log with
// Registers whose replies come too late, and never get a write through (R10).
func (k *connection) checkClientIDs(names int) {
	if c := k.client; c.group != metadataGroup && names > 2+k.unknownOutcomes {
		c.s.fail(FailBound, "client %d: its session has used %d client ids after %d unknown "+
			"outcomes", c.index, names, k.unknownOutcomes)
	}
}

// direction is the way of a frame on a connection.
type direction uint8

const (
	toProcess direction = iota + 1
	toClient
)

// send sends a frame in one direction. The network may lose or delay it.
func (k *connection) send(to direction, frame []byte) {
	s, p := k.client.s, k.incarnation.p
	s.result.Frames++
	_, _ = s.digest.Write(frame) // It never fails.
	k.frame = frame
	way := testbed.Packet{From: -1 - k.client.index, To: p.ID, Command: wire.CommandRequest}
	if to == toClient {
		way = testbed.Packet{From: p.ID, To: way.From, Command: wire.CommandReply}
	}
	if !s.network.ClientsCut[p.ID] && !s.network.Loses(&way) {
		s.cluster.After(s.network.Delay(&way), func() { k.arrive(to) })
	}
}

// arrive hands the frame to its receiver.
func (k *connection) arrive(to direction) {
	switch {
	case k.closedByClient:
	case to == toClient:
		k.client.onFrame(k.frame, k.closedByServer)
	default:
		wake.Up(k.arrived)
	}
}

// close closes the client's end. The broker still finishes the request that it is serving.
func (k *connection) close() {
	k.closedByClient = true
	wake.Up(k.arrived)
}
