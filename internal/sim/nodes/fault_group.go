package nodes

import (
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
)

// Most faults strike a whole process or link, and so all of its groups alike. The faults in this
// file strike one group. They set it apart from the groups and the sessions that depend on it.

// lagTicksMax is the longest time for which a replica lags.
const lagTicksMax = 600

// groupFault is a fault that strikes one group for a while.
type groupFault struct {
	// group is that group.
	group wire.GroupID
	// until is the tick at which the fault ends.
	until int
}

// strikes reports whether the fault affects a group now.
func (f groupFault) strikes(s *simulation, group wire.GroupID) bool {
	return group == f.group && s.schedule.Now < f.until
}

// injectLag may make a replica miss all messages of the protocol, most often that of the metadata.
// Its process then leads partitions and routes requests with metadata that is out of date (R22).
func (p *process) injectLag() {
	s, chance := p.s, p.s.random.links
	if !s.inject(chance, "lag", p.Site(), s.plan.rates.Lag, testbed.RateTicks) {
		return
	}
	p.lag = groupFault{group: metadataGroup, until: s.schedule.Now + chance.Between(1, lagTicksMax)}
	if chance.Chance(1, 4) {
		p.lag.group = wire.GroupID(chance.IntN(len(s.check.groups)))
	}
}

// misses reports whether a message for the process is lost to a lag or an eviction. Requests and
// the heartbeats of nodes still arrive.
func (p *process) misses(m wire.Message) bool {
	switch command := m.Command(); {
	case p.s.healed, command == wire.CommandRequest, command == wire.CommandHeartbeat:
		return false
	case command == wire.CommandReply:
		return p.s.eviction.strikes(p.s, m.GroupID())
	}
	return p.lag.strikes(p.s, m.GroupID())
}

// evictionTicks is how long an eviction lasts. It ends before a broker sends a request again.
const evictionTicks = 40

// injectEviction may plan an eviction in a group other than the metadata. Each session there then
// ends just after its next request is executed, while the replies that brokers wait for are lost. A
// request that a broker sends again finds no trace of its first copy (R18).
func (s *simulation) injectEviction() {
	chance := s.random.clients
	group := wire.GroupID(chance.IntN(len(s.plan.shape.policies)))
	if s.workloadOf(group) != (metadataWorkload{}) &&
		s.inject(chance, "evict", site{}, s.plan.rates.Evict, testbed.RateTicks) {
		s.check.groups[group].evictionDue = true
	}
	evicted := s.evicted
	s.evicted = nil
	for _, r := range evicted {
		s.endSession(s.eviction.group, r)
	}
}

// noteForEviction runs when the first replica executes a request. An eviction begins only then,
// because a group under faults executes nothing most of the time.
func (s *simulation) noteForEviction(group wire.GroupID, r request) {
	if s.healed || r.client.IsZero() {
		return
	}
	if w := s.check.groups[group]; w.evictionDue {
		w.evictionDue, s.eviction = false, groupFault{group, s.schedule.Now + evictionTicks}
	}
	if s.eviction.strikes(s, group) {
		s.evicted = append(s.evicted, r)
	}
}

// endSession logs the client of a request out. A full client table would drop its row too, but
// filling the table takes longer than the client waits.
func (s *simulation) endSession(group wire.GroupID, r request) {
	for _, p := range s.processes {
		if p.has(group) && p.state(group).Leads {
			p.hosted[group].Offer(&wire.Request{
				Cluster: ClusterID, Group: group, UserID: rootUser, Operation: wire.OperationLogout,
				Client: r.client, Session: r.session, Number: r.number + 1,
			}, noReply{})
		}
	}
}

// noReply is the sender of a request whose reply is of no interest.
type noReply struct{}

// Answer implements groups.Asker.
func (noReply) Answer(*wire.Reply) {}
