package node

import (
	"runtime"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTheSharesOfMemoryLeaveRoomForLargeRequests(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ memory, clients, mesh, hashes int }{
		{64, 32, 32, 1},
		{160, 80, 32, 2},
		{400, 80, 50, 5},
		{1000, 200, 125, 13},
		{4000, 512, 256, 52},
		{0, 512, 256, 2},
	} {
		c := DefaultConfig()
		c.Run.Memory = Size(tc.memory) << 20
		assert.EqualValues(t, tc.clients<<20, c.clientBytes(), tc)
		assert.EqualValues(t, tc.mesh<<20, c.meshBytes(), tc)
		assert.Equal(t, min(tc.hashes, runtime.GOMAXPROCS(0)), c.hashes(), tc)
	}
}
