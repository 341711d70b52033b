package nodes

import (
	"strconv"

	"github.com/zeebo/xxh3"

	"github.com/viewstamp/viewstamp/impl/clienttable"
	"github.com/viewstamp/viewstamp/impl/internal/crossplane"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/testbed"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// client has one request of one group outstanding. It sends the same again, to another process
// each time, until there is an answer (R18). When it hears that its session is over the outcome
// is unknown: the request stays open in the history, and the client registers anew.
type client struct {
	s     *simulation
	place int
	group wire.GroupID
	key   string // of the group
	// target is the process that it believes to be the primary.
	target int
	// registration is the number of its Registers, session what the last one gave.
	registration wire.RequestNumber
	session      wire.SessionNumber
	// born is the op that its row of the client table was created at.
	born        wire.SessionNumber
	number      wire.RequestNumber // of the last request
	busy        bool
	registering bool
	// reading says that what is outstanding is a read, the last of so many; it must show the op
	// floor.
	reading bool
	reads   wire.RequestNumber
	floor   wire.Op
	request wire.Request
	payload testbed.Payload // of the request
	// operation is the outstanding request as the history has it; lives tells the clients of
	// the history apart, as an open request is followed by others.
	operation lin.Operation
	lives     int
	model     lin.Model
	sendAt    int // tick at which to send or begin
	// seen are the values that it knows of a register's keys, known the highest offset that it
	// was given by a partition, -1 before; in the catalogue the id of the stream that it created
	// last, and knownName its name.
	seen      []uint64
	known     int64
	knownName string
	// chore is the outstanding request if it is one, the last of so many.
	chore  *chore
	chores int
	// refused counts how often the outstanding request was not accepted; view is the newest that a
	// refusal has named.
	refused int
	view    wire.View
	// answered counts requests that were begun and answered in the healed phase.
	answered    int
	begunHealed bool
	// connected is nil if it has no connection, and hands its requests to a group.
	connected *connected
	// actor, if not nil, chooses the requests and keeps their history.
	actor  *crossplane.Actor
	member member
}

func newClient(s *simulation, place int) *client {
	group := wire.GroupID(place % len(s.plan.shape.policies))
	c := &client{
		s: s, place: place, group: group, key: groupKey(group),
		target: place % s.plan.shape.replicas, seen: make([]uint64, s.plan.shape.keys), known: -1,
		sendAt: s.chances.clients.Between(1, s.plan.shape.thinkTicks),
	}
	// The first has none: a ruin drives it.
	if place > 0 && place <= s.plan.front.connections && s.workloadOf(group) != (register{}) {
		c.connected = c.newConnected(token)
	}
	return c
}

// unnumbered reports whether the client behaves as Apache Iggy's do: its Registers have no number,
// and its request numbers have gaps. Such clients share the client tables with the others.
func (c *client) unnumbered() bool {
	return !c.s.options.Calm && (c.place%3 == 2) != (c.actor != nil)
}

// clientOf returns the place of the client that an id belongs to.
func clientOf(id wire.ClientID) int { return int(id.Lo) - 1 }

// tick begins or sends, when its time has come.
func (c *client) tick() {
	if c.s.gone(c.group) || c.s.idles(c.group) {
		return
	}
	if !c.busy {
		if c.s.healed && (c.answered >= healedRequests || c.waits()) {
			return
		}
		switch {
		case c.connected != nil:
			c.submit()
			return
		case c.session == 0:
			c.register()
		case !c.s.options.Calm && !c.s.healed && c.s.chances.clients.Chance(1, logoutOdds):
			c.logout()
			return
		case c.wantsRead():
			c.beginRead()
		default:
			c.begin()
		}
		c.payload = payloadOf(c.request.Client, new(c.request))
	} else if c.connected != nil {
		c.persist()
		return
	} else {
		c.s.result.Resent++
		c.target = c.s.nextTarget(c.target)
	}
	c.send()
}

// wantsRead says that the next thing is a read. After the faults the first of each client goes
// through the log, which owes more than reads.
func (c *client) wantsRead() bool {
	read := c.s.chances.clients.Chance(c.s.plan.shape.reads, 10)
	return read && !(c.s.healed && c.answered == 0)
}

// waits says that others of the group come first. After the faults they take turns if they are
// more than the table has rows: they would go on ending one another's sessions. As the least
// recently used row is what is evicted, half the table may be in use at once, so that a
// crowd is done within the time that a run has.
func (c *client) waits() bool {
	groups, capacity := len(c.s.plan.shape.policies), c.s.plan.shape.capacity
	if (len(c.s.clients)+groups-1)/groups <= capacity {
		return false
	}
	turns := max(1, capacity/2)
	for _, other := range c.s.clients[:c.place] {
		if other.group == c.group && (other.busy || other.answered < healedRequests) {
			if turns--; turns == 0 {
				return true
			}
		}
	}
	return false
}

func (c *client) send() {
	c.sendAt = c.s.schedule.Now + c.s.plan.shape.patience
	c.s.request(c.place, c.target, c.payload)
}

func (c *client) envelope() wire.Request {
	return wire.Request{
		Cluster: ClusterID, Group: c.group, Client: wire.ClientID{Lo: uint64(c.place) + 1},
		UserID: user,
	}
}

// user is who all clients are.
const user = metadata.RootID

// register asks for a session.
func (c *client) register() {
	c.registration++
	c.busy, c.registering = true, true
	c.request = c.envelope()
	c.request.Operation, c.request.Number = wire.OperationRegister, c.registration
	if c.unnumbered() {
		c.request.Number = clienttable.Unnumbered
	}
}

// logoutOdds is of how many things that a client does one is a Logout.
const logoutOdds = 100

// logout ends the session. There is no answer: it may execute when the client has another (R18).
func (c *client) logout() {
	m := c.envelope()
	m.Operation, m.Session, m.Number = wire.OperationLogout, c.session, c.number+1
	c.s.request(c.place, c.target, payloadOf(m.Client, &m))
	c.session = 0
	c.rest()
}

// backOff sends again after a refusal: soon to the primary of a newer view that it names, else to
// the next process, and later each time, up to the patience that a client has with silence.
func (c *client) backOff(m *wire.Reply) {
	const doublingsMax = 6
	if n := len(c.s.computers); m.View > c.view {
		c.view, c.refused = m.View, 0
		c.target = (c.s.primaryOf(m.View) + n - 1) % n // tick takes the next
	}
	longest := min(4<<min(c.refused, doublingsMax), c.s.plan.shape.patience)
	c.refused++
	c.sendAt = c.s.schedule.Now + c.s.chances.clients.Between(1, longest)
}

// begin chooses the next operation.
func (c *client) begin() {
	c.number++
	if c.unnumbered() {
		c.number += c.number % 3
	}
	c.busy, c.begunHealed = true, c.s.healed
	c.beginOperation()
	c.request = c.envelope()
	c.request.Session, c.request.Number = c.session, c.number
	c.s.workloadOf(c.group).begin(c)
	sum := xxh3.Hash128Seed(c.request.Body, uint64(c.request.Operation)) // Nobody else computes it.
	c.request.RequestChecksum = wire.Checksum{Lo: sum.Lo, Hi: sum.Hi}
}

// beginOperation begins an operation of the history.
func (c *client) beginOperation() {
	call := c.s.history.moment()
	c.operation = lin.Operation{
		Client: c.lives*clientsMax + c.place, ID: uint64(call), Call: call,
		Key: c.key,
	}
}

// groupKey names a group in histories.
func groupKey(group wire.GroupID) string { return "group-" + strconv.Itoa(int(group)) }

// rest ends the outstanding request.
func (c *client) rest() {
	c.busy, c.registering, c.reading = false, false, false
	c.chore, c.refused = nil, 0
	c.sendAt = c.s.schedule.Now + c.s.chances.clients.Between(1, c.s.plan.shape.thinkTicks)
}

// onReply takes an answer to the outstanding request; others are of the past.
func (c *client) onReply(m *wire.Reply) {
	if !c.registering && !c.reading && m.Status == 0 && wire.SessionNumber(m.Op) < c.born {
		return // to a request of that number in an earlier life of the client (R18)
	}
	if !c.busy || m.Number != c.request.Number || m.Operation != c.request.Operation ||
		m.Client != c.request.Client || m.Group != c.group ||
		m.RequestChecksum != c.request.RequestChecksum {
		return
	}
	if m.Status == uint32(protocol.StatusNotCommitted) && c.s.gone(c.group) {
		return
	}
	if m.Status == 0 && c.place >= c.s.plan.front.stubborn {
		c.target = int(m.Replica)
	}
	if c.reading {
		c.onReadReply(m)
		return
	}
	switch m.Status {
	case 0:
		if c.registering {
			c.registered(m)
		} else {
			c.finish(m)
		}
	case replica.StatusNotAccepted, replica.StatusDiskFull: // elsewhere, or later
		c.backOff(m)
	case replica.StatusInvalidSession, replica.StatusApplied, replica.StatusRefused:
		if m.Status != replica.StatusInvalidSession {
			c.s.fail(FailReply, "client %d: request %d of session %d has status %d, although no "+
				"other request has its number", c.place, c.number, c.session, m.Status)
		}
		c.unknown()
	default:
		c.s.fail(FailReply, "client %d: status %d", c.place, m.Status)
	}
}

// registered begins a session. The client table may have kept the row, with what executed.
func (c *client) registered(m *wire.Reply) {
	session, born, watermark, ok := replica.ParseSessionBody(m.Body)
	if !ok || session < c.session {
		c.s.fail(FailReply, "client %d: session %d after %d", c.place, session, c.session)
		return
	}
	c.session, c.born = session, born
	switch {
	case c.unnumbered(): // It is told no watermark, and goes on counting.
	case born == session:
		c.number = 0
	default:
		c.number = watermark
	}
	c.s.result.Sessions++
	c.rest()
}

// unknown leaves the request open: its session is over, and with it what is known of it.
func (c *client) unknown() {
	c.s.result.Unknown++
	c.operation.Open = true
	c.s.history.add(c.model, c.operation)
	c.lives++
	c.session = 0
	c.rest()
}

// finish takes the result of the outstanding request.
func (c *client) finish(m *wire.Reply) {
	var wrong string
	if c.chore != nil {
		wrong = c.endChore(m.Body)
	} else {
		wrong = c.s.workloadOf(c.group).end(c, m.Body)
	}
	if wrong != "" {
		c.s.fail(FailReply, "client %d, group %d: %s", c.place, c.group, wrong)
		return
	}
	c.answer()
}

// answer puts what was outstanding into the history, with its answer.
func (c *client) answer() {
	c.operation.Return = c.s.history.moment()
	c.s.history.add(c.model, c.operation)
	c.s.result.Operations++
	if c.begunHealed {
		c.answered++
	}
	c.rest()
}
