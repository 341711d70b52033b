package vsr

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// journal is the set of stored bodies above the checkpoint (R3). An op can have bodies from several
// views.
//
// A replica with a new disk has no checkpoint, and its first body may be that of op 4 billion. So
// the journal lists what it has, and keeps no slot for the ops between.
//
// Repair fills a hole from the top, so bodies arrive in the middle of that list. The list is split
// into pages, and an insertion moves only the entries of one page.
type journal struct {
	// base is the op of the checkpoint.
	base wire.Op
	// pages is sorted by op, and so is each page. A page is never empty, and has all bodies whose
	// ops give one quotient when divided by pageOps.
	pages [][]wire.PrepareID
}

// pageOps makes a full page take 6 KiB. The longest log then has about 1,500 pages.
const pageOps = 256

// findPage returns the index of the page of op, or else the index at which that page belongs.
func (j journal) findPage(op wire.Op) (index int, found bool) {
	if last := len(j.pages) - 1; last >= 0 && j.pages[last][0].Op/pageOps == op/pageOps {
		return last, true
	}
	return slices.BinarySearchFunc(j.pages, op, func(page []wire.PrepareID, op wire.Op) int {
		return cmp.Compare(page[0].Op/pageOps, op/pageOps)
	})
}

// searchPage returns the index of a page's first body of op or of a later one.
func searchPage(page []wire.PrepareID, op wire.Op) int {
	n := len(page)
	if op > page[n-1].Op {
		return n
	}
	guess := op - page[0].Op // Most journals have one body for each op.
	if 0 < guess && guess < wire.Op(n) && page[guess].Op == op && page[guess-1].Op < op {
		return int(guess)
	}
	i, _ := slices.BinarySearchFunc(page, op, func(id wire.PrepareID, op wire.Op) int {
		return cmp.Compare(id.Op, op)
	})
	return i
}

// at returns the bodies of op.
func (j journal) at(op wire.Op) []wire.PrepareID {
	i, found := j.findPage(op)
	if !found {
		return nil
	}
	page := j.pages[i]
	first := searchPage(page, op)
	end := first
	for end < len(page) && page[end].Op == op {
		end++
	}
	return page[first:end]
}

// all returns a new list of all bodies, sorted by op.
func (j journal) all() []wire.PrepareID { return slices.Concat(j.pages...) }

func (j journal) has(id wire.PrepareID) bool { return slices.Contains(j.at(id.Op), id) }

// hasOther reports whether the op has a body, but of another prepare.
func (j journal) hasOther(id wire.PrepareID) bool { return len(j.at(id.Op)) > 0 && !j.has(id) }

func (j *journal) add(id wire.PrepareID) {
	if id.Op <= j.base || j.has(id) {
		return
	}
	if i, found := j.findPage(id.Op); found {
		j.pages[i] = slices.Insert(j.pages[i], searchPage(j.pages[i], id.Op+1), id)
	} else {
		j.pages = slices.Insert(j.pages, i, []wire.PrepareID{id})
	}
}

// remove forgets a body that cannot be read any more.
func (j *journal) remove(id wire.PrepareID) {
	if i, found := j.findPage(id.Op); found {
		j.deleteFromPage(i, func(stored wire.PrepareID) bool { return stored == id })
	}
}

// release forgets everything up to op.
func (j *journal) release(op wire.Op) {
	if op <= j.base {
		return
	}
	i, found := j.findPage(op)
	j.base, j.pages = op, slices.Delete(j.pages, 0, i)
	if found {
		j.deleteFromPage(0, func(stored wire.PrepareID) bool { return stored.Op <= op })
	}
}

func (j *journal) deleteFromPage(i int, goes func(wire.PrepareID) bool) {
	if j.pages[i] = slices.DeleteFunc(j.pages[i], goes); len(j.pages[i]) == 0 {
		j.pages = slices.Delete(j.pages, i, i+1)
	}
}

func (j journal) clone() journal {
	j.pages = slices.Clone(j.pages)
	for i, page := range j.pages {
		j.pages[i] = slices.Clone(page)
	}
	return j
}
