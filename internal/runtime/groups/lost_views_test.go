package groups

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestANodeThatLosesViewsTwiceIsAvoidedByAllGroups(t *testing.T) {
	t.Parallel()
	var l lostViews
	for range 100 {
		l.note(0, 1)
	}
	assert.False(t, l.avoided(1), "one failure has ended the views of many groups")
	l.note(2, 3)
	assert.True(t, l.avoided(3+preferredRounds-1))
	assert.False(t, l.avoided(3+preferredRounds))
	l.note(20, 21)
	assert.True(t, l.avoided(21+2*preferredRounds-1), "the pause doubles")
	l.note(50, 50+preferredRounds)
	l.note(70, 71)
	assert.False(t, l.avoided(71), "a view that lasted has cleared the record")
}
