package nodes

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/selector"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
)

// In the first two phases, a client with a connection changes its node at random, which tests more
// than any rule would. In the lasting phase it follows the Go client's rule (package selector), and
// its pings go to the real brokers. The phase's check of progress thus covers that rule too.

const (
	// silenceTicks is the default of the Go client's Options.Silence.
	silenceTicks = 500
	// isolatedTicks is how long a node without peers may still report good health. That is twice the
	// heartbeat timeout.
	isolatedTicks = 300
)

// selection is the state of a client that follows the rule. It implements [selector.Environment].
// The address of a node is its number.
type selection struct {
	// client is the client that the rule decides for.
	client *client
	// selector is the Go client's implementation of the rule.
	selector *selector.Selector
	// movable reports that the outstanding request is safe to repeat at another node.
	movable bool
	// stopWatch ends the watch over the frame in flight. It is nil if there is none.
	stopWatch func()
	// sentAt is when that frame was sent.
	sentAt time.Time
	// racing is set from the start of a race for the next node until the client uses its result.
	racing bool
	// winner is that result, or "" if no node is better than the last one.
	winner string
}

func newSelection(c *client) *selection {
	n := &selection{client: c}
	n.selector = selector.New(n, selector.ProbeDelay)
	return n
}

// watch lets the rule end the wait for the frame that the client has just sent.
func (n *selection) watch() {
	c := n.client
	c.sendAt, n.sentAt = c.s.schedule.Now+silenceTicks, n.Now()
	movable := !c.unnumbered() && (n.movable || !c.connected.session.Ready())
	n.stopWatch = n.selector.Watch(strconv.Itoa(c.target), movable, func() {
		c.s.result.Brokers[brokerLeft]++
		c.sendAt = c.s.schedule.Now + 1
	})
}

// unwatch ends the watch over the frame in flight, if there is one. replied reports that the node
// has answered it.
func (n *selection) unwatch(replied bool) {
	if n.stopWatch == nil {
		return
	}
	n.stopWatch()
	n.stopWatch = nil
	if replied {
		n.selector.NoteReply(n.Now().Sub(n.sentAt))
	}
}

// nextTarget returns the node to connect to. If that needs a race, it starts one and returns false.
// The end of the race makes the client try again.
func (n *selection) nextTarget() (target int, decided bool) {
	c := n.client
	if n.racing {
		n.racing = false
		if winner, err := strconv.Atoi(n.winner); err == nil {
			return winner, true
		}
		return c.s.nextTarget(c.target), true
	}
	n.racing, n.winner, c.sendAt = true, "", c.s.schedule.Now+silenceTicks
	n.selector.FindSubstitute(strconv.Itoa(c.target), func(substitute string) {
		if c.connected.connection == nil {
			n.winner, c.sendAt = substitute, c.s.schedule.Now+1
		}
	})
	return 0, false
}

// Now implements [selector.Environment].
func (n *selection) Now() time.Time {
	return time.Unix(0, 0).Add(time.Duration(n.client.s.schedule.Now) * tickTime)
}

// After implements [selector.Environment].
func (n *selection) After(delay time.Duration, call func()) (cancel func()) {
	cancelled := false
	n.client.s.cluster.After(int(delay/tickTime), func() {
		if !cancelled {
			call()
		}
	})
	return func() { cancelled = true }
}

// Nodes implements [selector.Environment].
func (n *selection) Nodes() (addresses []string) {
	for node := range n.client.s.nodes().All {
		addresses = append(addresses, strconv.Itoa(int(node)))
	}
	return addresses
}

// HasUnread implements [selector.Environment]. A simulated client reads each reply on its arrival.
func (*selection) HasUnread(string) bool { return false }

// Ping implements [selector.Environment]. A node that is down answers nothing.
func (n *selection) Ping(address string, limit time.Duration, done func(selector.PingResult)) {
	s, ended := n.client.s, false
	end := func(result selector.PingResult) {
		if !ended {
			ended = true
			done(result)
		}
	}
	n.After(limit, func() { end(selector.TimedOut) })
	node, _ := strconv.Atoi(address) // The addresses are this file's own.
	if p := s.computers[node]; p.Up && !s.network.ClientsCut[p.ID] {
		p.servePing(n.client, end)
	}
}

// servePing carries a ping to the process's broker, and its answer back.
func (p *process) servePing(from *client, answer func(selector.PingResult)) {
	s, boot, arrived := p.s, p.incarnation, make(chan struct{}, 1)
	there := testbed.Packet{From: -1 - from.index, To: p.ID, Command: wire.CommandRequest}
	back := testbed.Packet{From: p.ID, To: there.From, Command: wire.CommandReply}
	s.cluster.After(s.network.Delay(&there), func() { arrived <- struct{}{} })
	session := p.broker.Open(fmt.Sprint("ping of client ", from.index))
	boot.spawn(func(ctx context.Context) error {
		defer session.Close()
		if !boot.Wait(ctx, arrived, 0) {
			return nil
		}
		frame, _ := session.Serve(ctx, wire.AppendClientRequest(nil, &wire.Request{
			Client:    wire.ClientID{Hi: 3, Lo: uint64(from.index) + 1},
			Operation: wire.OperationNonReplicated, Code: uint32(protocol.CodePing),
			Body: []byte(members.HealthPing),
		})) // An error only ends the connection.
		result := selector.Refused
		if m, err := wire.DecodeFromNode(frame); err == nil && m.Reply != nil && m.Reply.Status == 0 {
			result = selector.Healthy
			p.requireNotIsolated()
		} else {
			s.result.Brokers[brokerPingRefused]++
		}
		s.cluster.After(s.network.Delay(&back), func() { answer(result) })
		return nil
	})
}

// requireNotIsolated fails the run if a node reports good health although it has long had no peer.
// Such a node would win races, and keep clients that it cannot serve.
func (p *process) requireNotIsolated() {
	kind := p.lastingFault().kind
	isolated := kind == lastingDeaf || kind == lastingMute || kind == lastingCutOff
	slowest := 1 // A mute node learns of its fault only as its peers' timers expire.
	for _, peer := range p.s.processes {
		if kind == lastingMute {
			slowest = max(slowest, peer.lastingFault().slowdown())
		}
	}
	if isolated && p.s.schedule.Now-p.s.lasting.began > slowest*isolatedTicks {
		p.s.fail(FailPromise, "process %d reports good health to a client despite its fault %s", p.ID,
			kind)
	}
}
