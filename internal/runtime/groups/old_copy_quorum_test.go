package groups

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

// The copies include the primary. Beside the lagging nodes, they would make a quorum that lacks an
// acknowledged op.
func TestOldCopiesOfThePrimaryAndOthersWaitForANodeWithTheOp(t *testing.T) {
	t.Parallel()
	for _, roles := range []struct{ old, current, lagging []int }{
		{old: []int{0}, current: []int{1}, lagging: []int{2}},
		{old: []int{0}, current: []int{1, 2}, lagging: []int{3, 4}},
		{old: []int{0, 1}, current: []int{2}, lagging: []int{3, 4}},
	} {
		t.Run(fmt.Sprint(roles), func(t *testing.T) {
			c := newCopies(t, len(roles.old)+len(roles.current)+len(roles.lagging))
			require.True(t, c.standing(0, First).Leads)
			c.save(roles.old...)
			c.commitStored(First)
			c.stop(roles.lagging...)
			op := c.commit(First)
			c.stop(roles.current...)
			c.putBack(roles.old...)
			c.start(roles.old...)
			c.start(roles.lagging...)
			c.requireNoCommit()
			c.start(roles.current...)
			c.requireHealed(First, op)
		})
	}
}
