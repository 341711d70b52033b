package nodes

import (
	"errors"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// promises lists the prepares that a replica has acknowledged, or committed as primary. Disaster
// recovery must find them (check_salvage.go).
type promises struct {
	// view is the newest view in which the replica has made a promise. A newer view resets ids.
	view wire.View
	// ids has the checksum of each op promised in that view.
	ids map[wire.Op]wire.Checksum
}

// add records a promise.
func (p *promises) add(view wire.View, id wire.PrepareID) {
	if p.ids == nil || view > p.view {
		p.view, p.ids = view, map[wire.Op]wire.Checksum{}
	}
	if view == p.view {
		p.ids[id.Op] = id.Checksum
	}
}

// checkPromise records a promise, and requires that the process can read the prepare. It skips ops
// that a checkpoint covers, or that a fault may have destroyed.
func (c *checker) checkPromise(p *process, group wire.GroupID, view wire.View, id wire.PrepareID) {
	w := c.groups[group]
	w.promises[p.ID].add(view, id)
	if c.s.options.Calm || p.crashArmed || c.s.plan.faultLimits.mayLack(p, group, id.Op) ||
		id.Op <= w.durable[p.ID].Checkpoint.Op {
		return
	}
	c.checkSyncedEnough(p, group, id)
	if _, err := p.storage.Read(group, id); err != nil {
		c.s.fail(FailPromise, "process %d, group %d: claims to hold op %d, but cannot read it: %v",
			p.ID, group, id.Op, err)
	}
}

// checkSentBody requires that a body which a process sends matches its header, even if the
// process's disk is corrupt (R3).
func (c *checker) checkSentBody(p *process, group wire.GroupID, m *wire.Prepare) {
	if c.s.plan.faultLimits.mayLack(p, group, m.Header.Op) &&
		wire.ChecksumOf(m.Body) != m.Header.ChecksumBody {
		c.s.fail(FailCorruption, "process %d, group %d: sent a body for op %d that does not "+
			"match its header", p.ID, group, m.Header.Op)
	}
}

// forgetUntrusted forgets the promises of a replica that has booted untrusted or wiped, because it
// may have lost anything. Core decides whether it may boot so (R15, R16).
func (c *checker) forgetUntrusted(p *process, group wire.GroupID) {
	if now := p.state(group); now.Untrusted || now.Wiped {
		c.groups[group].promises[p.ID] = promises{}
	}
}

// checkStateSynced requires that the WAL has a state record for each log view in the superblock.
// That record is synced before the superblock is written (R2), so only corruption can remove it.
func (c *checker) checkStateSynced(p *process) {
	if p.storage.Report().Damaged || p.damage.beyondIndexes {
		return
	}
	for _, state := range p.storage.Groups() {
		if !p.has(state.Group) {
			continue
		}
		if now := p.state(state.Group); !now.Wiped && now.LogView < state.LogView {
			c.s.fail(FailDurableFirst, "process %d, group %d: its superblock has log view %d, but "+
				"the log of that view was never synced", p.ID, state.Group, state.LogView)
		}
	}
}

// checkBootRefused requires that a boot without a superblock has failed for exactly that reason.
func (c *checker) checkBootRefused(p *process, err error) {
	var why superblock.Unreadable
	if !errors.As(err, &why) {
		c.s.fail(FailBoot, "process %d: booted without a readable superblock: %v", p.ID, err)
	}
}
