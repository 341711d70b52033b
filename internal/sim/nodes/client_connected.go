package nodes

import (
	"fmt"

	library "github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// connected is the state of a client that speaks the client protocol. It runs the real client
// library's session against a real broker session. It logs in and names its topic, and the broker
// routes and retries for it.
type connected struct {
	// session is the client library's state machine.
	session *library.Session
	// connection is the current connection, or nil.
	connection *connection
	// paused is set if the session waits for a retry. Otherwise it waits for a frame.
	paused bool
	// served counts this client's connections that a process still serves, including abandoned ones.
	served int
	// producer sends its messages in producer sessions. It is nil if its sends are plain.
	producer *producer
	// autoCommits is set if its latest poll makes the broker store an offset.
	autoCommits bool
	// selection chooses its nodes in the lasting phase.
	selection *selection
}

// connectedTicks returns how long such a client waits for a frame. That exceeds the broker's
// deadline, so that the broker's own timeout normally comes first.
func (c *client) connectedTicks() int { return c.s.plan.deadlineTicks() + 40 }

func (c *client) newConnected(token string) *connected {
	login := protocol.MustAppend(nil, &protocol.LoginWithToken{
		Version: protocol.Version{Protocol: protocol.ProtocolVersion, Library: "sim", Release: "1"},
		Token:   token,
	})
	return &connected{selection: newSelection(c), session: library.NewSession(library.SessionConfig{
		Client: wire.ClientID{Hi: 2, Lo: uint64(c.index) + 1}, Login: login, Unnumbered: c.unnumbered(),
	})}
}

// submit begins the next request.
func (c *client) submit() {
	var r library.Request
	switch {
	case c.carrier != nil:
		var waiting bool
		if r, waiting = c.carry(); !waiting {
			return
		}
	case c.actor != nil:
		r = c.nextAction()
	case c.wantsRead():
		c.beginRead()
		r.Code = protocol.Code(c.request.Code).Linearizable()
		r.Body = c.bodyWithTopic(r.Code)
	default:
		c.begin()
		r.Code = protocol.CodeOf(c.request.Operation)
		r.Body = c.bodyWithTopic(r.Code)
		if producer := c.connected.producer; producer != nil && r.Code == protocol.CodeSend {
			r = producer.begin(r.Body)
		}
	}
	c.connected.selection.movable = c.reading || c.carrier != nil ||
		c.group == metadataGroup && c.actor == nil
	c.apply(c.connected.session.Submit(r), nil)
	if c.busy && c.connected.connection == nil {
		c.connect()
	}
}

// bodyWithTopic returns the body of the request in flight, addressed to the client's topic by name.
func (c *client) bodyWithTopic(code protocol.Code) []byte {
	var body protocol.Body
	var stream, topic *protocol.Identifier
	switch code.Query() { //nolint:exhaustive // The others go to the metadata.
	case protocol.CodeSend:
		m := &protocol.Send{}
		body, stream, topic = m, &m.Stream, &m.Topic
	case protocol.CodePoll:
		m := &protocol.Poll{}
		body, stream, topic = m, &m.Stream, &m.Topic
	case protocol.CodeGetOffset:
		m := &protocol.GetOffset{}
		body, stream, topic = m, &m.Stream, &m.Topic
	case protocol.CodeStoreOffset:
		m := &protocol.StoreOffset{}
		body, stream, topic = m, &m.Stream, &m.Topic
	case protocol.CodeDeleteOffset:
		m := &protocol.DeleteOffset{}
		body, stream, topic = m, &m.Stream, &m.Topic
	default:
		return c.request.Body
	}
	if err := protocol.Decode(c.request.Body, body); err != nil {
		panic(fmt.Sprintf("nodes: a body of client %d: %v", c.index, err))
	}
	*stream, *topic = groupsStream, protocol.Named(c.key)
	return protocol.MustAppend(nil, body)
}

// retry continues a request that has no outcome yet. After a pause it stays on its connection three
// times in four. After a timeout it always reconnects.
func (c *client) retry() {
	k := c.connected
	switch {
	case k.connection == nil:
		c.connect()
	case k.paused && c.s.random.clients.Chance(3, 4):
		c.apply(k.session.Retry(), nil)
	default:
		c.disconnect()
	}
}

// connect tries to connect to the next process.
func (c *client) connect() {
	s, k := c.s, c.connected
	target, decided := s.nextTarget(c.target), true
	if s.lasting != nil {
		target, decided = k.selection.nextTarget()
	}
	if !decided {
		return
	}
	c.target = target
	c.sendAt = s.schedule.Now + s.random.clients.Between(1, 10)
	if p := s.computers[c.target]; p.Up && !s.network.ClientsCut[p.ID] {
		k.connection = p.accept(c)
		c.apply(k.session.Connected(), nil)
	}
}

func (c *client) disconnect() {
	k := c.connected
	k.connection.close()
	k.connection, c.sendAt = nil, c.s.schedule.Now+1
	c.apply(k.session.Disconnected(), nil)
}

// onFrame handles a frame from the broker. last is set if the broker then closes the connection.
func (c *client) onFrame(frame []byte, last bool) {
	from, err := wire.DecodeFromNode(frame)
	if err != nil {
		c.s.fail(FailReply, "client %d: %v", c.index, err)
		return
	}
	if from.Eviction != nil {
		c.s.result.Brokers[brokerEvicted]++
	} else if protocol.Status(from.Reply.Status) == protocol.StatusNotCommitted {
		c.s.result.Brokers[brokerNotCommitted]++
		c.connected.connection.unknownOutcomes++
	}
	c.apply(c.connected.session.Receive(frame), from.Reply)
	if last && c.connected.connection != nil {
		c.disconnect()
	}
}

// apply carries out an output of the library's session. reply is the reply that caused it, or nil.
func (c *client) apply(out library.Output, reply *wire.Reply) {
	s, k := c.s, c.connected
	k.selection.unwatch(reply != nil)
	if out.LoginFailed != nil {
		s.fail(FailReply, "client %d: %v", c.index, out.LoginFailed)
		return
	}
	if out.LoggedIn != nil {
		s.result.Brokers[brokerLogin]++
	}
	if out.Done != nil {
		if next, goesOn := k.producer.resume(out.Done); goesOn {
			defer func() { c.apply(k.session.Submit(next), nil) }() // After the rest of this output.
		} else {
			c.conclude(out.Done, reply)
		}
	}
	switch {
	case out.Drop:
		c.disconnect()
	case out.Send != nil:
		k.paused, c.sendAt = false, s.schedule.Now+c.connectedTicks()
		k.connection.send(toProcess, out.Send)
		if s.lasting != nil {
			k.selection.watch()
		}
	case out.Pause != 0:
		k.paused, c.sendAt = true, s.schedule.Now+s.random.clients.Between(1, 30)
	}
}

// conclude records the outcome of a request. A failed request is left out of the history, so the
// check fails if it had an effect after all.
func (c *client) conclude(o *library.Outcome, reply *wire.Reply) {
	switch {
	case c.carrier != nil:
		c.finishCarrying(o)
	case c.actor != nil:
		c.finishAction(o)
	case o.Verdict == library.Unknown:
		c.s.result.Brokers[brokerUnknown]++
		c.abandonRequest()
	case o.Verdict == library.Failed && !o.Rejected:
		if !c.s.gone(c.group) {
			c.s.fail(FailReply, "client %d, group %d: %v", c.index, c.group, o.Err())
		}
		c.endRequest()
	case c.reading:
		c.s.result.Brokers[brokerRouted]++
		c.finishRead(reply.Body)
	default:
		c.s.result.Brokers[brokerRouted]++
		c.finish(reply)
	}
}
