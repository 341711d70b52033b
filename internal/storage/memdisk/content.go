package memdisk

import "bytes"

// content is the data of a file: the bytes that were written, followed by implicit zeros up to its
// size. A preallocated file therefore uses no memory until it is written.
type content struct {
	written []byte
	size    int64
	// borrowed is set while written is the memory of another disk (clone.go).
	borrowed bool
}

// borrow returns a copy-on-write copy of c. It shares c's bytes until its first change.
func (c *content) borrow() content { return content{c.written, c.size, true} }

// own copies the written bytes if they are borrowed. Call it before each change of those bytes.
func (c *content) own() {
	if other := *c; other.borrowed {
		*c = content{}
		c.become(&other)
	}
}

// release returns the content's memory to the pool, unless that memory is borrowed.
func (c *content) release() {
	if !c.borrowed {
		giveMemory(c.written)
	}
}

// become makes c a deep copy of other.
func (c *content) become(other *content) {
	c.written, c.size = c.written[:0], other.size
	c.write(other.written, 0)
}

func (c *content) resize(size int64) {
	c.size = size
	if size < int64(len(c.written)) {
		c.written = c.written[:size]
	}
}

// reach extends written with zeros up to offset, which must be within the size.
func (c *content) reach(offset int64) {
	old := len(c.written)
	if offset <= int64(old) {
		return
	}
	c.makeRoom(offset)
	c.written = c.written[:offset]
	clear(c.written[old:]) // Pooled memory is not zeroed.
}

// makeRoom ensures that written has a capacity of at least offset.
func (c *content) makeRoom(offset int64) {
	c.own()
	if old := c.written; offset > int64(cap(old)) {
		expected := max(c.size, pooledBytes) // Most files are filled to their size; small ones may grow.
		c.written = append(takeMemory(max(offset, min(expected, growth*int64(cap(old))))), old...)
		giveMemory(old)
	}
}

// growth limits how far makeRoom allocates ahead. It aims at the file's whole size, but at no more
// than growth times the old capacity.
const growth = 8

// write puts p at an offset, within the size.
func (c *content) write(p []byte, offset int64) {
	if len(p) == 0 {
		return
	}
	c.makeRoom(offset + int64(len(p)))
	c.reach(offset)
	over := copy(c.written[offset:], p)
	c.written = append(c.written, p[over:]...)
}

// read fills p from an offset on, and returns how many bytes there were.
func (c *content) read(p []byte, offset int64) int {
	n := min(int64(len(p)), max(0, c.size-offset))
	copied := copy(p[:n], c.slice(offset, offset+n))
	clear(p[copied:n])
	return int(n)
}

// slice returns the written part of [from, to). The rest of the range reads as zeros.
func (c *content) slice(from, to int64) []byte {
	end := int64(len(c.written))
	return c.written[min(from, end):min(to, end)]
}

// put overwrites [from, to) with p followed by zeros. It ignores any part beyond the size.
func (c *content) put(p []byte, from, to int64) {
	to = min(to, c.size)
	if from >= to {
		return
	}
	p = p[:min(int64(len(p)), to-from)]
	c.own()
	c.write(p, from)
	clear(c.slice(from+int64(len(p)), to))
}

// flip changes the bits of mask in one byte, within the size.
func (c *content) flip(offset int64, mask byte) {
	c.own()
	c.reach(offset + 1)
	c.written[offset] ^= mask
}

// index returns the offset of p in the content, or -1.
func (c *content) index(p []byte) int {
	if i := bytes.Index(c.written, p); i >= 0 {
		return i
	}
	// The end of p may match the implicit zeros after the written part.
	for zeros := 1; zeros <= len(p) && p[len(p)-zeros] == 0; zeros++ {
		head := p[:len(p)-zeros]
		if c.size-int64(len(c.written)) >= int64(zeros) && bytes.HasSuffix(c.written, head) {
			return len(c.written) - len(head)
		}
	}
	return -1
}
