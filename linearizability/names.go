package linearizability

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// namespace is the decoded state of one set of names, such as the topics of a stream, in the model
// "metadata" (model_metadata.go). The search stores each state as text:
//
//	"orders" = 4
//	"refunds" = ? 7
//	given = 2 4
//
// Here "refunds" exists, and its id is unknown but is not 7. The ids 2 and 4 have been assigned.
// Each step decodes and encodes this text, so both avoid allocations.
type namespace struct {
	// entries are the existing names, sorted.
	entries []named
	// usedIDs are all ids that are known to have been assigned. None is assigned twice.
	usedIDs ids
}

// named is one existing name.
type named struct {
	name string
	// id is absent if no client has seen it, as after a creation that got no reply.
	id Number
	// excluded has, while id is absent, the ids that results have ruled out for this name, sorted.
	excluded []int64
}

// ids is a sorted set of numbers, each followed by a space: "2 4 ". It stays text, because the set
// grows with the history and most steps never read it.
type ids string

// givenPrefix begins the last line of a state, which has the used ids.
const givenPrefix = "given = "

// decodeNames decodes a state. It stores the entries in buffer, if they fit.
func decodeNames(text string, buffer []named) namespace {
	n := namespace{entries: buffer[:0]}
	for text != "" {
		if given, is := strings.CutPrefix(text, givenPrefix); is {
			n.usedIDs = ids(given)
			break
		}
		line, rest, _ := strings.Cut(text, "\n")
		text = rest
		end := strings.LastIndex(line, " = ")
		one := named{name: unquote(line[:end])}
		if excluded, unknown := strings.CutPrefix(line[end+len(" = "):], "?"); unknown {
			for id := range strings.FieldsSeq(excluded) {
				one.excluded = append(one.excluded, idOf(id))
			}
		} else {
			one.id = Int(idOf(line[end+len(" = "):]))
		}
		n.entries = append(n.entries, one)
	}
	return n
}

func unquote(quoted string) string {
	name, err := strconv.Unquote(quoted)
	if err != nil {
		panic("a state of names holds " + quoted)
	}
	return name
}

func idOf(text string) int64 {
	id, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		panic("an encoded state holds the number " + text)
	}
	return id
}

func (n namespace) encode() Value {
	var b strings.Builder
	b.Grow(len(givenPrefix) + len(n.usedIDs) + 64*len(n.entries))
	var buffer [64]byte
	for i := range n.entries {
		one := &n.entries[i]
		b.Write(strconv.AppendQuote(buffer[:0], one.name))
		b.WriteString(" = ")
		if one.id.Present {
			b.Write(strconv.AppendInt(buffer[:0], one.id.Value, 10))
		} else {
			b.WriteByte('?')
			for _, not := range one.excluded {
				b.WriteByte(' ')
				b.Write(strconv.AppendInt(buffer[:0], not, 10))
			}
		}
		b.WriteByte('\n')
	}
	b.WriteString(givenPrefix)
	b.WriteString(string(n.usedIDs))
	return Text(b.String())
}

func (n namespace) find(name string) (at int, exists bool) {
	return slices.BinarySearchFunc(n.entries, name, func(one named, name string) int {
		return cmp.Compare(one.name, name)
	})
}

// assumeID reports whether the name exists and can have the given id. If the name's id is unknown,
// assumeID assigns this id to it.
func (n *namespace) assumeID(name string, id Number) bool {
	at, exists := n.find(name)
	if !exists || n.entries[at].id.Present {
		return exists && n.entries[at].id == id
	}
	return n.bind(at, id.Value)
}

// bind gives an id to an entry whose id is unknown. It reports false for a used or excluded id.
func (n *namespace) bind(at int, id int64) bool {
	one := &n.entries[at]
	if slices.Contains(one.excluded, id) || !n.usedIDs.add(id) {
		return false
	}
	one.id, one.excluded = Int(id), nil
	return true
}

// assumeFree reports whether it is possible that no existing name has the id. It records that
// assumption by excluding the id for each name whose id is unknown. That is not needed for an id
// that has been used, because none is assigned twice.
func (n *namespace) assumeFree(id Number) bool {
	given := n.usedIDs.has(id.Value)
	for i := range n.entries {
		one := &n.entries[i]
		if one.id == id {
			return false
		}
		if !one.id.Present && !given {
			if at, found := slices.BinarySearch(one.excluded, id.Value); !found {
				one.excluded = slices.Insert(one.excluded, at, id.Value)
			}
		}
	}
	return true
}

func (s ids) has(id int64) bool {
	var buffer [24]byte
	text := append(strconv.AppendInt(append(buffer[:0], ' '), id, 10), ' ')
	return strings.HasPrefix(string(s), string(text[1:])) || strings.Contains(string(s), string(text))
}

// add inserts an id, and reports false if the set already has it.
func (s *ids) add(id int64) bool {
	end := len(*s) // A new id is usually the largest, so the search starts at the end.
	for end > 0 {
		before := strings.LastIndexByte(string((*s)[:end-1]), ' ') + 1
		other := idOf(string((*s)[before : end-1]))
		if other == id {
			return false
		}
		if other < id {
			break
		}
		end = before
	}
	*s = (*s)[:end] + ids(strconv.FormatInt(id, 10)) + " " + (*s)[end:]
	return true
}
