package wal

import "github.com/viewstamp/viewstamp/impl/wire"

// pageOps is how many ops of a group share a page of the index. A group's ops are consecutive, so
// pages are mostly full.
const pageOps = 64

// index maps a group and op to the locations of its bodies. It uses pages of consecutive ops
// instead of one map entry for each prepare. A log can have a million small records, and recovery
// would spend more time on such a map's cache misses than on all checksums.
//
// An op can have several bodies: different prepares, or copies of one. The index holds the newest,
// and each body links to the one before. A release does not update those links, so a reader stops
// at a link into a released file.
type index struct {
	// pages has each page that holds at least one op.
	pages map[pageKey]*page
	// ops is the number of ops that have a body.
	ops int
	// last caches the page of the most recent add, because the next op is usually in it. It is reset
	// when any page is deleted.
	last *page
	// lastKey is the key of that page.
	lastKey pageKey
}

type pageKey struct {
	group wire.GroupID
	// page is the op divided by pageOps.
	page uint64
}

// page holds the newest body of each of its ops.
type page struct {
	// newest is indexed by the op modulo pageOps. It is zero for an op without a body.
	newest [pageOps]position
	// used counts the entries of newest that are not zero. The page is deleted at zero.
	used int
}

// position identifies a body by its file's number, from 1, and its index in that file's bodies. It
// is not a pointer, because the garbage collector would have to scan a large index of pointers.
type position struct{ file, body uint32 }

func (p position) isZero() bool { return p.file == 0 }

func keyOf(group wire.GroupID, op wire.Op) pageKey {
	return pageKey{group, uint64(op) / pageOps}
}

// newest returns the position of an op's newest body; zero if there is none.
func (x *index) newest(group wire.GroupID, op wire.Op) position {
	p := x.pages[keyOf(group, op)]
	if p == nil {
		return position{}
	}
	return p.newest[op%pageOps]
}

// add makes a body the newest of its op, and returns the previous newest.
func (x *index) add(group wire.GroupID, op wire.Op, at position) (older position) {
	if k := keyOf(group, op); x.last == nil || x.lastKey != k {
		if x.pages[k] == nil {
			x.pages[k] = &page{}
		}
		x.last, x.lastKey = x.pages[k], k
	}
	older = x.last.newest[op%pageOps]
	if older.isZero() {
		x.last.used++
		x.ops++
	}
	x.last.newest[op%pageOps] = at
	return older
}

// remove deletes an op from the index if its newest body is at the given position.
func (x *index) remove(group wire.GroupID, op wire.Op, at position) {
	k := keyOf(group, op)
	p := x.pages[k]
	if p == nil || p.newest[op%pageOps] != at {
		return
	}
	p.newest[op%pageOps] = position{}
	p.used--
	x.ops--
	if p.used == 0 {
		delete(x.pages, k)
		x.last = nil
	}
}
