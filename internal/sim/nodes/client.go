package nodes

import (
	"slices"
	"strconv"

	"github.com/zeebo/xxh3"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/sim/crossplane"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// client is a simulated client of one group, with at most one request in flight. It resends the
// request to one process after another until it gets an answer (R18). If its session has ended, the
// outcome is unknown: the operation stays open in the history, and the client registers again.
type client struct {
	// s is the run.
	s *simulation
	// index is the client's position in simulation.clients.
	index int
	// group is the group that it uses.
	group wire.GroupID
	// key names that group in the history.
	key string
	// target is the process that it sends to.
	target int
	// name is the high half of its id. It changes at the first Register after a loss, because the
	// group may then give an old session's number again. A real client draws an id for each session.
	name uint64
	// registration is the number of its last Register.
	registration wire.RequestNumber
	// session is its current session, or 0 if it has none.
	session wire.SessionNumber
	// born is the op that created its row in the client table. Replies from before that op belong to
	// an evicted row.
	born wire.SessionNumber
	// number is the number of its last write.
	number wire.RequestNumber
	// busy is set while a request is in flight.
	busy bool
	// registering is set if that request is a Register.
	registering bool
	// reading is set if that request is a linearizable read.
	reading bool
	// reads is the number of its last read.
	reads wire.RequestNumber
	// readFloor is the highest op that was acknowledged when that read began. The reply must show it.
	readFloor wire.Op
	// expiry is for the check of a trimmed partition's expiry.
	expiry clientExpiry
	// request is the request in flight, or the last one.
	request wire.Request
	// payload is that request as the network carries it.
	payload testbed.Payload
	// operation is that request as the history records it.
	operation lin.Operation
	// incarnation counts the operations that the client has left open. The history sees a new client
	// after each, because a client cannot begin an operation while another is open.
	incarnation int
	// model is the history that the operation belongs to.
	model lin.Model
	// sendAt is the tick at which the client next begins or resends a request.
	sendAt int
	// seen has the last value that it saw for each key of a register group.
	seen []uint64
	// knownNumber is the highest offset that a partition has given it, or in the metadata the id of
	// the last stream that it created. It is -1 before that.
	knownNumber int64
	// knownName is the name of that stream.
	knownName string
	// chore is the request in flight if that is a chore, and otherwise nil.
	chore *chore
	// chores counts the chores that it has begun, and selects the next.
	chores int
	// refusals counts how often the request in flight was not accepted. It sets the backoff.
	refusals int
	// view is the newest view that a refusal has reported.
	view wire.View
	// answered counts the requests that were both begun and answered after the faults healed. Each
	// round of the lasting phase resets it.
	answered int
	// begunHealed is set if the request in flight was begun after the faults healed.
	begunHealed bool
	// connected is the state of a client that uses the client protocol. It is nil for a client that
	// submits directly to a group.
	connected *connected
	// actor, if not nil, chooses the requests and keeps their history.
	actor *crossplane.Actor
	// member is an actor's state in the shared consumer group.
	member member
	// carrier, if not nil, makes the client carry the requests of the shared client.
	carrier *carrier
}

func newClient(s *simulation, place int) *client {
	group := wire.GroupID(place % len(s.plan.shape.policies))
	c := &client{
		s: s, index: place, group: group, key: groupKey(group),
		target: place % s.plan.shape.replicas, seen: make([]uint64, s.plan.shape.keys), knownNumber: -1,
		sendAt: s.random.clients.Between(1, s.plan.shape.thinkTicks),
	}
	c.number, c.reads = s.plan.age.request, s.plan.age.request
	c.registration = s.plan.age.request
	// The first client never has a connection, because loseQuorum controls it directly.
	if place > 0 && place <= s.plan.clients.connections && s.workloadOf(group) != (register{}) {
		c.connected = c.newConnected(rootToken)
		if !c.unnumbered() && s.random.clients.Chance(3, 4) {
			c.connected.producer = newProducer(c)
		}
	}
	return c
}

// unnumbered reports whether the client behaves as Apache Iggy's do: its Registers have no number,
// and its request numbers have gaps. Such clients share the client tables with the others.
func (c *client) unnumbered() bool {
	return !c.s.options.Calm && c.carrier == nil && (c.index%3 == 2) != (c.actor != nil)
}

// clientOf returns the index of the client that an id belongs to.
func clientOf(id wire.ClientID) int { return int(id.Lo) - 1 }

// tick begins the next request, or resends the one in flight. It is called from the tick sendAt on.
func (c *client) tick() {
	if c.s.gone(c.group) || c.s.isIdle(c.group) {
		return
	}
	if !c.busy {
		if c.s.healed && (c.answered >= healedRequests || c.waitsForTurn()) {
			return
		}
		switch {
		case c.connected != nil:
			c.submit()
			return
		case c.session == 0:
			c.register()
		case !c.s.options.Calm && !c.s.healed && c.s.random.clients.Chance(1, logoutOdds):
			c.logout()
			return
		case c.wantsRead():
			c.beginRead()
		default:
			c.begin()
		}
		c.payload = payloadOf(c.request.Client, new(c.request))
	} else if c.connected != nil {
		c.retry()
		return
	} else if c.s.drownsInResends(c.group) {
		c.sendAt = c.s.schedule.Now + c.s.plan.shape.resendTicks
		return
	} else {
		c.target = c.s.nextTarget(c.target)
	}
	c.send()
}

// drownsInResends reports whether the clients of a group must not resend for now. Without the
// preflight, which no server turns off, each resend becomes an op. A crowd of clients would then
// add ops faster than a primary that is short of memory executes them.
func (s *simulation) drownsInResends(group wire.GroupID) bool {
	const backlogMax = 256
	return s.plan.shape.noPreflight && slices.ContainsFunc(s.processes, func(p *process) bool {
		if !p.has(group) {
			return false
		}
		now := p.state(group)
		return now.Leads && now.CommitMax-now.CommitMin > backlogMax
	})
}

// wantsRead decides whether the next request is a read. After the faults have healed, each client's
// first request is a write, because only a write shows that the log makes progress.
func (c *client) wantsRead() bool {
	read := c.s.random.clients.Chance(c.s.plan.shape.reads, 10)
	read = read || c.expiry.pollDue && c.s.plan.shape.reads > 0
	return read && !(c.s.healed && c.answered == 0)
}

// waitsForTurn reports whether other clients of the group must finish first, after the faults have
// healed.
//
// Clients that outnumber the rows of the client table would keep evicting each other. They
// therefore take turns, half a table at a time. For example, with 16 rows, only the first 8
// unfinished clients send. The table evicts its least recently used row, so it never evicts one of
// those.
func (c *client) waitsForTurn() bool {
	groups, capacity := len(c.s.plan.shape.policies), c.s.plan.shape.capacity
	if (len(c.s.clients)+groups-1)/groups <= capacity {
		return false
	}
	places := max(1, capacity/2)
	for _, other := range c.s.clients[:c.index] {
		if other.group == c.group && (other.busy || other.answered < healedRequests) {
			if places--; places == 0 {
				return true
			}
		}
	}
	return false
}

// send sends the request to the target, and sets the time for a resend.
func (c *client) send() {
	c.sendAt = c.s.schedule.Now + c.s.plan.shape.resendTicks
	c.s.request(c.index, c.target, c.payload)
}

// envelope returns a request with only the fields that identify the client.
func (c *client) envelope() wire.Request {
	return wire.Request{
		Cluster: ClusterID, Group: c.group, UserID: rootUser,
		Client: wire.ClientID{Hi: c.name, Lo: uint64(c.index) + 1},
	}
}

// rootUser is the user of all clients except guests.
const rootUser = metadata.RootID

// register asks for a session.
func (c *client) register() {
	const names = 4 // The names below this are those of readers, connections and pings.
	c.name = uint64(names * c.s.check.groups[c.group].losses)
	c.registration++
	c.busy, c.registering = true, true
	c.request = c.envelope()
	c.request.Operation, c.request.Number = wire.OperationRegister, c.registration
	if c.unnumbered() {
		c.request.Number = clienttable.Unnumbered
	}
}

// logoutOdds makes one request in so many a Logout. Sessions thus live long enough to be used.
const logoutOdds = 100

// logout ends the session without waiting for the reply. The Logout may then be executed after the
// client's next Register, and must not end that session (R18).
func (c *client) logout() {
	m := c.envelope()
	m.Operation, m.Session, m.Number = wire.OperationLogout, c.session, c.number+1
	c.s.request(c.index, c.target, payloadOf(m.Client, &m))
	c.session = 0
	c.endRequest()
}

// backOff schedules the resend after a refusal. If the refusal reports a newer view, the client
// soon tries that view's primary. Otherwise it tries the next process, with exponential backoff:
// after up to 4, 8, 16 ticks and so on, but never later than shape.resendTicks.
func (c *client) backOff(m *wire.Reply) {
	const doublingsMax = 6
	if n := len(c.s.computers); m.View > c.view {
		c.view, c.refusals = m.View, 0
		c.target = (c.s.primaryOf(m.View) + n - 1) % n // The resend goes to the process after target.
	}
	longest := min(4<<min(c.refusals, doublingsMax), c.s.plan.shape.resendTicks)
	c.refusals++
	c.sendAt = c.s.schedule.Now + c.s.random.clients.Between(1, longest)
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
	sum := xxh3.Hash128Seed(c.request.Body, uint64(c.request.Operation)) // No process verifies it.
	c.request.RequestChecksum = wire.Checksum{Lo: sum.Lo, Hi: sum.Hi}
}

// beginOperation begins an operation of the history.
func (c *client) beginOperation() {
	call := c.s.history.nextStep()
	c.operation = lin.Operation{
		Client: c.incarnation*clientsMax + c.index, ID: uint64(call), Call: call,
		Key: c.key,
	}
}

// groupKey names a group in histories.
func groupKey(group wire.GroupID) string { return "group-" + strconv.Itoa(int(group)) }

// endRequest forgets the request in flight, and schedules the next after a pause.
func (c *client) endRequest() {
	c.busy, c.registering, c.reading = false, false, false
	c.chore, c.refusals = nil, 0
	c.sendAt = c.s.schedule.Now + c.s.random.clients.Between(1, c.s.thinkTicks(c.group))
}

// onDirectReply handles a reply. It ignores those that do not match the request in flight.
func (c *client) onDirectReply(m *wire.Reply) {
	if !c.registering && !c.reading && m.Status == 0 && wire.SessionNumber(m.Op) < c.born {
		return // It answers the same number in an evicted row of this client (R18).
	}
	if !c.busy || m.Number != c.request.Number || m.Operation != c.request.Operation ||
		m.Client != c.request.Client || m.Group != c.group ||
		m.RequestChecksum != c.request.RequestChecksum {
		return
	}
	if m.Status == uint32(protocol.StatusNotCommitted) && c.s.gone(c.group) {
		return
	}
	if m.Status == 0 && c.index >= c.s.plan.clients.sticky {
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
	case replica.StatusNotAccepted, replica.StatusDiskFull: // The request entered no log.
		c.backOff(m)
	case replica.StatusInvalidSession, replica.StatusApplied, replica.StatusRefused:
		if m.Status != replica.StatusInvalidSession {
			c.s.fail(FailReply, "client %d: request %d of session %d has status %d, although no "+
				"other request has its number", c.index, c.number, c.session, m.Status)
		}
		c.abandonRequest()
	default:
		c.s.fail(FailReply, "client %d: status %d", c.index, m.Status)
	}
}

// registered begins a session. If the client table has kept the client's row, the request numbers
// continue from the last executed one.
func (c *client) registered(m *wire.Reply) {
	session, born, watermark, ok := replica.ParseSessionBody(m.Body)
	if !ok || session < c.session {
		c.s.fail(FailReply, "client %d: session %d after %d", c.index, session, c.session)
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
	c.endRequest()
}

// abandonRequest leaves the operation open in the history. The session has ended, so the client can
// never learn the outcome.
func (c *client) abandonRequest() {
	c.operation.Open = true
	c.s.history.add(c.model, c.operation)
	c.incarnation++
	c.session = 0
	c.endRequest()
}

// finish decodes the result of a write, and records it.
func (c *client) finish(m *wire.Reply) {
	if c.spansLoss() {
		c.discardAnswer()
		return
	}
	var wrong string
	if c.chore != nil {
		wrong = c.endChore(m.Body)
	} else {
		wrong = c.s.workloadOf(c.group).end(c, m.Body)
	}
	if wrong != "" {
		c.s.fail(FailReply, "client %d, group %d: %s", c.index, c.group, wrong)
		return
	}
	c.recordAnswer()
}

// recordAnswer adds the finished operation to the history.
func (c *client) recordAnswer() {
	c.operation.Return = c.s.history.nextStep()
	c.s.history.add(c.model, c.operation)
	c.s.result.Operations++
	c.noteAnswer()
	c.endRequest()
}
