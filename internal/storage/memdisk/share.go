package memdisk

import "slices"

// Most files never shrink, and each flush of them succeeds. What the disk has of such a file is a
// beginning of the page cache, but for the little that was written over since the last flush: the
// two share their memory until anything else happens to the file, or somebody looks in between.

// replaced are the bytes that writes have replaced, one behind the other, the oldest first.
type replaced struct {
	bytes  []byte
	places []span
}

// span is so many bytes of a file from an offset on.
type span struct {
	offset int64
	bytes  int
}

// add keeps a copy of what lies at an offset.
func (r *replaced) add(old []byte, offset int64) {
	if len(old) > 0 {
		r.bytes = append(r.bytes, old...)
		r.places = append(r.places, span{offset, len(old)})
	}
}

// undo puts them back, the newest first: a place may have been written more than once.
func (r *replaced) undo(c *content) {
	rest := r.bytes
	for _, at := range slices.Backward(r.places) {
		from := len(rest) - at.bytes
		c.write(rest[from:], at.offset)
		rest = rest[:from]
	}
}

func (r *replaced) reset() { r.bytes, r.places = r.bytes[:0], r.places[:0] }

// part copies the file's durable content, so that it no longer shares memory with the page cache.
func (n *inode) part() {
	if !n.parted {
		shared := n.stable
		n.parted, n.stable = true, content{}
		n.stable.become(&shared)
		n.replaced.undo(&n.stable)
		n.replaced = replaced{}
	}
}

// forgetCache resets the page cache to the durable content. Nothing is dirty, so the two can share
// their memory again.
func (n *inode) forgetCache() {
	if n.parted {
		n.cached.release()
		n.cached, n.parted = n.stable, false
	}
}
