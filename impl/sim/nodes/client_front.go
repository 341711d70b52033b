package nodes

import (
	"context"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/testbed"
)

// front is how the clients of a run come to the brokers.
type front struct {
	// connections is how many clients after the first have one, if their group is one that the client
	// protocol knows. The others hand their requests to a group, as a session does.
	connections int
	// actors is how many further clients run the workload of both planes.
	actors int
	// stubborn is how many of the first stay with a process that passes their requests on. The others
	// turn to who has answered.
	stubborn int
	// crowding says that what is passed on takes room on a link, as the frames of the protocol do: in
	// a server they share a queue, which is longer.
	crowding bool
	// keepaliveTicks is how long a partition goes unnoticed, absenceTicks how long a member of a
	// consumer group may be without a connection.
	keepaliveTicks, absenceTicks int
}

// drawFront lets the seed choose. Connections take rows of the client tables: two each, and more
// when they break.
func (p *plan) drawFront(random random, calm bool) {
	f := &p.front
	f.keepaliveTicks, f.absenceTicks = random.Pick(0, 30, 1000, 1000), random.Pick(40, 400)
	if !calm {
		f.stubborn, f.crowding = random.Pick(0, 2, 16), random.Chance(1, 4)
	}
	if p.hasCatalogue() && !calm && p.season != SeasonCramped && random.Chance(1, 2) {
		f.connections = min(p.shape.clients-1, random.Pick(2, 6, 12))
		p.shape.capacity += 2 * f.connections
	}
}

func (f *front) words() string {
	return fmt.Sprintf("connections=%d actors=%d stubborn=%d crowding=%t keepalive=%d absence=%d",
		f.connections, f.actors, f.stubborn, f.crowding, f.keepaliveTicks, f.absenceTicks)
}

// connection is one of a client with a boot of a process. One frame is under way on it at a time.
// It neither doubles nor damages any; one that it loses is its last.
type connection struct {
	client *client
	life   *life
	// frame is under way, or waits for the process; arrived says so, or that the client has left.
	frame   []byte
	arrived chan struct{}
	// left says that the client has closed it, ended that the process has.
	left, ended bool
	// open counts the requests on it whose outcome the process has called unknown.
	open int
}

// accept opens a connection and serves it, as the server of a process does.
func (p *process) accept(c *client) *connection {
	k := &connection{client: c, life: p.life, arrived: make(chan struct{}, 1)}
	session := p.broker.Open(fmt.Sprint("client ", c.place))
	c.connected.served++
	p.life.spawn(func(ctx context.Context) error {
		defer func() { c.connected.served-- }()
		defer session.Close()
		for !k.ended && k.life.Wait(ctx, k.arrived, 0) && !k.left {
			k.bounded(k.life.tasks.Running().Draws)
			frame, err := session.Serve(ctx, k.frame)
			k.ended = err != nil
			if !k.life.over && !k.left {
				k.carry(toClient, frame)
			}
		}
		return nil
	})
	return k
}

// bounded demands that the session of a partition's client has drawn one name to read with, one to
// write with, and another only after an unknown outcome. Each name costs the log an op of its own:
// with one for each try, those that come too late keep the next ones waiting for good (R10).
func (k *connection) bounded(names int) {
	if c := k.client; c.group != keeper && names > 2+k.open {
		c.s.fail(FailBound, "client %d: its session has used %d client ids after %d unknown "+
			"outcomes", c.place, names, k.open)
	}
}

// direction is the way of a frame on a connection.
type direction uint8

const (
	toProcess direction = iota + 1
	toClient
)

// carry puts a frame on its way.
func (k *connection) carry(to direction, frame []byte) {
	s, p := k.client.s, k.life.p
	s.result.Frames++
	_, _ = s.digest.Write(frame) // it never fails
	k.frame = frame
	way := testbed.Packet{From: -1 - k.client.place, To: p.ID, Command: wire.CommandRequest}
	if to == toClient {
		way = testbed.Packet{From: p.ID, To: way.From, Command: wire.CommandReply}
	}
	if !s.network.ClientsCut[p.ID] && !s.network.Loses(&way) {
		s.cluster.After(s.network.Delay(&way), func() { k.arrive(to) })
	}
}

// arrive hands the frame to who it is for.
func (k *connection) arrive(to direction) {
	switch {
	case k.left:
	case to == toClient:
		k.client.onFrame(k.frame, k.ended)
	default:
		k.signal()
	}
}

// leave closes it for the client. What the process is busy with goes on.
func (k *connection) leave() {
	k.left = true
	k.signal()
}

func (k *connection) signal() {
	select {
	case k.arrived <- struct{}{}:
	default:
	}
}
