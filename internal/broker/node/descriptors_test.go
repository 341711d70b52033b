package node

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestConnectionsLeaveDescriptorsForStorage(t *testing.T) {
	t.Parallel()
	config := DefaultConfig()
	walFiles := int(config.Storage.WALMax / config.Storage.WALFile)
	for _, limit := range []int{512, 1024, 4096, 65536} {
		d := divideDescriptors(limit, &config)
		assert.LessOrEqual(t, d.needed, limit)
		assert.LessOrEqual(t, d.clients+2*(d.segments+walFiles)+fixedDescriptors, limit)
		assert.Positive(t, d.segments)
		assert.GreaterOrEqual(t, d.clients, clientsMin)
		assert.Equal(t, limit == 65536, d.clients == config.Clients.ConnectionsMax)
	}
	low := divideDescriptors(64, &config)
	assert.Greater(t, low.needed, 64, "the node warns")
	assert.Less(t, low.clients+2*low.segments, 64)
}
