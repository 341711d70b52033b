package memdisk

import "slices"

// Contents returns the written part of a file, or nil if there is no such file. It reads the
// durable content if stable is set, and otherwise the page cache. The rest of the file is zeros.
// Contents is for checkers, and does not count as a disk operation. The caller must not change or
// keep the bytes.
func (d *Disk) Contents(name string, stable bool) []byte {
	d.mu.Lock()
	defer d.mu.Unlock()
	node := d.cached[name]
	if stable {
		node = d.stable[name]
	}
	if node == nil {
		return nil
	}
	if written := node.holds(stable).written; written != nil {
		return written
	}
	return []byte{}
}

// Flushed reports whether a file's name, size and content are all synced. It is for checkers, and
// does not count as a disk operation.
func (d *Disk) Flushed(name string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	node := d.cached[name]
	waits := slices.ContainsFunc(d.changes[directoryOf(name)], func(c entryChange) bool {
		return c.add == name || c.remove == name
	})
	return node != nil && d.stable[name] == node && !waits && len(node.dirty) == 0 &&
		len(node.sizes) == 0
}
