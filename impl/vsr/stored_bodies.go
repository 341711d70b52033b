package vsr

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// storedBodies is the set of stored bodies above the checkpoint (R3). An op can have bodies from
// several views.
//
// A replica with a new disk has no checkpoint, and its first body may be that of op 4 billion. So
// the set is a sorted list, and has no slots for absent ops.
//
// Repair fills a hole from the top, so bodies arrive in the middle of that list. The list is split
// into pages, and an insertion moves only the entries of one page.
type storedBodies struct {
	// base is the op of the checkpoint.
	base wire.Op
	// pages is sorted by op, and so is each page. A page is never empty, and has all bodies with the
	// same value of op/pageOps.
	pages [][]wire.PrepareID
}

// pageOps is how many consecutive ops share a page. A full page takes 6 KiB. The longest log then
// has about 1,500 pages.
const pageOps = 256

// findPage returns the index of the page of op, or else the index at which that page belongs.
func (b storedBodies) findPage(op wire.Op) (index int, found bool) {
	if last := len(b.pages) - 1; last >= 0 && b.pages[last][0].Op/pageOps == op/pageOps {
		return last, true
	}
	return slices.BinarySearchFunc(b.pages, op, func(page []wire.PrepareID, op wire.Op) int {
		return cmp.Compare(page[0].Op/pageOps, op/pageOps)
	})
}

// searchPage returns the index of the first body in a page whose op is at least op.
func searchPage(page []wire.PrepareID, op wire.Op) int {
	n := len(page)
	if op > page[n-1].Op {
		return n
	}
	guess := op - page[0].Op // Most ops have one body.
	if 0 < guess && guess < wire.Op(n) && page[guess].Op == op && page[guess-1].Op < op {
		return int(guess)
	}
	i, _ := slices.BinarySearchFunc(page, op, func(id wire.PrepareID, op wire.Op) int {
		return cmp.Compare(id.Op, op)
	})
	return i
}

func (b storedBodies) at(op wire.Op) []wire.PrepareID {
	i, found := b.findPage(op)
	if !found {
		return nil
	}
	page := b.pages[i]
	first := searchPage(page, op)
	end := first
	for end < len(page) && page[end].Op == op {
		end++
	}
	return page[first:end]
}

// all returns a new list of all bodies, sorted by op.
func (b storedBodies) all() []wire.PrepareID { return slices.Concat(b.pages...) }

func (b storedBodies) has(id wire.PrepareID) bool { return slices.Contains(b.at(id.Op), id) }

// hasOther reports whether the body of a different prepare is stored at the op.
func (b storedBodies) hasOther(id wire.PrepareID) bool { return len(b.at(id.Op)) > 0 && !b.has(id) }

func (b *storedBodies) add(id wire.PrepareID) {
	if id.Op <= b.base || b.has(id) {
		return
	}
	if i, found := b.findPage(id.Op); found {
		b.pages[i] = slices.Insert(b.pages[i], searchPage(b.pages[i], id.Op+1), id)
	} else {
		b.pages = slices.Insert(b.pages, i, []wire.PrepareID{id})
	}
}

// remove forgets a body that cannot be read any more.
func (b *storedBodies) remove(id wire.PrepareID) {
	if i, found := b.findPage(id.Op); found {
		b.deleteFromPage(i, func(stored wire.PrepareID) bool { return stored == id })
	}
}

func (b *storedBodies) release(op wire.Op) {
	if op <= b.base {
		return
	}
	i, found := b.findPage(op)
	b.base, b.pages = op, slices.Delete(b.pages, 0, i)
	if found {
		b.deleteFromPage(0, func(stored wire.PrepareID) bool { return stored.Op <= op })
	}
}

func (b *storedBodies) deleteFromPage(i int, goes func(wire.PrepareID) bool) {
	b.pages[i] = slices.DeleteFunc(b.pages[i], goes)
	if len(b.pages[i]) == 0 {
		b.pages = slices.Delete(b.pages, i, i+1)
	}
}

func (b storedBodies) clone() storedBodies {
	b.pages = slices.Clone(b.pages)
	for i, page := range b.pages {
		b.pages[i] = slices.Clone(page)
	}
	return b
}
