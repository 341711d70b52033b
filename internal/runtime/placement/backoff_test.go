package placement

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// Module Backoff has one preferred node, but a change of members can give a group another.
func TestAWaitConcernsOnlyTheNodeThatLostTheView(t *testing.T) {
	t.Parallel()
	var b Backoff
	b.HandedOver(1, 0)
	b.Returned(1)
	b.Restarted(2)
	assert.False(t, b.Allows(1, 1))
	assert.True(t, b.Allows(2, 1))

	b.HandedOver(2, 1)
	b.Returned(2)
	assert.False(t, b.Allows(2, 1+WaitFactor))
	assert.True(t, b.Allows(2, 2+WaitFactor), "the first failure of this node has the shortest wait")
}
