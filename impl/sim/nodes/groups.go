package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/broker"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/superblock"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Groups begin and end with ops of the catalogue, and each broker follows its own replica of that:
// after a boot it hosts a group only when that has come as far again, and meanwhile the log has
// records that no host answers for. The checker follows whoever executes an op first.

// catalogued takes note of the groups that a catalogue has after an op.
func (c *checker) catalogued(m *metadata.Machine, op wire.Op) {
	for wire.GroupID(len(c.groups)) <= m.LastGroup() {
		c.groups = append(c.groups, newWatched())
	}
	for id := keeper + 1; id <= m.LastGroup(); id++ {
		if w := c.groups[id]; w.removed == 0 {
			as, exists := m.Group(id)
			w.exists, w.purges = exists, as.Purges
			if !exists {
				w.removed = op
			}
		}
	}
}

// gone says that a group does not exist: some replica of the catalogue has executed its removal, or
// none its creation.
func (s *simulation) gone(group wire.GroupID) bool { return !s.check.groups[group].exists }

// awaitsGroup says that a group was created which this process does not host yet.
func (p *process) awaitsGroup() bool {
	for group := p.s.plan.founded(); int(group) < len(p.s.check.groups); group++ {
		if !p.s.gone(group) && !p.has(group) {
			return true
		}
	}
	return false
}

// has says whether a process hosts a group now.
func (p *process) has(group wire.GroupID) bool {
	return uint64(group) < uint64(len(p.hosted)) && p.hosted[group] != nil
}

// hostOf returns the host of a group that the process has.
func (p *process) hostOf(group wire.GroupID) *replica.Host { return p.hosted[group].Host() }

// groups lists the groups that a process hosts, in order.
func (p *process) groups() []wire.GroupID {
	all := make([]wire.GroupID, len(p.hosts))
	for i, h := range p.hosts {
		all[i] = h.Group()
	}
	return all
}

// identity is what the disk of a process is formatted with.
func (p *process) identity() broker.Identity {
	return broker.Identity{
		Cluster: clusterName, Replica: p.ID, Replicas: p.replicas, Replaces: p.disks > 1,
	}
}

// adopted demands that a replica which had a part on an earlier disk boots as wiped on a new one,
// until it has adopted a log (R16).
func (c *checker) adopted(p *process, group wire.GroupID) {
	last, wiped := &c.groups[group].hostedOn[p.ID], &c.groups[group].wiped[p.ID]
	*wiped = *wiped || *last > 0 && *last < p.disks
	if *wiped && !p.hostOf(group).Wiped() && !p.ruined {
		c.s.fail(FailBoot, "process %d, group %d: lost its disk, but participates as if the "+
			"group were new", p.ID, group)
	}
	if *last < p.disks {
		c.groups[group].firstBoot[p.ID] = p.Boot
	}
	*last = p.disks
}

// noteReached records that a process has executed an op, or restored a checkpoint.
func (p *process) noteReached(group wire.GroupID, op wire.Op) {
	if group == keeper {
		p.reached = max(p.reached, op)
	}
}

// returned demands that a new disk says that the catalogue is back no sooner than that is where any
// replica was at the loss: else a group of the old disk could count as new (R16).
func (c *checker) returned(p *process) {
	if !p.returning || slices.Contains(p.storage.Groups(), p.identity().State()) {
		return
	}
	p.returning = false
	c.s.result.Brokers[brokerReturned]++
	// A crash can hide the report until the next boot, which begins again at its checkpoint.
	if p.reached < p.formattedAt {
		c.s.fail(FailBoot, "process %d: reports the metadata as restored at op %d, but op %d "+
			"was executed before its disk was lost", p.ID, p.reached, p.formattedAt)
	}
}

// stillKnown demands that a group is in the superblock, if it was there before: nothing of it goes
// while a boot may ask for it (R17).
func (c *checker) stillKnown(p *process, group wire.GroupID) {
	same := func(g superblock.GroupState) bool { return g.Group == group }
	if c.groups[group].durable[p.ID].ReplicaCount > 0 &&
		!slices.ContainsFunc(p.storage.Groups(), same) {
		c.s.fail(FailMonotone, "process %d, group %d: the group is missing from its superblock",
			p.ID, group)
	}
}
