package explain

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// A collection is a set, a sequence whose length changes during the run, or a bag: a function from
// records to numbers whose domain changes. Its members that are records or tuples may be messages.

// collection is a place in the state, with its members in the current state.
type collection struct {
	path []*term.Term
	// name is the path as text, such as inbox[n1].
	name string
	// kind is Set, Sequence, or Function for a bag.
	kind    term.Kind
	members []*member
}

// member is one copy of a value in a collection.
type member struct {
	in    *collection
	value *term.Term
	// origin is the index of the step that has added it. It is 0 for a member of the first state.
	origin int
}

func isRecordOrTuple(t *term.Term) bool { return t.IsFunction() && len(t.Keys) > 0 }

// collectionsAt returns the collections at or below a path. values has what each state has there.
func (p processes) collectionsAt(
	path []*term.Term, name string, values []*term.Term,
) (all []*collection) {
	values = lists.Filter(values, func(v *term.Term) bool { return v.IsFunction() || isSet(v) })
	if len(values) == 0 {
		return nil
	}
	if kind := kindOfCollection(values); kind != term.Opaque {
		return []*collection{{path: path, name: name, kind: kind}}
	}
	seen := map[string]bool{}
	for _, f := range values {
		for _, key := range f.Keys {
			if seen[key.Text] {
				continue
			}
			seen[key.Text] = true
			inner := name + p.selector(f, key)
			if len(path) == 0 {
				inner = key.Name()
			}
			below := lists.Map(values, func(v *term.Term) *term.Term { return v.At(key) })
			all = append(all, p.collectionsAt(append(slices.Clone(path), key), inner, below)...)
		}
	}
	return all
}

func isSet(t *term.Term) bool { return t != nil && t.Kind == term.Set }

// kindOfCollection returns Opaque for values that are not those of one collection.
func kindOfCollection(values []*term.Term) term.Kind {
	every := func(test func(*term.Term) bool) bool { return lists.Count(values, test) == len(values) }
	isBag := func(v *term.Term) bool {
		isCount := func(t *term.Term) bool { return t.Kind == term.Integer }
		return v.IsFunction() && lists.Count(v.Keys, isRecordOrTuple) == len(v.Keys) &&
			lists.Count(v.Parts, isCount) == len(v.Parts)
	}
	switch {
	case every(isSet):
		return term.Set
	case every(func(v *term.Term) bool { return len(v.Keys) == len(values[0].Keys) }):
	case every(func(v *term.Term) bool { return v.Kind == term.Sequence }):
		return term.Sequence
	case every(isBag):
		return term.Function
	}
	return term.Opaque
}

// valuesIn returns the content of the collection in a state, with each copy in a bag.
func (c *collection) valuesIn(state *term.Term) (values []*term.Term) {
	// A larger count is probably no number of copies.
	const copiesMax = 16
	v := state.At(c.path...)
	if v == nil {
		return nil
	} else if c.kind != term.Function {
		return v.Parts
	}
	for i, key := range v.Keys {
		copies := min(max(v.Parts[i].Number(), 0), copiesMax)
		values = append(values, slices.Repeat([]*term.Term{key}, copies)...)
	}
	return values
}

// advance moves on to the state after a step. Of equal members, the oldest one leaves first.
func (c *collection) advance(state *term.Term, step int) {
	values, origins, wanted := c.valuesIn(state), map[string][]int{}, map[string]int{}
	for _, m := range c.members {
		origins[m.value.Text] = append(origins[m.value.Text], m.origin)
	}
	for _, v := range values {
		wanted[v.Text]++
	}
	c.members = nil
	for _, v := range values {
		m, known := &member{c, v, step}, origins[v.Text]
		if known = known[max(len(known)-wanted[v.Text], 0):]; len(known) > 0 {
			m.origin, origins[v.Text] = known[0], known[1:]
		}
		wanted[v.Text]--
		c.members = append(c.members, m)
	}
}

// without returns a state in which no collection has the values of some of its members.
func without(state *term.Term, members []*member) *term.Term {
	type place struct {
		in   *collection
		text string
	}
	absent := map[place]bool{}
	for _, m := range members {
		absent[place{m.in, m.value.Text}] = true
	}
	for _, c := range lists.Unique(lists.Map(members, func(m *member) *collection { return m.in })) {
		stays := func(v *term.Term) bool { return !absent[place{c, v.Text}] }
		switch v := state.At(c.path...); {
		case isSet(v):
			state = state.With(c.path, term.NewSet(lists.Filter(v.Parts, stays)))
		case v.IsFunction() && c.kind == term.Sequence:
			state = state.With(c.path, term.NewSequence(lists.Filter(v.Parts, stays)))
		case v.IsFunction():
			state = state.With(c.path, v.Restrict(stays))
		}
	}
	return state
}
