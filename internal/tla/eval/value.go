package eval

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Value is a value of one [Machine]. Each is stored once, so == compares two of them. The zero
// Value stands for no value.
type Value uint32

// The values that every machine has.
const (
	False Value = iota + 1
	True
	emptySequence
)

// The upper half of all Values stands for integers, in their order.
const (
	lowestInteger Value = 1 << 31
	integerZero   Value = 3 << 30
	integerLimit        = 1 << 30
)

// kind is the type of a value. A record is a function on strings.
type kind string

const (
	kindInteger  kind = "integer"
	kindBoolean  kind = "Boolean"
	kindString   kind = "string"
	kindSet      kind = "set"
	kindFunction kind = "function"
	kindSequence kind = "sequence"
)

// object is the content of a value that is no integer.
type object struct {
	// kind is its type.
	kind kind
	// text is the content of a string.
	text string
	// key is the domain of a function, or the last item of a sequence.
	key Value
	// parts are the sorted members of a set, or the results of a function in the order of its
	// domain. For a sequence they are its prefixes, from that of length 1 to itself. Core takes
	// prefixes of long logs all the time, and a log shares this list with its prefixes.
	parts []Value
	// isExtended is set once a longer sequence uses the spare capacity of parts.
	isExtended bool
}

// heap stores the values of a machine. It frees none.
type heap struct {
	// objects has each value at its number.
	objects []object
	// byHash finds sets and functions. After a collision the next hash is used.
	byHash map[uint64]Value
	// byText finds strings.
	byText map[string]Value
	// byLastItem finds a sequence by its longest proper prefix and its last item.
	byLastItem map[[2]Value]Value
}

func newHeap() heap {
	return heap{
		objects: []object{{}, {kind: kindBoolean}, {kind: kindBoolean}, {kind: kindSequence}},
		byHash:  map[uint64]Value{}, byText: map[string]Value{}, byLastItem: map[[2]Value]Value{},
	}
}

func (h *heap) add(o object) Value {
	h.objects = append(h.objects, o)
	return Value(len(h.objects) - 1)
}

// Bool returns TRUE or FALSE.
func Bool(b bool) Value {
	if b {
		return True
	}
	return False
}

// Int returns an integer, which must fit into 31 bits.
func Int(n int) Value {
	if n < -integerLimit || n >= integerLimit {
		fail("the integer %d has more than 31 bits", n)
	}
	return integerZero + Value(n)
}

// String returns a string.
func (h *heap) String(text string) Value {
	v, found := h.byText[text]
	if !found {
		v = h.add(object{kind: kindString, text: text})
		h.byText[text] = v
	}
	return v
}

// Set returns a set. It keeps the slice, and sorts it.
func (h *heap) Set(members ...Value) Value {
	slices.Sort(members)
	return h.intern(object{kind: kindSet, parts: slices.Compact(members)})
}

// Range returns low..high.
func (h *heap) Range(low, high int) Value {
	requireListable(high - low)
	members := make([]Value, max(high-low+1, 0))
	for i := range members {
		members[i] = Int(low + i)
	}
	return h.Set(members...)
}

// requireListable refuses to write out a set that TLC would refuse too.
func requireListable(size int) {
	const sizeMax = 1_000_000
	if size > sizeMax {
		fail("a set has more than %d members", sizeMax)
	}
}

// Function returns the function with these results, in the order of its domain. It keeps the slice.
func (h *heap) Function(domain Value, results []Value) Value {
	keys := h.Members(domain)
	if n := len(keys); n == 0 || keys[0] == Int(1) && keys[n-1] == Int(n) {
		return h.Sequence(results...)
	}
	return h.intern(object{kind: kindFunction, key: domain, parts: results})
}

// Field is a part of a record.
type Field struct {
	// Name is the field's name.
	Name string
	// Value is its value.
	Value Value
}

// Record returns a record.
func (h *heap) Record(fields ...Field) Value {
	names := lists.Map(fields, func(f Field) Value { return h.String(f.Name) })
	domain, results := h.Set(slices.Clone(names)...), make([]Value, len(fields))
	for i, name := range names {
		at, _ := slices.BinarySearch(h.Members(domain), name)
		results[at] = fields[i].Value
	}
	return h.Function(domain, results)
}

// Sequence returns a sequence.
func (h *heap) Sequence(items ...Value) Value {
	sequence := emptySequence
	for _, item := range items {
		sequence = h.Append(sequence, item)
	}
	return sequence
}

// Append returns a sequence with one more item.
func (h *heap) Append(sequence, item Value) Value {
	if known, found := h.byLastItem[[2]Value{sequence, item}]; found {
		return known
	}
	shorter := h.as(kindSequence, sequence)
	prefixes := shorter.parts
	if shorter.isExtended {
		prefixes = slices.Clip(prefixes)
	}
	shorter.isExtended = true
	longer := h.add(object{kind: kindSequence, key: item})
	h.objects[longer].parts = append(prefixes, longer)
	h.byLastItem[[2]Value{sequence, item}] = longer
	return longer
}

// intern returns the one value of a set or a function.
func (h *heap) intern(o object) Value {
	const fnvPrime = 1099511628211
	hash := uint64(o.key) + 1
	for _, part := range o.parts {
		hash = (hash ^ uint64(part)) * fnvPrime
	}
	for known := h.byHash[hash]; known != 0; known = h.byHash[hash] {
		if h.objects[known].key == o.key && slices.Equal(h.objects[known].parts, o.parts) {
			return known
		}
		hash++
	}
	for i := 1; o.kind == kindSet && i < len(o.parts); i++ {
		h.requireSameType(o.parts[i-1], o.parts[i])
	}
	h.byHash[hash] = h.add(o)
	return h.byHash[hash]
}

func (h *heap) kindOf(v Value) kind {
	if v >= lowestInteger {
		return kindInteger
	}
	return h.objects[v].kind
}

func (h *heap) require(k kind, v Value) {
	if h.kindOf(v) != k {
		fail("%.80s is no %s", h.Text(v), k)
	}
}

// as returns the content of a value. The pointer is valid until the next value is made.
func (h *heap) as(k kind, v Value) *object {
	h.require(k, v)
	return &h.objects[v]
}

// requireSameType refuses two values whose equality TLA+ leaves open.
func (h *heap) requireSameType(a, b Value) {
	k := h.kindOf(a)
	if k != h.kindOf(b) {
		fail("%.80s and %.80s have different types", h.Text(a), h.Text(b))
	}
	if a == b || k == kindInteger {
		return
	}
	switch x, y := &h.objects[a], &h.objects[b]; {
	case len(x.parts) == 0 || len(y.parts) == 0:
	case k == kindSet:
		h.requireSameType(x.parts[0], y.parts[0])
	case k == kindFunction && x.key == y.key:
		for i := range x.parts {
			h.requireSameType(x.parts[i], y.parts[i])
		}
	case k == kindSequence && len(x.parts) == len(y.parts):
		for i := len(x.parts) - 1; i >= 0 && x.parts[i] != y.parts[i]; i-- {
			h.requireSameType(h.objects[x.parts[i]].key, h.objects[y.parts[i]].key)
		}
	}
}

// Number returns the integer that a value is.
func (h *heap) Number(v Value) int {
	h.require(kindInteger, v)
	return int(int64(v) - int64(integerZero))
}

// Members returns the members of a set. The caller must not change them.
func (h *heap) Members(set Value) []Value { return h.as(kindSet, set).parts }

func (h *heap) contains(set, v Value) bool {
	members := h.Members(set)
	_, found := slices.BinarySearch(members, v)
	if !found && len(members) > 0 {
		h.requireSameType(members[0], v)
	}
	return found
}

func (h *heap) length(sequence Value) int { return len(h.as(kindSequence, sequence).parts) }

// items returns a new list of the items of a sequence.
func (h *heap) items(sequence Value) []Value {
	last := func(prefix Value) Value { return h.objects[prefix].key }
	return lists.Map(h.as(kindSequence, sequence).parts, last)
}

func (h *heap) domain(f Value) Value {
	if h.kindOf(f) == kindSequence {
		return h.Range(1, h.length(f))
	}
	return h.as(kindFunction, f).key
}

// indexOf returns the place of a key in the domain of a function or a sequence.
func (h *heap) indexOf(f, key Value) (i int) {
	var found bool
	if h.kindOf(f) == kindSequence {
		i = h.Number(key) - 1
		found = i >= 0 && i < h.length(f)
	} else {
		i, found = slices.BinarySearch(h.Members(h.domain(f)), key)
	}
	if !found {
		fail("%.80s is not in the domain of %.80s", h.Text(key), h.Text(f))
	}
	return i
}

// At returns f[key].
func (h *heap) At(f, key Value) Value {
	i := h.indexOf(f, key)
	part := h.objects[f].parts[i]
	if h.kindOf(f) == kindSequence {
		return h.objects[part].key
	}
	return part
}

// With returns [f EXCEPT ![key] = v].
func (h *heap) With(f, key, v Value) Value {
	if h.At(f, key) == v {
		return f
	}
	results := slices.Clone(h.objects[f].parts)
	if h.kindOf(f) == kindSequence {
		results = h.items(f)
	}
	results[h.indexOf(f, key)] = v
	return h.Function(h.domain(f), results)
}

// Text returns the canonical text of a value, as package internal/tla/tlaval defines it.
func (h *heap) Text(v Value) string {
	switch h.kindOf(v) {
	case kindInteger:
		return strconv.Itoa(h.Number(v))
	case kindBoolean:
		if v == True {
			return "T"
		}
		return "F"
	case kindString:
		return strconv.Quote(h.objects[v].text)
	case kindSet:
		members := lists.Map(h.Members(v), h.Text)
		slices.Sort(members)
		return "{" + strings.Join(members, ",") + "}"
	case kindFunction, kindSequence:
		keys := slices.Clone(h.Members(h.domain(v)))
		slices.SortFunc(keys, func(a, b Value) int { return strings.Compare(h.Text(a), h.Text(b)) })
		pair := func(key Value) string { return h.Text(key) + ":" + h.Text(h.At(v, key)) }
		return "[" + lists.Join(keys, ",", pair) + "]"
	}
	return "no value"
}

// Difference describes the first place at which two values differ, as in `["view"] is 1, and not
// 2`.
func (h *heap) Difference(a, b Value) string {
	if h.kindOf(a) == kindFunction && h.kindOf(b) == kindFunction && h.domain(a) == h.domain(b) {
		for _, key := range h.Members(h.domain(a)) {
			if x, y := h.At(a, key), h.At(b, key); x != y {
				return "[" + h.Text(key) + "]" + h.Difference(x, y)
			}
		}
	}
	return fmt.Sprintf(" is %.200s, and not %.200s", h.Text(a), h.Text(b))
}
