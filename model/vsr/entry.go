package vsr

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Op is the number of a log position. The first op is 1; 0 means none.
type Op uint32

// View is a view number. The primary of view v is v modulo N.
type View uint32

// Request is the number of a client request, 1 for the first.
type Request uint32

// Entry is a prepare's identity: its op, the view that prepared it and the client request it
// carries. Two entries are equal exactly if the real prepares would have equal checksums; see the
// spec's module Replica.
type Entry struct {
	Op      Op
	View    View
	Request Request
}

// String is the entry as "op.view.request". Traces of the model use that text as the checksum.
func (e Entry) String() string {
	return string(e.append(nil))
}

func (e Entry) append(dst []byte) []byte {
	dst = strconv.AppendUint(dst, uint64(e.Op), 10)
	dst = append(dst, '.')
	dst = strconv.AppendUint(dst, uint64(e.View), 10)
	dst = append(dst, '.')
	return strconv.AppendUint(dst, uint64(e.Request), 10)
}

func (e Entry) compare(other Entry) int {
	return cmp.Or(cmp.Compare(e.Op, other.Op), cmp.Compare(e.View, other.View),
		cmp.Compare(e.Request, other.Request))
}

// Log is a sequence of entries; the entry of op n is element n-1. A primary's pipeline has this
// type too, but may start at any op. States share logs, so a Log must not be modified.
type Log []Entry

// Head is the highest op of a log, 0 when the log is empty.
func (l Log) Head() Op {
	return Op(len(l))
}

// At returns the entry of an op of a log, and whether the log reaches that far.
func (l Log) At(op Op) (Entry, bool) {
	if op < 1 || op > l.Head() {
		return Entry{}, false
	}
	return l[op-1], true
}

func (l Log) has(e Entry) bool {
	return e.Op >= 1 && e.Op <= l.Head() && l[e.Op-1] == e
}

func (l Log) with(e Entry) Log {
	extended := make(Log, len(l)+1)
	copy(extended, l)
	extended[len(l)] = e
	return extended
}

func (l Log) upTo(n Op) Log {
	if n >= l.Head() {
		return l
	}
	return l[:n:n]
}

func (l Log) above(n Op) Log {
	if n >= l.Head() {
		return nil
	}
	return l[n:]
}

func (l Log) in(set EntrySet) bool {
	return !slices.ContainsFunc(l, func(e Entry) bool { return !set.Has(e) })
}

// Equal reports whether two logs have the same entries.
func (l Log) Equal(other Log) bool {
	return slices.Equal(l, other)
}

func (l Log) compare(other Log) int {
	return slices.CompareFunc(l, other, Entry.compare)
}

// EntrySet is a set of entries: ascending, without duplicates. States share sets, so an EntrySet
// must not be modified.
type EntrySet []Entry

// Has reports whether e is in the set.
func (s EntrySet) Has(e Entry) bool {
	_, found := s.search(e)
	return found
}

// search returns the index of e, or the index at which to insert it, and whether e is in the set.
func (s EntrySet) search(e Entry) (int, bool) {
	low, high := 0, len(s)
	for low < high {
		middle := int(uint(low+high) >> 1)
		switch c := s[middle].compare(e); {
		case c == 0:
			return middle, true
		case c < 0:
			low = middle + 1
		default:
			high = middle
		}
	}
	return low, false
}

// at returns the entries of one op, as a subslice of the set.
func (s EntrySet) at(op Op) EntrySet {
	from, _ := s.search(Entry{Op: op})
	to := from
	for to < len(s) && s[to].Op == op {
		to++
	}
	return s[from:to]
}

func (s EntrySet) with(e Entry) EntrySet {
	i, found := s.search(e)
	if found {
		return s
	}
	extended := make(EntrySet, len(s)+1)
	copy(extended, s[:i])
	extended[i] = e
	copy(extended[i+1:], s[i:])
	return extended
}

func (s EntrySet) without(l Log) EntrySet {
	return lists.Filter(s, func(e Entry) bool { return !slices.Contains(l, e) })
}

func (s EntrySet) upTo(n Op) EntrySet {
	i, _ := s.search(Entry{Op: n + 1})
	return s[:i:i]
}
