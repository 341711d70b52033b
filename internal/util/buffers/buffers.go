package buffers

import (
	"strings"
	"sync"
	"unsafe"
)

// minBytes is the size from which reuse pays.
const minBytes = 32 << 10

var pool sync.Pool

// Get returns an empty slice with a capacity of at least n bytes, and at most about twice as many.
// The bytes beyond its length are arbitrary.
func Get(n int) []byte {
	if n < minBytes {
		return make([]byte, 0, n)
	}
	if b, ok := pool.Get().(*[]byte); ok && n <= cap(*b) && cap(*b) <= 2*n {
		return (*b)[:0]
	}
	return New(n + n/16) // The next one may be slightly larger.
}

// Put offers a slice for reuse. Nothing may refer to its memory afterwards.
func Put(b []byte) {
	if cap(b) >= minBytes {
		large := b // Only this copy escapes, so a small slice costs no allocation.
		pool.Put(&large)
	}
}

// New returns an empty slice in new memory, with a capacity of n bytes. The bytes beyond its length
// are arbitrary. Use it for memory that a read is about to fill, which make would clear first.
func New(n int) []byte {
	if n < minBytes {
		return make([]byte, 0, n)
	}
	// A builder is the standard library's only way to memory that is not cleared. Its string is only
	// used to find that memory, and is never read.
	var b strings.Builder
	b.Grow(n)
	b.WriteByte(0)
	return unsafe.Slice(unsafe.StringData(b.String()), n)[:0]
}
