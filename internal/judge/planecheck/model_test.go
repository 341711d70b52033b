package planecheck

import (
	"hash/maphash"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTheHashOfAStateDependsOnItsFactsAndOnTheOrderOfItsMessages(t *testing.T) {
	t.Parallel()
	seed := maphash.MakeSeed()
	hashOf := func(next uint64, messages string) uint64 {
		return state{facts{next: next}, strings.Fields(strings.Clone(messages))}.hash(seed)
	}
	first := hashOf(2, "a b")
	assert.Equal(t, first, hashOf(2, "a b"))
	assert.NotEqual(t, first, hashOf(2, "b a"))
	assert.NotEqual(t, first, hashOf(3, "a b"))
}
