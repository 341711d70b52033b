package groups

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func TestANewRouteToThePrimaryRepeatsRequestsOnce(t *testing.T) {
	t.Parallel()
	var r primaryRoute
	repeats := func(primary, via wire.ReplicaID) (ticks []int) {
		for tick := range 100 {
			if r.tick(primary, via) {
				ticks = append(ticks, tick)
			}
		}
		return ticks
	}
	assert.Empty(t, repeats(1, 1))
	assert.Equal(t, []int{rerouteTicks}, repeats(1, 2), "a relay has replaced the link")
	assert.Empty(t, repeats(3, 3), "the view has changed")
}
