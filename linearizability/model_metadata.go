package linearizability

import "slices"

// metadataSpecification: names that exist, each with an id that no other name ever had
// or will have, not even the same name created anew.
//
// Which id a new name gets is the object's choice. Of an unanswered creation nobody was
// told, so its id stays unknown until an answer shows it; until then it is none that was
// shown to be another's or nobody's while the name existed.
var metadataSpecification = specification{
	model:     Metadata,
	initial:   Text(""),
	step:      stepMetadata,
	opaque:    true,
	observers: observing(noteName),
}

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

// noteName records the name that a result is about. One more name never makes it easier for the
// others to have distinct ids, so no other operation can miss it.
func noteName(s *observed, o *Operation) {
	switch {
	case !constrains(o):
	case o.Kind == NameOf:
		s.values[Text(o.Output.Value.Text)] = true
	default:
		s.values[o.Input.Value] = true
	}
}
