package linearizability

import (
	"reflect"
	"unsafe"
)

// The search for a linearization stores many states of the model, and has a memory limit. A model
// that the caller supplies does not say how large its states are, so the search measures a sample
// of them by reflection. It counts only what a state does not share with the state before it, or
// with the operation. Otherwise a log of n entries whose states share one array would seem to need
// n²/2 entries.

// gauge estimates the memory that each additional stored state adds to one search.
type gauge struct {
	// mean is the estimate. Recent samples weigh more, because states may grow.
	mean uint64
	// stored counts the states, and sampledAt is that count at the last sample.
	stored, sampledAt uint64
}

const (
	// sampleGapMin is the least number of states between two samples. A search that stores fewer
	// states takes no sample.
	sampleGapMin = 16
	// samplesWithinLimit makes a sample due each time the estimate has grown by 1/samplesWithinLimit
	// of the memory limit, so that the estimate is recent when it reaches the limit.
	samplesWithinLimit = 32
)

// stateBytes estimates the memory that a search needs to keep the state next, which results from
// applying o to the state previous. For a caller's model it returns the running mean of the
// samples. It then also sets s.hasMutable if the model's Step could modify the new state in place.
func (s *searcher) stateBytes(previous, next any, o *Operation) uint64 {
	m, g := s.spec.machine, &s.gauge
	if m.request == nil { // The model is built in.
		if m.bytes == nil {
			return 0
		}
		return m.bytes(next)
	}
	s.hasMutable = s.hasMutable || !m.isImmutable(next)
	g.stored++
	gap := g.stored - g.sampledAt
	isDue := gap >= g.sampledAt/4 ||
		s.limits.memoryBytes > 0 && gap*g.mean >= s.limits.memoryBytes/samplesWithinLimit
	if gap >= sampleGapMin+g.sampledAt%3 && isDue { // Vary the gap, or it might hit only reads.
		sample := freshBytes(next, previous, m.request(o))
		if g.sampledAt == 0 {
			g.mean = sample
		}
		g.mean, g.sampledAt = (2*g.mean+sample)/3, g.stored
	}
	return g.mean
}

// These flags say which values reach a block of memory: the state that is being measured (ofState),
// or the previous state or the request (ofEarlier).
const (
	ofState uint8 = 1 << iota
	ofEarlier
)

// block is the memory behind a pointer, a slice, a map or a string.
type block struct {
	bytes  uint64
	owners uint8
}

// scale measures the memory that a state does not share with earlier values.
type scale struct {
	// blocks is keyed by the address of each block's last byte, so that the slices s and s[i:] count
	// as one block.
	blocks map[uintptr]block
	// next has the values whose blocks the next level of the breadth-first walk examines.
	next []ownedValue
	// boxed counts the bytes of the state's values that are stored in interfaces. Reflection does not
	// give their addresses, so they all count as unshared.
	boxed uint64
}

type ownedValue struct {
	value reflect.Value
	owner uint8
}

// freshBytes estimates the memory of a state that is shared with neither the previous state nor the
// request (the operation's input and output).
//
// It walks both states level by level, and stops at a block that both reach on one level. That also
// avoids a data race: if each state points to one logger that another goroutine is using, the walk
// does not read the logger. Of the request it reads only the first two levels, for the same reason.
func freshBytes(state, previous, request any) uint64 {
	if state == nil {
		return 0
	}
	s := scale{blocks: map[uintptr]block{}}
	s.find(reflect.ValueOf(request), ofEarlier)
	for _, v := range s.next { // An input is often a pointer to the arguments.
		eachPart(v.value, func(part reflect.Value) { s.find(part, ofEarlier) })
	}
	s.next = nil // Other goroutines may be using deeper parts of the request.
	s.find(reflect.ValueOf(previous), ofEarlier)
	s.find(reflect.ValueOf(state), ofState)
	for len(s.next) > 0 {
		s.descend()
	}
	total := uint64(reflect.TypeOf(state).Size()) + s.boxed
	for _, b := range s.blocks {
		if b.owners == ofState {
			total += b.bytes
		}
	}
	return total
}

// descend examines the blocks of one level of the walk, and collects the next level in s.next. It
// skips a block that the state shares with an earlier value.
func (s *scale) descend() {
	level, owners := s.next, map[uintptr]uint8{}
	for _, v := range level {
		end, _ := extentOf(v.value)
		owners[end] |= v.owner
	}
	s.next = nil
	for _, v := range level {
		end, _ := extentOf(v.value)
		if owners[end] == v.owner && (v.owner == ofEarlier || s.blocks[end].owners == ofState) {
			eachPart(v.value, func(part reflect.Value) { s.find(part, v.owner) })
		}
	}
}

// find records the blocks to which a value refers directly.
func (s *scale) find(v reflect.Value, owner uint8) {
	switch v.Kind() { //nolint:exhaustive // The others refer to no block.
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.String:
		end, bytes := extentOf(v)
		known := s.blocks[end]
		if bytes == 0 || known.owners&owner != 0 {
			return
		}
		s.blocks[end] = block{bytes, known.owners | owner}
		if hasBlocks(v.Type()) {
			s.next = append(s.next, ownedValue{v, owner})
		}
	case reflect.Interface, reflect.Struct, reflect.Array:
		if v.Kind() == reflect.Interface && !v.IsNil() && owner == ofState {
			s.boxed += uint64(v.Elem().Type().Size())
		}
		if v.Kind() != reflect.Array || hasBlocks(v.Type()) {
			eachPart(v, func(part reflect.Value) { s.find(part, owner) })
		}
	}
}

// hasBlocks reports whether the elements of a type may be anything other than numbers, and so may
// refer to further blocks.
func hasBlocks(t reflect.Type) bool {
	isNumber := func(t reflect.Type) bool { return t.Kind() <= reflect.Complex128 }
	return t.Kind() != reflect.String &&
		(!isNumber(t.Elem()) || t.Kind() == reflect.Map && !isNumber(t.Key()))
}

// extentOf returns the last address and the size of the block behind a value.
func extentOf(v reflect.Value) (end uintptr, bytes uint64) {
	const mapBytes, mapSlack = 48, 2 // A map's table is between half full and full.
	switch t := v.Type(); {
	case v.Kind() == reflect.String:
		end, bytes = uintptr(unsafe.Pointer(unsafe.StringData(v.String()))), uint64(v.Len())
	case v.IsNil():
	case v.Kind() == reflect.Map:
		return v.Pointer(), mapBytes + mapSlack*uint64(v.Len())*uint64(t.Key().Size()+t.Elem().Size())
	case v.Kind() == reflect.Slice:
		end, bytes = v.Pointer(), uint64(v.Cap())*uint64(t.Elem().Size())
	default:
		end, bytes = v.Pointer(), uint64(t.Elem().Size())
	}
	return end + uintptr(bytes) - 1, bytes
}
