package memdisk

import (
	"maps"
	"slices"
)

// Clone returns an independent disk, as the next process would find this one after [Disk.Kill]. It
// has the same page cache and unsynced writes, but no limit on space, injected faults or log of
// operations. The seed is that of [New].
func (d *Disk) Clone(seed uint64) *Disk {
	d.mu.Lock()
	defer d.mu.Unlock()
	clone, copies := New(seed), inodeCopies{}
	clone.inodes, clone.process, clone.unlogged = d.inodes, d.process+1, true
	for name, node := range d.cached {
		clone.cached[name] = copies.of(node)
	}
	for name, node := range d.stable {
		clone.stable[name] = copies.of(node)
	}
	for directory, changes := range d.changes {
		for _, change := range changes {
			change.inode = copies.of(change.inode)
			clone.changes[directory] = append(clone.changes[directory], change)
		}
	}
	return clone
}

// inodeCopies has one copy of each file, however many names lead to it.
type inodeCopies map[*inode]*inode

// of returns the copy of a file, or nil for nil.
func (copies inodeCopies) of(n *inode) *inode {
	if n == nil || copies[n] != nil {
		return copies[n]
	}
	c := &inode{
		number: n.number, parted: n.parted, writer: n.writer,
		dirty: slices.Clone(n.dirty), sizes: slices.Clone(n.sizes), astray: maps.Clone(n.astray),
		replaced: replaced{slices.Clone(n.replaced.bytes), slices.Clone(n.replaced.places)},
	}
	copies[n] = c
	c.cached.become(&n.cached)
	if n.parted {
		c.stable.become(&n.stable)
	} else {
		c.stable = content{c.cached.written[:len(n.stable.written)], n.stable.size}
	}
	for sector, to := range c.astray {
		c.astray[sector] = target{copies.of(to.inode), to.sector}
	}
	return c
}
