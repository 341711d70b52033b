package linearizability

import "slices"

// metadataSpecification models a set of names, each with an id. An id is never reused, not even if
// the same name is deleted and created again.
//
// The system chooses the id of a new name. If a create is pending, no client has seen that id, so
// the state has it as unknown until a result reveals it. Until then, the state excludes each id
// that a result has shown to belong to another name, or to no name, while this name existed.
var metadataSpecification = specification{
	model:   Metadata,
	initial: Text(""),
	step:    stepMetadata,
	opaque:  true,
	note:    noteName,
}

// stepMetadata reports whether o can have its result in the state, and returns the next state. Even
// a lookup may change the state, by revealing an unknown id.
func stepMetadata(state Value, o *Operation) (bool, Value) {
	var few [2]named
	n := decodeNames(state.Text, few[:])
	name := o.Input.Value.Text
	at, exists := n.find(name)
	possible := true
	switch {
	case o.Kind == Create && exists:
		return o.Open || !o.Output.Number.Present, state
	case o.Kind == Create && o.Open:
		n.entries = slices.Insert(n.entries, at, named{name: name})
	case o.Kind == Create:
		id := o.Output.Number
		possible = id.Present && n.usedIDs.add(id.Value)
		n.entries = slices.Insert(n.entries, at, named{name: name, id: id})
	case o.Kind == Delete:
		possible = o.Open || o.Output.OK == exists
		if exists {
			n.entries = slices.Delete(n.entries, at, at+1)
		}
	case !constrains(o):
		return o.Kind == Lookup || o.Kind == NameOf, state
	case o.Kind == Lookup && exists && !n.entries[at].id.Present:
		possible = o.Output.Number.Present && n.bind(at, o.Output.Number.Value)
	case o.Kind == Lookup:
		return exists && o.Output.Number == n.entries[at].id || !exists && !o.Output.Number.Present, state
	case o.Kind == NameOf && o.Output.Value.Present:
		possible = n.assumeID(o.Output.Value.Text, o.Input.Number)
	case o.Kind == NameOf:
		possible = n.assumeFree(o.Input.Number)
	default:
		return false, state
	}
	if !possible {
		return false, state
	}
	return true, n.encode()
}

// noteName records the name that a result is about, so that the checker can drop the writes of
// names which no result is about. That cannot invalidate a result: another name only uses up an id,
// so it never helps to explain one.
func noteName(s *observed, o *Operation) {
	switch {
	case !constrains(o):
	case o.Kind == NameOf:
		s.values[Text(o.Output.Value.Text)] = true
	default:
		s.values[o.Input.Value] = true
	}
}
