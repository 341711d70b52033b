package metadata

import (
	"cmp"
	"math"
	"slices"
	"sort"
)

// label holds the fields that streams, topics, consumer groups and users have in common.
type label struct {
	id      uint32
	name    string
	created uint64 // time of the op that made it
}

func (l *label) labelled() *label { return l }

type labelled interface{ labelled() *label }

// named is a set of items, sorted by id. Each item has an id and a name that are unique in the set.
// Only addAs can reuse an id.
type named[T labelled] struct {
	next  uint32 // the id that the next item gets
	items []T    // by id
	// names indexes the items by name. It is allocated with the first item, because many sets stay
	// empty.
	names map[string]T
}

func newNamed[T labelled](first uint32) named[T] {
	return named[T]{next: first}
}

// place returns the index in items at which an id is or belongs, and whether it is there.
func (s *named[T]) place(id uint32) (int, bool) {
	return slices.BinarySearchFunc(s.items, id, func(item T, id uint32) int {
		return cmp.Compare(item.labelled().id, id)
	})
}

func (s *named[T]) byID(id uint32) (T, bool) {
	if at, found := s.place(id); found {
		return s.items[at], true
	}
	var none T
	return none, false
}

func (s *named[T]) byName(name string) (T, bool) {
	item, found := s.names[name]
	return item, found
}

func (s *named[T]) full(limit uint32) bool {
	return uint64(len(s.items)) >= uint64(limit) || s.next == math.MaxUint32
}

// add gives item the next id. Its name must be free and the set not full.
func (s *named[T]) add(item T) {
	item.labelled().id = s.next
	s.next++
	s.put(item)
}

// addAs is like add, but if reuse is set, item gets the lowest free id instead.
func (s *named[T]) addAs(item T, reuse bool) {
	id := sort.Search(len(s.items), func(i int) bool { return s.items[i].labelled().id > uint32(i) })
	if !reuse || uint32(id) == s.next {
		s.add(item)
		return
	}
	item.labelled().id = uint32(id)
	s.put(item)
	s.items = slices.Insert(s.items[:len(s.items)-1], id, item)
}

// put appends an item whose id is higher than all others.
func (s *named[T]) put(item T) {
	if s.names == nil {
		s.names = map[string]T{}
	}
	s.items = append(s.items, item)
	s.names[item.labelled().name] = item
}

func (s *named[T]) rename(item T, name string) {
	l := item.labelled()
	delete(s.names, l.name)
	l.name = name
	s.names[name] = item
}

func (s *named[T]) remove(item T) {
	l := item.labelled()
	if at, found := s.place(l.id); found {
		s.items = slices.Delete(s.items, at, at+1)
		delete(s.names, l.name)
	}
}
