package core

import (
	"cmp"
	"math/bits"
	"slices"
	"sort"
)

type (
	// Op is a position in a log. The first is 1.
	Op = uint64
	// View is a view number.
	View = uint32
)

// Entry is a log entry, which the protocol calls a prepare. A real prepare's checksum covers its
// parent, so an entry also identifies the whole log that ends with it. A log is therefore
// represented by a pointer to its last entry. The empty log is nil. Entries are compared by
// address. Only [State.Forget] changes one.
type Entry struct {
	// Op is the entry's position.
	Op Op
	// View is the view whose primary prepared the entry.
	View View
	// Change is 0 for an ordinary op. For an op that changes the set of voters, it is the view in
	// which the new voters begin (R30).
	Change View
	// Parent is the log before the entry. It skips the ops that [State.Forget] has dropped.
	Parent *Entry
	// jump is an ancestor that lets Prefix take logarithmic time (a skew-binary jump pointer).
	jump *Entry
	// ancestors counts the entries that are reachable through Parent.
	ancestors int
}

// Len returns the number of ops in the log, including any that [State.Forget] has dropped.
func (e *Entry) Len() Op {
	if e == nil {
		return 0
	}
	return e.Op
}

func (e *Entry) extended(view, change View) *Entry {
	next := &Entry{Op: e.Len() + 1, View: view, Change: change}
	next.link(e)
	return next
}

// link sets the entry's parent, and computes its jump pointer. If the parent's jump and the jump
// after that span equally many entries, the new jump spans both. Otherwise it is the parent.
func (e *Entry) link(parent *Entry) {
	e.Parent, e.jump, e.ancestors = parent, parent, parent.size()
	if parent == nil || parent.jump == nil {
		return
	}
	if far := parent.jump.jump; parent.size()-parent.jump.size() == parent.jump.size()-far.size() {
		e.jump = far
	}
}

// size counts the entries of the log that are not forgotten.
func (e *Entry) size() int {
	if e == nil {
		return 0
	}
	return e.ancestors + 1
}

// Prefix returns the log up to an op, or the whole log if it is shorter.
func (e *Entry) Prefix(op Op) *Entry {
	for e.Len() > op {
		if e.jump.Len() >= op {
			e = e.jump
		} else {
			e = e.Parent
		}
	}
	return e
}

// Has reports whether another log is a prefix of this one.
func (e *Entry) Has(prefix *Entry) bool { return e.Prefix(prefix.Len()) == prefix }

// Above returns the entries of the log above an op.
func (e *Entry) Above(op Op) Set {
	entries := make(Set, e.size()-e.Prefix(op).size())
	for i := len(entries) - 1; i >= 0; i-- {
		entries[i], e = e, e.Parent
	}
	return entries
}

func (e *Entry) change() View {
	if e == nil {
		return 0
	}
	return e.Change
}

// Set is a set of entries, sorted by op and view. A view has one prepare for each op.
type Set []*Entry

func compareEntries(a, b *Entry) int {
	if a.Op != b.Op {
		return cmp.Compare(a.Op, b.Op)
	}
	return cmp.Compare(a.View, b.View)
}

// SetOf sorts a list of entries in place, and removes duplicates.
func SetOf(entries []*Entry) Set {
	slices.SortFunc(entries, compareEntries)
	return slices.Compact(entries)
}

// Has reports whether an entry is in the set.
func (s Set) Has(e *Entry) bool {
	if e == nil {
		return false
	}
	for s = s.Above(e.Op - 1); len(s) > 0 && s[0].Op == e.Op; s = s[1:] {
		if s[0] == e {
			return true
		}
	}
	return false
}

// Where returns a new set of the entries that satisfy a condition.
func (s Set) Where(keep func(*Entry) bool) Set {
	var kept Set
	for _, e := range s {
		if keep(e) {
			kept = append(kept, e)
		}
	}
	return kept
}

// Above returns the entries above an op. The result shares memory with s.
func (s Set) Above(op Op) Set {
	if len(s) == 0 || s[len(s)-1].Op <= op {
		return s[len(s):]
	}
	// Most sets end with one entry for each op, so try the index that this implies before a search.
	if ops := s[len(s)-1].Op - op; ops < Op(len(s)) {
		if guess := len(s) - int(ops); s[guess-1].Op <= op && op < s[guess].Op {
			return s[guess:]
		}
	}
	return s[sort.Search(len(s), func(i int) bool { return s[i].Op > op }):]
}

// Lacking returns, in ascending order, the ops of the log that are higher than above and whose
// entries are not in the set.
func (s Set) Lacking(log *Entry, above Op) []Op {
	var ops []Op
	// Walk down the log and the set together, from the log's last op.
	s = s[:len(s)-len(s.Above(log.Len()))]
	for e := log; e.Len() > above; e = e.Parent {
		found := false
		for ; len(s) > 0 && s[len(s)-1].Op >= e.Op; s = s[:len(s)-1] {
			found = found || s[len(s)-1] == e
		}
		if !found {
			ops = append(ops, e.Op)
		}
	}
	slices.Reverse(ops)
	return ops
}

func (s Set) with(others ...*Entry) Set { return SetOf(slices.Concat(s, others)) }

func (s Set) all(holds func(*Entry) bool) bool {
	return !slices.ContainsFunc(s, func(e *Entry) bool { return !holds(e) })
}

func (s *Set) add(e *Entry) {
	if i, found := slices.BinarySearchFunc(*s, e, compareEntries); !found {
		*s = slices.Insert(*s, i, e)
	}
}

func (s *Set) remove(e *Entry) {
	if i, found := slices.BinarySearchFunc(*s, e, compareEntries); found {
		*s = slices.Delete(*s, i, i+1)
	}
}

// ReplicasMax bounds the replicas of a group, learners included.
const ReplicasMax = 7

// Replicas is a set of replicas, one bit for each.
type Replicas uint8

// Only returns the set of one replica.
func Only(replica int) Replicas { return 1 << replica }

// Has reports whether a replica is in the set.
func (s Replicas) Has(replica int) bool { return s&Only(replica) != 0 }

// Count returns the size of the set.
func (s Replicas) Count() int { return bits.OnesCount8(uint8(s)) }

// Members returns the replicas in ascending order.
func (s Replicas) Members() []int {
	var members []int
	for ; s != 0; s &= s - 1 {
		members = append(members, bits.TrailingZeros8(uint8(s)))
	}
	return members
}
