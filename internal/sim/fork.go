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
	fork := c.With(server, c.members[replica])
	fork.forked = true
	return fork
}

// clone returns a copy that shares only the state machine.
func (m *Member) clone() *Member {
	m = new(*m)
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
	return m
}

// The ways in which a record of a WAL can be damaged.
const (
	// damageBody corrupts its body.
	damageBody = iota
	// damageTail loses it and all later records.
	damageTail
	// damageRecord loses it and the later state records. The later prepares are detached (R14).
	damageRecord
	// damageWays counts them.
	damageWays = damageRecord + 1
)

// DamageWays returns the number of ways in which [Cluster.Damage] can damage a replica's WAL.
func (c *Cluster) DamageWays(replica int) int {
	return len(c.members[replica].disk.records) * damageWays
}

// Damage damages the WAL of a replica that is down. It numbers the possible ways from 0, and
// reports false if there is no way of that number. The caller tells the judge of the fault.
func (c *Cluster) Damage(replica, way int) bool {
	d, i := &c.members[replica].disk, way/damageWays
	if i >= len(d.records) {
		return false
	}
	if way%damageWays == damageBody {
		d.records[i].rotten = d.records[i].prepare != nil
		return true
	}
	later := d.records[i+1:]
	d.records, d.torn, d.superblock.LogView = slices.Clip(d.records[:i]), true, 0
	if way%damageWays == damageTail {
		return true
	}
	for _, r := range later {
		if r.prepare != nil && !r.rotten {
			detached := *r.prepare
			detached.Fill = true // A boot keeps its body, and does not extend the log with it.
			d.records = append(d.records, &walRecord{prepare: &detached, durable: true})
		}
	}
	return true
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
