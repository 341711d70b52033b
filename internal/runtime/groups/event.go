package groups

import "github.com/viewstamp/viewstamp/impl/wire"

// Event is one input of a group: a message of another node, or a request.
type Event struct {
	group *Group
	// message is nil for a request.
	message wire.Message
	call    Call
}

// Group returns the group that the event is for.
func (e *Event) Group() *Group { return e.group }

// PrepareBytes returns the size of the event's prepare, or 0 if it has none.
func (e *Event) PrepareBytes() int {
	m := e.message
	if relay, is := m.(*wire.Relay); is {
		m = relay.Message
	}
	if p, is := m.(*wire.Prepare); is {
		return int(p.Header.Size)
	}
	return 0
}

// Handle processes the event. Call it in the event loop of its group.
func (e *Event) Handle() {
	g := e.group
	if relay, is := e.message.(*wire.Relay); is {
		g.node.env.Network.Send(relay.To, relay)
		return
	}
	g.Wake()
	g.updateMembers()
	switch reply, isReply := e.message.(*wire.Reply); {
	case g.host == nil || g.waitsToFetch(): // The group may have been closed while the event waited.
		if e.message == nil {
			g.Refuse(e.call)
		}
	case e.message == nil:
		g.route(e.call)
	case isReply:
		g.receiveReply(reply)
	case !g.hear(e.message):
		g.host.Receive(e.message)
	}
	g.announce()
}
