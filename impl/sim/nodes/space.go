package nodes

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/superblock"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// space is what makes room scarce in a run: small bounds, and groups that leave their records in a
// log which others go on filling (R17).
type space struct {
	records int // of the log's index; 0: as in a server
	bounds  wal.Bounds
	// idleAt is the tick from which the clients of the last group are silent, until all others
	// have had their answers after the faults; 0: never.
	idleAt int
	// cutOff says that its replicas hear nothing of one another for as long: what they have stored
	// does not commit, and must not hold up the other groups.
	cutOff bool
	// removal is the op of the catalogue with which the last group is gone; 0: none.
	removal wire.Op
}

// keeper is the group of the catalogue, where there are several.
const keeper wire.GroupID = 0

// drawSpace lets the seed choose.
func (p *plan) drawSpace(random random) {
	s, groups := &p.space, len(p.shape.policies)
	s.bounds = replica.DefaultBounds()
	s.bounds.UnflushedBytes = random.pick(2000, s.bounds.UnflushedBytes)
	p.limits.RepairBytes = random.pick(100, 2000, vsr.RepairBytesMax, vsr.RepairBytesMax)
	for i, w := range p.shape.workloads {
		if w == (partitionLog{}) && random.chance(1, 3) {
			p.shape.workloads[i] = trimmedLog{}
		}
	}
	switch random.IntN(3) {
	case 0:
		p.shape.logFiles, p.shape.logFileBytes = 3+groups, 32<<10
	case 1:
		s.records = 4*vsr.PipelineMax + 16*groups
	}
	switch fate := random.IntN(3); {
	case groups == 1:
	case fate == 0:
		s.idleAt, s.cutOff = random.pick(1, random.skewed(DefaultTicks), random.skewed(DefaultTicks)),
			random.chance(2, 3)
	case fate == 1:
		s.removal = wire.Op(random.between(2, 40))
	}
	p.words = append(p.words, fmt.Sprintf("records=%d unflushed<=%d repair<=%d idle_at=%d "+
		"cut_off=%t removal=%d", s.records, s.bounds.UnflushedBytes, p.limits.RepairBytes, s.idleAt,
		s.cutOff, s.removal))
}

// lastGroup is the one that may be idle, or go.
func (s *simulation) lastGroup() wire.GroupID { return wire.GroupID(len(s.check.groups) - 1) }

// idles says that a group has no requests for now.
func (s *simulation) idles(group wire.GroupID) bool {
	if at := s.plan.space.idleAt; at == 0 || group != s.lastGroup() || s.schedule.now < at {
		return false
	}
	return !s.healed || slices.ContainsFunc(s.clients, func(other *client) bool {
		return other.group != group && other.isOwed()
	})
}

// gone says that some replica of the catalogue has executed the removal of a group.
func (s *simulation) gone(group wire.GroupID) bool {
	removal := s.plan.space.removal
	return removal > 0 && group == s.lastGroup() && len(s.check.groups[keeper].log) >= int(removal)
}

// knowsRemoval says that the catalogue of this process has come as far as the removal.
func (p *process) knowsRemoval() bool {
	removal := p.s.plan.space.removal
	return removal > 0 && p.s.check.groups[keeper].done[p.id] >= removal
}

// reconcile gives up the group that is gone, as a server does.
func (p *process) reconcile() {
	last := p.s.lastGroup()
	if !p.knowsRemoval() || !p.has(last) {
		return
	}
	if err := p.hosts[last].Close(); err != nil {
		p.s.fail(FailStorage, "process %d: %v", p.id, err)
	}
	p.hosts = p.hosts[:last]
	p.storage.Forget(last, keeper, p.s.plan.space.removal)
	p.s.result.Hosts["group_removed"]++
}

// has says whether a process hosts a group now.
func (p *process) has(group wire.GroupID) bool { return int(group) < len(p.hosts) }

// stillKnown demands that a boot finds a group that it has to host in the superblock, if it was
// there before: nothing of a group goes while a boot may ask for it (R17).
func (c *checker) stillKnown(p *process, group wire.GroupID) {
	same := func(g superblock.GroupState) bool { return g.Group == group }
	if c.groups[group].durable[p.id].ReplicaCount > 0 &&
		!slices.ContainsFunc(p.storage.Groups(), same) {
		c.s.fail(FailMonotone, "process %d, group %d: its superblock has forgotten it", p.id, group)
	}
}

// repairs demands that what a process serves to one replica at once is one body, or within the
// bound (R9).
func (c *checker) repairs(p *process, m *wire.RepairPrepare) {
	if !p.serving.asked || len(m.Prepare.Body) == 0 {
		return
	}
	p.serving.prepares++
	p.serving.bytes += len(m.Prepare.Body)
	most := c.s.plan.limits.RepairBytes
	if most > 0 && p.serving.prepares > 1 && p.serving.bytes > most {
		c.s.fail(FailBound, "process %d, group %d: answers one question with %d bytes, expected at "+
			"most %d", p.id, m.Group, p.serving.bytes, most)
	}
}

// serving is what a process has sent in answer to the question of repair that it is being asked.
type serving struct {
	asked           bool
	prepares, bytes int
}
