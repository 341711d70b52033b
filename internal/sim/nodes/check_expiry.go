package nodes

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
)

// One client of each trimmed topic switches its expiry between a short and a long age. A poll must
// not skip a message by an expiry that an acknowledged update had replaced before the poll began
// (R22).

const (
	// shortExpiry is the other age that it sets, in microseconds. It is 5 ticks, so a poll by that
	// age skips most messages.
	shortExpiry = 50_000
	// expiryOdds makes one request of that client in so many a change of the expiry.
	expiryOdds = 2
	// expiryStallTicks is how long a background task waits for its shard while an expiry is being
	// raised, as it does while a wide topic starts. Otherwise hardly any poll would meet the old age.
	expiryStallTicks = 60
)

// expiries is the history of one topic's expiry.
type expiries struct {
	// owner is the only client that changes it. With several, some short age would always be possible.
	owner *client
	// asked counts the updates that it has begun. It makes each age unique.
	asked uint64
	// ages has the first expiry, and then that of each update in the order of the log.
	ages []uint64
	// lastUpdate is the place of the last of those updates.
	lastUpdate requestPosition
	// acknowledged is the index of the last age whose update a client has seen succeed.
	acknowledged int
	// appendedAt has the timestamp of the message at each offset.
	appendedAt map[uint64]uint64
	// deletedBelow is the highest offset below which a replica has deleted all messages.
	deletedBelow uint64
}

func newExpiries() expiries {
	return expiries{ages: []uint64{trimmedExpiry}, appendedAt: map[uint64]uint64{}}
}

// changeOwnExpiry sets the short and the long expiry in turn.
var changeOwnExpiry = chore{"change_expiry", protocol.OperationUpdateTopic, func(c *client) []byte {
	e := &c.s.check.groups[c.group].expiries
	e.asked++
	c.expiry.asked = []uint64{trimmedExpiry, shortExpiry}[e.asked%2] + e.asked
	return protocol.MustAppend(nil, &protocol.UpdateTopic{
		Stream: groupsStream, Topic: protocol.Named(c.key), Name: c.key,
		Options: []protocol.Option{protocol.NumberOption(protocol.OptionExpiry, c.expiry.asked)},
	})
}}

// clientExpiry is what a client's request in flight has to do with the expiry.
type clientExpiry struct {
	// asked is the age that its update sets.
	asked uint64
	// pollDue is set from the success of that update until the client's next poll.
	pollDue bool
	// acknowledged is [expiries].acknowledged at the beginning of its poll.
	acknowledged int
	// poll is that poll.
	poll protocol.Poll
}

// beginExpiryChange may make a change of the expiry the client's request, and reports whether it
// did.
func (c *client) beginExpiryChange() bool {
	e := &c.s.check.groups[c.group].expiries
	if c.connected == nil || c.s.options.Calm || cmp.Or(e.owner, c) != c ||
		!c.s.random.expiry.Chance(1, expiryOdds) {
		return false
	}
	e.owner = c
	c.startChore(&changeOwnExpiry)
	return true
}

// noteExpiryAcknowledged runs when the client's update has succeeded.
func (c *client) noteExpiryAcknowledged() {
	e := &c.s.check.groups[c.group].expiries
	e.acknowledged = max(e.acknowledged, slices.Index(e.ages, c.expiry.asked))
	c.expiry.pollDue = true
}

// notePoll runs when the client begins a poll. The first after its update reads from the start.
func (c *client) notePoll(poll *protocol.Poll) {
	if c.expiry.pollDue {
		poll.Strategy, poll.Value = protocol.FromFirst, 0
	}
	c.expiry = clientExpiry{poll: *poll, acknowledged: c.s.check.groups[c.group].expiries.acknowledged}
}

// raisesExpiry reports whether some client is waiting for its update to the long expiry.
func (s *simulation) raisesExpiry() bool {
	return slices.ContainsFunc(s.clients, func(c *client) bool {
		return c.busy && c.chore == &changeOwnExpiry && c.expiry.asked > trimmedExpiry
	})
}

// noteExpiryUpdate records an update at its first execution.
func (m *metadataMachine) noteExpiryUpdate(p *wire.Prepare) {
	var update protocol.UpdateTopic
	if protocol.Decode(p.Body, &update) != nil || len(update.Options) != 1 {
		return
	}
	var options topicconfig.TopicOptions
	options.Set(update.Options[0], topicconfig.Changing)
	for group, w := range m.check.groups {
		e, at := &w.expiries, m.last
		isNew := cmp.Or(cmp.Compare(at.op, e.lastUpdate.op), at.index-e.lastUpdate.index) > 0
		if isNew && update.Name == groupKey(wire.GroupID(group)) {
			e.ages, e.lastUpdate = append(e.ages, options.Expiry), at
		}
	}
}

// noteMessages records what an op has appended and deleted. before is the state before the op.
func (m *partitionMachine) noteMessages(h *wire.PrepareHeader, before partition.Stats) {
	e, now := &m.check.groups[m.group].expiries, m.Stats()
	e.deletedBelow = max(e.deletedBelow, now.Start)
	for offset := before.Next; offset < now.Next; offset++ {
		e.appendedAt[offset] = h.Timestamp
	}
}

// checkNothingSkipped requires that the last message which a broker's poll has skipped is deleted,
// or has reached an age that may have been the topic's expiry during the poll.
func (c *client) checkNothingSkipped(answer []byte, first uint64) {
	s, ask, e := c.s, &c.expiry.poll, &c.s.check.groups[c.group].expiries
	var reply protocol.PollReply
	fromOffset := ask.Strategy == protocol.FromOffset || ask.Strategy == protocol.FromFirst
	if c.connected == nil || !fromOffset || s.plan.upgrade != upgradeDone ||
		protocol.Decode(answer, &reply) != nil {
		return // Below feature level 2, one wrong clock may expire messages.
	}
	skipped := first - 1
	if reply.Count == 0 {
		skipped = reply.Current // It is 0 for an empty partition too.
	}
	at, isKnown := e.appendedAt[skipped]
	if !isKnown || skipped < max(ask.Value, e.deletedBelow, 1) {
		return
	}
	if age := slices.Min(e.ages[c.expiry.acknowledged:]); at+age > s.Now() {
		s.fail(FailPromise, "client %d, group %d: a poll skips offset %d of time %d, but it expires "+
			"at age %d and the time is %d", c.index, c.group, skipped, at, age, s.Now())
	}
}
