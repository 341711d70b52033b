package linearizability

import (
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// loud must not be printed.
type loud struct{ fields map[string][]int }

func (loud) GoString() string { panic("a method of the caller's was called") }

func valuesOfEachSort(shared *int) []any {
	cyclic, wide := []any{nil, nil}, map[int]int{}
	cyclic[0], cyclic[1] = cyclic, cyclic
	for i := range 1000 {
		wide[i] = i
	}
	return []any{
		nil, 1, 2, int64(1), uint(1), "1", true, 1.5, wide, shared,
		[2]int{1, 2},
		[2]int{2, 1},
		[]int{1},
		[]int{},
		[]int(nil),
		map[int]any{1: nil},
		map[int]any{2: nil},
		loud{map[string][]int{"a": {1}}},
		loud{map[string][]int{"a": {2}}},
		cyclic,
	}
}

func TestOnlyValuesThatAModelCannotTellApartAreIdentical(t *testing.T) {
	t.Parallel()
	shared := new(7)
	values, copies := valuesOfEachSort(shared), valuesOfEachSort(shared)
	for i, a := range values {
		for j, b := range copies {
			isCyclic := i == len(values)-1
			assert.Equal(t, i == j && !isCyclic, areIdentical(a, b), "%d and %d", i, j)
		}
	}
	assert.False(t, areIdentical(new(7), new(7)))
	assert.False(t, areIdentical(0.0, math.Copysign(0, -1)))
	assert.False(t, areIdentical(t.Name, t.Name))
}

func TestDeeplyEqualValuesHaveOneHash(t *testing.T) {
	t.Parallel()
	values, copies := valuesOfEachSort(new(7)), valuesOfEachSort(new(7))
	values, copies = append(values, 0.0), append(copies, math.Copysign(0, -1))
	hashes := map[uint64]bool{}
	for i, value := range values {
		assert.True(t, reflect.DeepEqual(value, copies[i]), i)
		assert.Equal(t, hashOfState(value), hashOfState(copies[i]), i)
		hashes[hashOfState(value)] = true
	}
	assert.Greater(t, len(hashes), len(values)*2/3)
}

// Another goroutine may be changing an object to which all states or requests point.
func TestAHashDoesNotReadASharedObject(t *testing.T) {
	t.Parallel()
	type holder struct{ shared *int }
	value := holder{new(7)}
	state, request := hashOfState(&value), hashOfRequest(value)
	*value.shared++
	assert.Equal(t, state, hashOfState(&value))
	assert.Equal(t, request, hashOfRequest(value))
	assert.NotEqual(t, request, hashOfRequest(holder{new(8)}))
	assert.NotEqual(t, hashOfState(new(7)), hashOfState(new(8)))
}

func TestOnlyThePointersOfTheHistoryCountByAddress(t *testing.T) {
	t.Parallel()
	type node struct {
		next  *node
		value any
	}
	a, b := new(7), new(7)
	h := &customHistory{operations: []porcupine.Operation{{Input: &node{value: []*int{a}}}}}
	ring := func(value *int) any {
		n := &node{value: map[int]*int{1: value}}
		n.next = n
		return n
	}
	assert.True(t, h.sameState(ring(a), ring(a)))
	assert.False(t, h.sameState(ring(a), ring(b)))
	assert.False(t, h.sameState(ring(b), ring(a)))
	assert.True(t, h.sameState(ring(b), ring(new(7))))
	assert.False(t, h.sameState(ring(b), ring(new(8))))
	for _, value := range valuesOfEachSort(a) {
		assert.True(t, h.sameState(value, value))
		assert.Equal(t, value == nil, h.sameState(value, nil))
	}
}

func TestAStateWeighsOnlyWhatItDoesNotShare(t *testing.T) {
	t.Parallel()
	type list struct {
		rest *list
		text string
	}
	long, numbers, text := (*list)(nil), make([]int64, 1000, 2000), strings.Repeat("x", 8000)
	for range 500 {
		long = &list{rest: long}
	}
	for name, c := range map[string]struct {
		state, previous, input any
		isLarge                bool
	}{
		"a copy":            {slices.Clone(numbers), numbers, nil, true},
		"a copy within":     {[]any{&list{text: text}}, []any{&list{}}, nil, true},
		"a map":             {maps.Collect(slices.All(numbers)), map[int]int64{}, nil, true},
		"a longer slice":    {numbers[:1001], numbers, nil, false},
		"a tail":            {numbers[1:], numbers, nil, false},
		"a longer list":     {&list{rest: long}, long, nil, false},
		"a shorter list":    {long.rest, long, nil, false},
		"a text of a write": {text, "", &list{text: text}, false},
	} {
		bytes := freshBytes(c.state, c.previous, [...]any{"", c.input, nil})
		assert.Equal(t, c.isLarge, bytes >= 8000, name)
		assert.Equal(t, c.isLarge, bytes >= 100, name)
	}
}

// The pointers are in no input or output, and have equal contents.
func TestAModelMayTellThePointersOfItsOwnTableApart(t *testing.T) {
	t.Parallel()
	table := []*int{new(7), new(7)}
	model := porcupine.Model{
		Init: func() any { return (*int)(nil) },
		Step: func(state, input, output any) (bool, any) {
			if input != nil {
				return true, table[input.(int)]
			}
			return state == table[output.(int)], state
		},
	}
	for secondCall, wants := range map[int64][]Verdict{
		1: {Linearizable, Linearizable}, 11: {Violation, Linearizable},
	} {
		for read, want := range wants {
			history := []porcupine.Operation{
				{ClientId: 1, Input: 0, Call: 0, Return: 10},
				{ClientId: 2, Input: 1, Call: secondCall, Return: 12},
				{ClientId: 3, Output: read, Call: 20, Return: 21},
			}
			result, err := CheckModel(t.Context(), model, history)
			require.NoError(t, err)
			assert.Equal(t, want, result.Verdict, "call at %d, read of %d", secondCall, read)
			assert.Equal(t, want == Linearizable, porcupine.CheckOperations(model, history))
		}
	}
}
