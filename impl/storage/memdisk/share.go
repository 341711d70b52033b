package memdisk

// Most files only grow, and each flush of them succeeds. What the disk has of such a file is a
// beginning of the page cache, and all behind it is dirty: the two share their memory until
// anything else happens to the file.

// part gives what the disk has of a file memory of its own.
func (n *inode) part() {
	if !n.parted {
		shared := n.stable
		n.parted, n.stable = true, content{}
		n.stable.become(&shared)
	}
}

// forgetCache makes the page cache what the disk has. Nothing is dirty.
func (n *inode) forgetCache() {
	if n.parted {
		n.cached.become(&n.stable)
	}
}
