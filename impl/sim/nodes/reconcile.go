package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/superblock"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// The last group may begin or end with an op of the catalogue. As in a server, each process follows
// its own replica of the catalogue: after a boot it hosts the group only when that has come as far
// again, and meanwhile the log has records that no host answers for.

// gone says that a group does not exist: some replica of the catalogue has executed its removal, or
// none its creation.
func (s *simulation) gone(group wire.GroupID) bool {
	space, executed := &s.plan.space, wire.Op(len(s.check.groups[keeper].log))
	return group == s.lastGroup() &&
		(executed < space.creation || space.removal > 0 && executed >= space.removal)
}

// knowsCreation says that the catalogue of this process has come as far as the creation, if any.
func (p *process) knowsCreation() bool {
	return p.s.check.groups[keeper].done[p.id] >= p.s.plan.space.creation
}

// awaitsGroup says that the last group was created, and that this process does not host it yet.
func (p *process) awaitsGroup() bool {
	last := p.s.lastGroup()
	return p.s.plan.space.creation > 0 && !p.s.gone(last) && !p.has(last)
}

// fresh says that no earlier disk of the process has had a part in a group (R16).
func (p *process) fresh(group wire.GroupID) bool {
	if creation := p.s.plan.space.creation; creation > 0 && group == p.s.lastGroup() {
		return p.formattedAt < creation
	}
	return !p.joined
}

// hostLate boots the last group beside the others, which are running.
func (p *process) hostLate() {
	var err error
	if p.s.guard(p, func() { err = p.hostGroup(p.s.lastGroup()) }); err != nil {
		p.refuses(err)
		return
	}
	p.s.result.Hosts["group_hosted_late"]++
	p.suspect = false
	p.s.check.promisesKept(p, p.s.lastGroup())
	p.serve()
}

// knowsRemoval says that the catalogue of this process has come as far as the removal.
func (p *process) knowsRemoval() bool {
	removal := p.s.plan.space.removal
	return removal > 0 && p.s.check.groups[keeper].done[p.id] >= removal
}

// reconcile hosts the group that was created, and gives up the one that is gone.
func (p *process) reconcile() {
	last := p.s.lastGroup()
	if p.awaitsGroup() && p.knowsCreation() {
		p.hostLate()
	}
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

// stillKnown demands that a group is in the superblock, if it was there before: nothing of it goes
// while a boot may ask for it (R17).
func (c *checker) stillKnown(p *process, group wire.GroupID) {
	same := func(g superblock.GroupState) bool { return g.Group == group }
	if c.groups[group].durable[p.id].ReplicaCount > 0 &&
		!slices.ContainsFunc(p.storage.Groups(), same) {
		c.s.fail(FailMonotone, "process %d, group %d: its superblock has forgotten it", p.id, group)
	}
}
