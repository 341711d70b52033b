package sim

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// promises are the PrepareOKs that a replica has sent in the last view in which it sent any.
type promises struct {
	view wire.View
	ids  map[wire.Op]wire.Checksum
}

// add takes note of a promise.
func (p *promises) add(view wire.View, id wire.PrepareID) {
	if p.ids == nil || view > p.view {
		p.view, p.ids = view, map[wire.Op]wire.Checksum{}
	}
	p.ids[id.Op] = id.Checksum
}

// written checks that no write took the durable views back (R1, R2).
func (c *checker) written(replica int) {
	d, w := c.disk(replica), &c.replicas[replica]
	before, now := w.superblock, d.superblock
	if now.View < before.View || now.LogView < before.LogView {
		c.s.fail(FailMonotone, "replica %d stores view %d, log view %d after %d, %d", replica,
			now.View, now.LogView, before.View, before.LogView)
	}
	w.superblock = now
	if view := d.view(); view < w.durable {
		c.s.fail(FailMonotone, "the disk of replica %d goes back from view %d to view %d", replica,
			w.durable, view)
	} else {
		w.durable = view
	}
}

// crashed forgets what a crash takes along.
func (c *checker) crashed(replica int) {
	w := &c.replicas[replica]
	w.executed, w.transfer, w.rejoining = 0, transferring{}, rejoining{}
	w.adopting, w.serving, w.turning, w.pacing = adopting{}, serving{}, turning{}, pacing{}
	w.last = vsr.State{Status: vsr.StatusRecovering}
	c.written(replica) // of what was under way some may have landed
}

// booted follows a replica to the checkpoint from which it has started.
func (c *checker) booted(replica int) {
	if newest := c.disk(replica).newestSnapshot(); newest != nil {
		c.replicas[replica].transfer.checkpoint = newest.id.Op
	}
	c.jumped(replica)
}

// jumped follows a replica whose machine was put to where a checkpoint is, at its boot or by an
// install. Its state must equal that of a replica which has executed those ops (R17, R21).
func (c *checker) jumped(replica int) {
	w, op := &c.replicas[replica], c.s.cluster.Applied(replica)
	if op == w.executed {
		return
	}
	switch {
	case int(op) > len(c.states):
		c.s.fail(FailState, "replica %d starts from op %d, which no replica has executed",
			replica, op)
	case c.s.cluster.Machine(replica).Checksum() != c.states[op-1]:
		c.s.fail(FailState, "replica %d starts from another state after op %d", replica, op)
	}
	w.executed = op
}

// places reports whether a boot would find this very prepare in the log, or committed below it:
// then the chain from the base downward has it.
func (c *checker) places(p *placement, id wire.PrepareID) bool {
	if id.Op <= p.base.Op {
		return int(id.Op) <= len(c.committed) && c.committed[id.Op-1] == id.Checksum
	}
	return p.at(id)
}
