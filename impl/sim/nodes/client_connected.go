package nodes

import (
	"fmt"

	library "github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// connected is what a client has that speaks the client protocol: the session of the client
// library, on a connection to the session of a broker. It logs in, and names its topic; the broker
// finds the group and sends again on its behalf.
type connected struct {
	session *library.Session
	// connection is nil if it has none.
	connection *connection
	// paused says that the session wants to be asked again; else a frame is under way.
	paused bool
	// served counts the connections that a process still serves.
	served int
	// selection chooses its nodes in the lasting phase.
	selection *selection
}

// connectedTicks is how long such a client waits for a frame: longer than a process lets it.
const connectedTicks = deadlineTicks + 40

func (c *client) newConnected(token string) *connected {
	login := protocol.MustAppend(nil, &protocol.LoginWithToken{
		Version: protocol.Version{Protocol: protocol.ProtocolVersion, Library: "sim", Release: "1"},
		Token:   token,
	})
	return &connected{selection: newSelection(c), session: library.NewSession(library.SessionConfig{
		Client: wire.ClientID{Hi: 2, Lo: uint64(c.place) + 1}, Login: login, Unnumbered: c.unnumbered(),
	})}
}

// submit begins the next thing.
func (c *client) submit() {
	var r library.Request
	switch {
	case c.actor != nil:
		r = c.act()
	case c.wantsRead():
		c.beginRead()
		r.Code = protocol.Code(c.request.Code).Linearizable()
		r.Body = c.addressed(r.Code)
	default:
		c.begin()
		r.Code = protocol.CodeOf(c.request.Operation)
		r.Body = c.addressed(r.Code)
	}
	c.connected.selection.movable = c.reading || c.group == keeper && c.actor == nil
	c.follow(c.connected.session.Submit(r), nil)
	if c.busy && c.connected.connection == nil {
		c.connect()
	}
}

// addressed is the body of the outstanding request with the client's topic in it.
func (c *client) addressed(code protocol.Code) []byte {
	var body protocol.Body
	var stream, topic *protocol.Identifier
	switch code.Query() { //nolint:exhaustive // The others are the catalogue's.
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
		panic(fmt.Sprintf("nodes: a body of client %d: %v", c.place, err))
	}
	*stream, *topic = groupsStream, protocol.Named(c.key)
	return protocol.MustAppend(nil, body)
}

// persist goes on with a request that has no outcome yet: after a pause mostly at the same process.
func (c *client) persist() {
	k := c.connected
	c.s.result.Resent++
	switch {
	case k.connection == nil:
		c.connect()
	case k.paused && c.s.chances.clients.Chance(3, 4):
		c.follow(k.session.Retry(), nil)
	default:
		c.disconnect()
	}
}

// connect tries the next process.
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
	c.sendAt = s.schedule.Now + s.chances.clients.Between(1, 10)
	if p := s.computers[c.target]; p.Up && !s.network.ClientsCut[p.ID] {
		k.connection = p.accept(c)
		c.follow(k.session.Connected(), nil)
	}
}

func (c *client) disconnect() {
	k := c.connected
	k.connection.leave()
	k.connection, c.sendAt = nil, c.s.schedule.Now+1
	c.follow(k.session.Disconnected(), nil)
}

// onFrame takes what the process has sent; last says that it has closed the connection then.
func (c *client) onFrame(frame []byte, last bool) {
	from, err := wire.DecodeFromNode(frame)
	if err != nil {
		c.s.fail(FailReply, "client %d: %v", c.place, err)
		return
	}
	if from.Eviction != nil {
		c.s.result.Brokers[brokerEvicted]++
	} else if protocol.Status(from.Reply.Status) == protocol.StatusNotCommitted {
		c.s.result.Brokers[brokerNotCommitted]++
		c.connected.connection.open++
	}
	c.follow(c.connected.session.Receive(frame), from.Reply)
	if last && c.connected.connection != nil {
		c.disconnect()
	}
}

// follow does what the session says, after a reply if there was one.
func (c *client) follow(out library.Output, reply *wire.Reply) {
	s, k := c.s, c.connected
	k.selection.unwatch()
	if out.LoginFailed != nil {
		s.fail(FailReply, "client %d: %v", c.place, out.LoginFailed)
		return
	}
	if out.LoggedIn != nil {
		s.result.Sessions++
		s.result.Brokers[brokerLogin]++
	}
	if out.Done != nil {
		c.conclude(out.Done, reply)
	}
	switch {
	case out.Drop:
		c.disconnect()
	case out.Send != nil:
		k.paused, c.sendAt = false, s.schedule.Now+connectedTicks
		k.connection.carry(toProcess, out.Send)
		if s.lasting != nil {
			k.selection.watch()
		}
	case out.Pause != 0:
		k.paused, c.sendAt = true, s.schedule.Now+s.chances.clients.Between(1, 30)
	}
}

// conclude puts an outcome into the history. What has failed is in none: if it had an effect,
// others see what nobody has done.
func (c *client) conclude(o *library.Outcome, reply *wire.Reply) {
	switch {
	case c.actor != nil:
		c.acted(o)
	case o.Verdict == library.Unknown:
		c.s.result.Brokers[brokerUnknown]++
		c.unknown()
	case o.Verdict == library.Failed && !o.Rejected:
		if !c.s.gone(c.group) {
			c.s.fail(FailReply, "client %d, group %d: %v", c.place, c.group, o.Err())
		}
		c.rest()
	case c.reading:
		c.s.result.Brokers[brokerRouted]++
		c.told(reply.Body)
	default:
		c.s.result.Brokers[brokerRouted]++
		c.finish(reply)
	}
}
