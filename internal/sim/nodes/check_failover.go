package nodes

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// Core lets a replica leave its view or stay silent at any time, because neither is unsafe. These
// checks state when it may, as in spec/Failover.tla and spec/Idle.tla. A run would otherwise fail
// only if the needless view changes or the silence went on for seconds.

// failover is what the checker has seen of the views of one group.
type failover struct {
	// granted has the replicas whose grants have reached an asker since its last request. Those of
	// earlier rounds must not count, because their senders may have heard the primary again.
	granted map[asker]members.Nodes
	// free is the last view that a replica may enter without a pre-vote.
	free wire.View
}

// asker is a process that asks for pre-votes against a view.
type asker struct {
	process int
	view    wire.View
}

// allowRound lets the replicas pass over the next primaries of a view that is certain to end.
func (f *failover) allowRound(view wire.View, voters int) {
	f.free = max(f.free, view+wire.View(voters))
}

// noteFailover records a request for pre-votes, or the probe of a primary that has restarted.
func (c *checker) noteFailover(p *process, f *failover, m wire.Message) {
	switch vote, isVote := m.(*wire.PreVote); {
	case isVote && !vote.Granted:
		delete(f.granted, asker{p.ID, vote.View})
	case !isVote && c.leads(p, m.InView()):
		f.allowRound(m.InView(), 1)
	}
}

// noteGrant records a message that reaches a process, if it grants that process a pre-vote.
func (c *checker) noteGrant(p *process, m wire.Message) {
	if relay, is := m.(*wire.Relay); is && int(relay.To) == p.ID {
		m = relay.Message
	}
	if vote, is := m.(*wire.PreVote); is && vote.Granted {
		c.groups[vote.Group].failover.granted[asker{p.ID, vote.View}] |= members.Only(vote.Replica)
	}
}

// checkPreVoted runs when a replica enters a view of its own accord. A quorum must have granted
// that, unless the primary has restarted or hands over, or the group begins an epoch at its
// preferred node (R26).
func (c *checker) checkPreVoted(p *process, group wire.GroupID, view wire.View) {
	f, left := &c.groups[group].failover, view-1
	voters := c.s.voters(left).Count()
	if c.leads(p, left) {
		f.allowRound(left, voters)
	}
	firstRound := members.Used(view) <= uint64(voters)
	if c.s.plan.upgrade != upgradeDone || c.s.expectsForks || firstRound || view <= f.free {
		return
	}
	agreed := f.granted[asker{p.ID, left}] | members.Only(wire.ReplicaID(p.ID))
	if agreed.Count() < vsr.QuorumsOf(voters).ViewChange {
		c.s.fail(FailPromise, "process %d, group %d: leaves view %d, to which only %v have agreed",
			p.ID, group, left, agreed)
	}
}

// checkSleepers requires that each sleeping replica of a process owes nothing (R24).
func (c *checker) checkSleepers(p *process) {
	for _, g := range p.hosted {
		if g == nil || !g.Asleep() {
			continue
		}
		if owed := c.owedBy(p, g.ID()); owed != "" {
			c.s.fail(FailStalled, "process %d, group %d: sleeps although %s", p.ID, g.ID(), owed)
		}
	}
}

// owedBy returns why a replica must be awake, or "".
func (c *checker) owedBy(p *process, group wire.GroupID) string {
	now, node := p.state(group), p.runtime()
	switch {
	case now.Status != vsr.StatusNormal || now.CommitMin < max(now.Head, now.CommitMax):
		return "it has no view, or has not executed its log"
	case p.hosted[group].Pending() > 0:
		return "a request waits for its reply"
	case !now.Leads && !node.Up().Has(now.Primary):
		return "it suspects the primary"
	case !now.Leads:
		return ""
	}
	for _, peer := range c.s.processes {
		id := wire.ReplicaID(peer.ID)
		lags := c.groups[group].everExecuted[id] < now.CommitMin
		isNew := peer.committedAtFormat != nil // A replica on a new disk wakes the primary itself.
		if lags && !isNew && node.Up().Has(id) && node.Members().Has(id, peer.Since) {
			return "a backup that it reaches has never executed its last op"
		}
	}
	return ""
}
