package sim

import (
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/judged"
)

// This file lets a test try several faults on one state of a cluster.

// Fork returns a copy of the cluster that has no packets, and that server judges. Only one replica
// may act in the copy, because it shares the others with c. It also shares that replica's state
// machine, which must therefore have no state.
func (c *Cluster) Fork(replica int, server *judged.Group) *Cluster {
	fork, m := *c, *c.members[replica]
	fork.members, fork.packets, fork.config.Server = slices.Clone(c.members), nil, server
	fork.members[replica], fork.forked = &m, true
	if m.core != nil {
		m.core = m.core.Clone()
	}
	m.writes, m.reads = slices.Clone(m.writes), slices.Clone(m.reads)
	m.executes, m.chunks = slices.Clone(m.executes), slices.Clone(m.chunks)
	m.fetched.data = slices.Clip(m.fetched.data)
	d := &m.disk
	d.records, d.snapshots = slices.Clone(d.records), slices.Clone(d.snapshots)
	d.bodies, d.settled = maps.Clone(d.bodies), placement{}
	for i, old := range d.records {
		d.records[i] = new(*old)
		for j := range m.writes {
			if m.writes[j].record == old {
				m.writes[j].record = d.records[i]
			}
		}
	}
	return &fork
}

// unplaced returns the headers of the readable prepares that a recovered log does not have.
func (d *disk) unplaced(found *vsr.Recovered) (headers []wire.PrepareHeader) {
	for _, r := range d.records {
		if r.prepare == nil || r.rotten {
			continue
		}
		if h := r.prepare.Prepare.Header; h.Op > found.Base.Op && !found.InLog(h.ID()) {
			headers = append(headers, h)
		}
	}
	return headers
}
