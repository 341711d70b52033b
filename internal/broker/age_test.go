package broker

import (
	"math"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

func TestAConnectionForgetsDeletedPartitions(t *testing.T) {
	t.Parallel()
	w, c := withTopic(t)
	for range 5 {
		require.Zero(t, c.do(protocol.OperationDeleteStream, &protocol.StreamRef{Stream: stream}))
		c.createTopic()
		w.pass(50)
		require.Zero(t, c.send("again"))
	}
	assert.Len(t, c.writers, 1)
}

func TestANewConnectionNeverGetsTheIDOfAnOpenOne(t *testing.T) {
	t.Parallel()
	var table connectionTable
	oldest := table.open("oldest")
	table.lastID = math.MaxUint32
	assert.EqualValues(t, 2, table.open("next").id)
	assert.EqualValues(t, 3, table.open("last").id)
	assert.Same(t, oldest, table.byID[1])
}

func TestTheIggyProfileHasAKnownStatusForAGroupWithoutMemberIDs(t *testing.T) {
	t.Parallel()
	s := &Session{broker: &Broker{meta: &metadataCopy{}}}
	s.broker.meta.iggy.Store(true)
	assert.Equal(t, protocol.StatusFeatureUnavailable, s.clientStatus(protocol.StatusNoMemberID))
	s.numbered = true
	assert.Equal(t, protocol.StatusNoMemberID, s.clientStatus(protocol.StatusNoMemberID))
}
