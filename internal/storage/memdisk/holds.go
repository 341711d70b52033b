package memdisk

import "bytes"

// nearBytes is the size of the two ranges that Holds searches first: the one after the last match,
// and the one before it. Only then does it search all files.
const nearBytes = 64 << 10

// Found is the position of the last match of [Disk.Holds]. It is zero before the first.
type Found struct {
	path   string
	offset int
}

// Holds reports whether some file of a directory contains p. It searches the durable content if
// stable is set, and otherwise the page cache. Checkers use it to verify promises of durability. It
// does not count as a disk operation.
//
// If near is not nil, Holds searches there first, and sets it to the position of the match. The
// hint only saves time, and never changes the result.
func (d *Disk) Holds(directory string, p []byte, stable bool, near *Found) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	files := d.cached
	if stable {
		files = d.stable
	}
	if near == nil {
		near = &Found{}
	}
	if node := files[near.path]; node != nil && directoryOf(near.path) == directory {
		held := node.holds(stable).written
		for _, from := range [...]int{near.offset, max(0, near.offset-nearBytes)} {
			from = min(from, len(held))
			if i := bytes.Index(held[from:min(from+nearBytes, len(held))], p); i >= 0 {
				near.offset = from + i
				return true
			}
		}
	}
	for name, node := range files {
		if directoryOf(name) != directory {
			continue
		}
		if i := node.holds(stable).index(p); i >= 0 {
			*near = Found{name, i}
			return true
		}
	}
	return false
}

func (n *inode) holds(stable bool) *content {
	if !stable {
		return &n.cached
	}
	// The two contents share a buffer, in which unsynced writes have overwritten durable bytes.
	// Separate them, which restores those bytes (share.go).
	if len(n.replaced.places) > 0 {
		n.part()
	}
	return &n.stable
}
