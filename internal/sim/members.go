package sim

import (
	"encoding/binary"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/sim/judged"
)

// This file lets a search of states take replicas out of a cluster, compare them, and put them
// together again (package progress).

// Member returns a replica with its disk. It stays the same state once no cluster steps it.
func (c *Cluster) Member(replica int) *Member { return c.members[replica] }

// Core returns the replica's core, or nil while it is down. It is to be looked at, not stepped.
func (m *Member) Core() *vsr.Replica { return m.core }

// With returns a [Cluster.Fork] in which copies of the given members may act, and no other replica.
func (c *Cluster) With(server *judged.Group, all ...*Member) *Cluster {
	fork := *c
	fork.members, fork.packets, fork.config.Server = slices.Clone(c.members), nil, server
	for _, m := range all {
		fork.members[m.id] = m.clone()
	}
	return &fork
}

// Server returns the group that configures and judges the cores, or nil.
func (c *Cluster) Server() *judged.Group { return c.config.Server }

// SetMembers gives a member list to the running replicas among some nodes, and to each later boot.
func (c *Cluster) SetMembers(list *members.List, nodes members.Nodes) {
	c.config.Server.Members = list
	for r := range nodes.All {
		if core := c.members[r].core; core != nil {
			core.SetMembers(list)
		}
	}
}

// Answer replaces the callbacks that get the replies and the outcomes of reads.
func (c *Cluster) Answer(
	onReply func(int, *wire.Reply), onRead func(int, vsr.ReadReady),
	onReadRefused func(int, vsr.ReadRefused),
) {
	c.config.OnReply, c.config.OnRead, c.config.OnReadRefused = onReply, onRead, onReadRefused
}

// Work finishes one piece of the pending work of a replica's disk or state machine, and reports
// whether it had any.
func (c *Cluster) Work(replica int, disk, machine bool) bool {
	switch {
	case machine && c.Executes(replica) > 0:
		c.FinishExecute(replica)
	case disk && c.Writes(replica) > 0:
		c.FinishWrite(replica, 0)
	case disk && c.Reads(replica) > 0:
		c.FinishRead(replica, 0)
	default:
		return false
	}
	return true
}

// CanCheckpoint reports whether a replica runs, and its last executed op is no change of voters.
func (c *Cluster) CanCheckpoint(replica int) bool {
	m := c.members[replica]
	return m.core != nil && !slices.ContainsFunc(m.disk.records, func(record *walRecord) bool {
		if record.prepare == nil || record.prepare.Prepare.Header.ID() != m.applied {
			return false
		}
		_, isChange := members.Change(&record.prepare.Prepare.Header)
		return isChange
	})
}

// CheckpointIfPossible begins a checkpoint, unless the replica cannot take one or is taking one.
func (c *Cluster) CheckpointIfPossible(replica int) {
	if !c.members[replica].checkpointing && c.CanCheckpoint(replica) {
		c.TakeCheckpoint(replica)
	}
}

// Body returns a prepare that a replica's disk can read, or nil.
func (c *Cluster) Body(replica int, id wire.PrepareID) *wire.Prepare {
	return c.members[replica].disk.read(id)
}

// Unreadable returns the ops of which a replica's WAL has a record, and no readable body.
func (c *Cluster) Unreadable(replica int) (ops []wire.Op) {
	d := &c.members[replica].disk
	for _, record := range d.records {
		if record.rotten && d.read(record.prepare.Prepare.Header.ID()) == nil {
			ops = append(ops, record.prepare.Prepare.Header.Op)
		}
	}
	return ops
}

// AppendKey appends an encoding of a running replica that has no pending work. Two WALs get the
// same key if a boot finds the same in both. unsynced adds how many prepares a power loss takes.
//
// Errors: the replica could not boot from its disk.
func (m *Member) AppendKey(dst []byte, unsynced bool) ([]byte, error) {
	d := &m.clone().disk
	found, _, err := d.recover()
	if !unsynced {
		d.cached = 0
	}
	numbers := []uint64{
		uint64(m.id), uint64(d.superblock.View), uint64(d.superblock.LogView), uint64(d.cached),
		m.disk.reference.Checksum.Lo, m.applied.Checksum.Lo, uint64(len(m.fetched.data)),
		uint64(found.LogView), found.Base.Checksum.Lo, found.LogBase.Checksum.Lo,
		uint64(len(found.Headers)),
	}
	for i := range found.Headers {
		numbers = append(numbers, found.Headers[i].Checksum.Lo)
	}
	for _, ids := range [][]wire.PrepareID{found.Stored, found.Faulty, found.Doubtful} {
		set := make([]uint64, len(ids))
		for i, id := range ids {
			set[i] = id.Checksum.Lo
		}
		slices.Sort(set)
		set = slices.Compact(set)
		numbers = append(append(numbers, uint64(len(set))), set...)
	}
	for _, n := range numbers {
		dst = binary.AppendUvarint(dst, n)
	}
	dst, _ = binary.Append(dst, binary.LittleEndian, [...]bool{found.Wiped, found.Untrusted})
	return m.core.AppendKey(dst), err
}
