package linearizability

import (
	"reflect"
	"sync"
)

// This file compares the states of a caller's model that has no Equal.
//
// Porcupine uses ==, which panics on a slice or a map, and never finds two states equal if they are
// behind different pointers. reflect.DeepEqual has neither problem. But it treats two pointers to
// equal values as equal, and some models must distinguish them, such as a model of a
// compare-and-swap on a pointer. Such a model compares its state with a pointer from an input or an
// output. So pointers that occur in inputs or outputs are compared by address, and all others by
// content.

// sameState is the Equal of a model that has none. Sometimes it finds two states equal although ==
// tells them apart. It then sets h.mergedAddresses, for stricterEqual.
func (h *customHistory) sameState(a, b any) bool {
	switch contentOf(reflect.TypeOf(a)) { //nolint:exhaustive // The default is withPointers.
	case flat:
		return a == b
	case withoutPointers:
		return reflect.DeepEqual(a, b)
	default:
		c := addressCheck{history: h}
		same := reflect.DeepEqual(a, b) && !c.differ(reflect.ValueOf(a), reflect.ValueOf(b))
		if same && !h.mergedAddresses.Load() && areDistinct(a, b) {
			h.mergedAddresses.Store(true)
		}
		return same
	}
}

// areDistinct reports whether == can compare two states, and tells them apart.
func areDistinct(a, b any) bool {
	return reflect.ValueOf(a).Comparable() && reflect.ValueOf(b).Comparable() && a != b
}

// stricterEqual returns an equality that also requires ==, where == can compare the states. It
// returns nil if that would have changed no answer of sameState so far. The checker repeats a
// failed search with this equality, because a model may also compare pointers that occur in no
// input or output, such as those in a table of its own.
func (h *customHistory) stricterEqual() func(a, b any) bool {
	if !h.mergedAddresses.Load() {
		return nil
	}
	return func(a, b any) bool { return h.sameState(a, b) && !areDistinct(a, b) }
}

// content says what the values of a type can refer to. Each level includes those before it.
type content uint8

const (
	// flat values are numbers, strings, and arrays and structs of those. Once such a value is stored
	// in an interface, nothing can modify it, and == compares all of it.
	flat content = iota
	// withoutPointers allows slices, maps, channels and functions.
	withoutPointers
	// withPointers allows pointers and interfaces.
	withPointers
)

func isFlat(value any) bool { return contentOf(reflect.TypeOf(value)) == flat }

// contents caches the results of contentOf for composite types.
var contents sync.Map

// contentOf classifies a type. t may be nil, which is the type of a nil interface.
func contentOf(t reflect.Type) content {
	if t == nil || t.Kind() <= reflect.Complex128 || t.Kind() == reflect.String {
		return flat
	}
	known, found := contents.Load(t)
	if !found {
		known = contentWithin(t, valueDepth)
		contents.Store(t, known)
	}
	return known.(content)
}

func contentWithin(t reflect.Type, depth int) (found content) {
	switch kind := t.Kind(); {
	case depth == 0 || kind == reflect.Pointer || kind == reflect.Interface:
		return withPointers
	case kind == reflect.Array:
		return contentWithin(t.Elem(), depth-1)
	case kind == reflect.Slice:
		return max(withoutPointers, contentWithin(t.Elem(), depth-1))
	case kind == reflect.Map:
		return max(withoutPointers, contentWithin(t.Key(), depth-1), contentWithin(t.Elem(), depth-1))
	case kind == reflect.Chan || kind == reflect.Func:
		return withoutPointers
	case kind == reflect.Struct:
		for i := 0; i < t.NumField() && found != withPointers; i++ {
			found = max(found, contentWithin(t.Field(i).Type, depth-1))
		}
	}
	return found
}

// eachPart calls visit with the fields, elements, keys and values of v, or with what it points to.
func eachPart(v reflect.Value, visit func(reflect.Value)) {
	switch v.Kind() { //nolint:exhaustive // The others have no parts.
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			visit(v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			visit(v.Field(i))
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			visit(v.Index(i))
		}
	case reflect.Map:
		for entry := v.MapRange(); entry.Next(); {
			visit(entry.Key())
			visit(entry.Value())
		}
	}
}

// reference identifies a pointer, a slice or a map. A walk records the references that it has seen,
// so that it terminates on a value that contains itself.
type reference struct {
	address uintptr
	length  int
	of      reflect.Type
}

func referenceOf(v reflect.Value) (reference, bool) {
	switch v.Kind() { //nolint:exhaustive // The others are no references.
	case reflect.Pointer:
		return reference{address: v.Pointer(), of: v.Type()}, true
	case reflect.Slice, reflect.Map:
		return reference{v.Pointer(), v.Len(), v.Type()}, true
	}
	return reference{}, false
}

// isRecorded reports whether a pointer occurs in an input or an output.
func (h *customHistory) isRecorded(pointer uintptr) bool {
	h.findPointers.Do(func() {
		h.pointers = map[uintptr]bool{}
		seen := map[reference]bool{}
		var visit func(v reflect.Value)
		visit = func(v reflect.Value) {
			if !v.IsValid() || contentOf(v.Type()) != withPointers {
				return
			}
			if r, is := referenceOf(v); is && seen[r] {
				return
			} else if is {
				seen[r] = true
			}
			if v.Kind() == reflect.Pointer {
				h.pointers[v.Pointer()] = true
			}
			eachPart(v, visit)
		}
		for _, o := range h.operations {
			visit(reflect.ValueOf(o.Input))
			visit(reflect.ValueOf(o.Output))
		}
	})
	return h.pointers[pointer]
}

// addressCheck is one comparison of the pointers in two values that are deeply equal.
type addressCheck struct {
	history *customHistory
	// followed counts the pairs of references that the check has followed. The map seen, which detects
	// cycles, is allocated only once that count is high, because most values have few references.
	followed int
	seen     map[[2]reference]bool
}

// differ reports whether the values have different pointers at the same position, at least one of
// which occurs in an input or an output.
func (c *addressCheck) differ(a, b reflect.Value) bool {
	if !a.IsValid() || contentOf(a.Type()) != withPointers || c.isSettled(a, b) {
		return false
	}
	anyDiffers := func(n int, part func(reflect.Value, int) reflect.Value) bool {
		for i := range n {
			if c.differ(part(a, i), part(b, i)) {
				return true
			}
		}
		return false
	}
	switch a.Kind() { //nolint:exhaustive // The others have no pointers.
	case reflect.Pointer:
		return c.history.isRecorded(a.Pointer()) || c.history.isRecorded(b.Pointer()) ||
			c.differ(a.Elem(), b.Elem())
	case reflect.Interface:
		return c.differ(a.Elem(), b.Elem())
	case reflect.Struct:
		return anyDiffers(a.NumField(), reflect.Value.Field)
	case reflect.Slice, reflect.Array:
		return anyDiffers(a.Len(), reflect.Value.Index)
	case reflect.Map: // DeepEqual has compared the keys with ==.
		for entry := a.MapRange(); entry.Next(); {
			if c.differ(entry.Value(), b.MapIndex(entry.Key())) {
				return true
			}
		}
	}
	return false
}

// isSettled reports whether two values need no comparison, because they are the same reference or
// the check has already visited the pair.
func (c *addressCheck) isSettled(a, b reflect.Value) bool {
	const unrecorded = 32
	first, is := referenceOf(a)
	second, _ := referenceOf(b)
	pair := [2]reference{first, second}
	if !is || first == second || c.seen[pair] {
		return is
	}
	c.followed++
	if c.followed == unrecorded {
		c.seen = map[[2]reference]bool{}
	}
	if c.seen != nil {
		c.seen[pair] = true
	}
	return false
}
