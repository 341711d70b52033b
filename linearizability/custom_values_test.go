package linearizability

import (
	"math"
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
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
