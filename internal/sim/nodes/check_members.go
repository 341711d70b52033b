package nodes

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

// A node retires the old voters while one partition still has them. That harms a client only if the
// partition does not finish its move in the next few ticks. These checks therefore state the
// conditions under which the member list and the feature level may change, as in
// spec/MemberList.tla and spec/Levels.tla, and test them at each change.

// runtime returns the runtime of a process that is up.
func (p *process) runtime() *groups.Node { return p.hosted[metadataGroup].Node() }

// followList checks a list that a replica has executed, if none has executed it before.
func (c *checker) followList(list *members.List) {
	before := c.list
	if list == nil || before != nil && list.Version <= before.Version {
		return
	}
	c.list = list
	if before == nil {
		return // It is the founding, or the list of an old cluster.
	}
	for node := range (list.Target().Voters &^ before.Needed()).All {
		c.checkPromotion(list, node)
	}
	if list.Epochs[0].Number > before.Epochs[0].Number {
		c.checkRetirement(list)
	}
}

// checkPromotion requires that a new voter has fetched what each group had committed when it joined
// (R30).
func (c *checker) checkPromotion(list *members.List, node wire.ReplicaID) {
	if int(node) >= len(c.s.computers) || !list.Has(node, c.s.computers[node].Since) {
		c.s.fail(FailPromise, "version %d makes node %d a voter, which has never run", list.Version, node)
		return
	}
	for group, op := range c.s.computers[node].committedAtJoin {
		if w := c.groups[group]; w.exists && w.everExecuted[node] < op {
			c.s.fail(FailPromise, "version %d makes node %d a voter, which has op %d of group %d, "+
				"expected at least %d", list.Version, node, w.everExecuted[node], group, op)
		}
	}
}

// checkRetirement requires that the new voters have executed the change in each group that the
// retired voters had (R30).
func (c *checker) checkRetirement(list *members.List) {
	oldest := list.Epochs[0]
	for group, w := range c.groups[:oldest.LastGroup+1] {
		if w.exists && members.EpochOf(w.at(w.last()).view) < oldest.Number {
			c.s.fail(FailPromise, "version %d retires the epochs below %d, but group %d has executed "+
				"nothing in a later one", list.Version, oldest.Number, group)
		}
	}
}

// checkOwnList runs when a process may have begun to use another member list. That list must be on
// its disk, newer than its last one, and equal to that version at all other processes (R30, R31).
func (c *checker) checkOwnList(p *process) {
	list, before := p.broker.Members(), p.list
	if list == before {
		return
	}
	p.list = list
	if before != nil && before.Supersedes(list) {
		c.s.fail(FailMonotone, "process %d: went back to the member list %s from %s", p.ID,
			list.Encode(), before.Encode())
	}
	if list.Version == 0 {
		return // Its addresses come from the configuration.
	}
	if !p.Disk.Holds(datadir.Incoming(datadir.Identity), list.Encode(), true, nil) {
		c.s.fail(FailDurableFirst, "process %d: uses version %d of the member list, which its disk "+
			"lacks", p.ID, list.Version)
	}
	// The cluster can get its identity within a version.
	content := string(list.WithFounding(members.Founding{}).Encode())
	if known, seen := c.lists[list.Version]; seen && known != content {
		c.s.fail(FailAgreement, "process %d: has the member list %s, and another process %s", p.ID,
			content, known)
	}
	c.lists[list.Version] = content
}

// hasPinned reports whether the process's disk durably requires at least a feature level.
func (p *process) hasPinned(level uint8) bool {
	for ; level <= metadata.LevelMax(); level++ {
		if p.Disk.Contents(fmt.Sprint(datadir.LevelPrefix, level), true) != nil {
			return true
		}
	}
	return false
}

// checkLevelPinned requires that a process acts at a feature level only once no older build can
// start on its disk (R25).
func (c *checker) checkLevelPinned(p *process) {
	for l := p.incarnation; p.runtime().Holds(l.level + 1); {
		l.level++
		if l.level > 1 && !p.hasPinned(l.level) {
			c.s.fail(FailDurableFirst, "process %d: holds feature level %d, which its disk does not "+
				"require", p.ID, l.level)
		}
	}
}

// checkLevelEnabled requires that every process has pinned a level which the metadata enables
// (R25). A new disk learns the level later.
func (c *checker) checkLevelEnabled(now metadata.Levels) {
	if now.Enabled <= max(c.levels.Enabled, 1) {
		return
	}
	for _, p := range c.s.processes {
		if p.disks == 1 && !p.hasPinned(now.Enabled) {
			c.s.fail(FailPromise, "feature level %d is enabled, but process %d has not pinned it",
				now.Enabled, p.ID)
		}
	}
}
