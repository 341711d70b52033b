package metadata

import (
	"math"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// rejection executes an op that must fail, and returns the reason.
func rejection(t *testing.T, m *Machine, op wire.Operation, body protocol.Body) protocol.Status {
	t.Helper()
	var result protocol.Result
	require.NoError(t, protocol.Decode(m.Execute(&wire.Prepare{
		Header: wire.PrepareHeader{Operation: op, Client: wire.ClientID{Lo: 9}}, Body: bytesOf(body),
	}), &result))
	require.NoError(t, New(DefaultLimits()).Restore(m.AppendSnapshot(nil)))
	require.Len(t, result.Rejections, 1)
	return result.Rejections[0].Status
}

// After a wrap, a member's id would be above the counter, and no node could load the snapshot.
func TestIDsRunOutWithAnError(t *testing.T) {
	t.Parallel()
	m := New(DefaultLimits())
	withGroup(t, m, OperationCreateTopic2)
	topics := &m.streams.items[0].topics
	groups := &topics.items[0].consumers
	groups.items[0].next = math.MaxUint32 - 1
	apply(t, m, 1, protocol.OperationJoinGroup, bytesOf(&theGroup))
	assert.Equal(t, protocol.StatusNoMemberID, rejection(t, m, protocol.OperationJoinGroup, &theGroup))

	m.streams.next, topics.next, groups.next = math.MaxUint32, math.MaxUint32, math.MaxUint32
	assert.Equal(t, protocol.StatusTooManyStreams,
		rejection(t, m, protocol.OperationCreateStream, &protocol.CreateStream{Name: "x"}))
	assert.Equal(t, protocol.StatusTooManyTopics, rejection(t, m, OperationCreateTopic2,
		&protocol.CreateTopic{Stream: theGroup.Stream, Name: "x", Partitions: 1}))
	assert.Equal(t, protocol.StatusTooManyGroups, rejection(t, m, protocol.OperationCreateGroup,
		&protocol.CreateGroup{Stream: theGroup.Stream, Topic: theGroup.Topic, Name: "x"}))
	m.users.next = math.MaxUint32
	assert.True(t, m.users.full(m.limits.Users))
}

func TestDeletedStreamsAndEndedSessionsLeaveNothing(t *testing.T) {
	t.Parallel()
	m := New(DefaultLimits())
	cycle := func(client uint64) (snapshotBytes int) {
		withGroup(t, m, OperationCreateTopic2)
		apply(t, m, client, OperationJoinWithHandover, bytesOf(&theGroup))
		m.TakeChanges()
		apply(t, m, 0, protocol.OperationDeleteStream,
			bytesOf(&protocol.StreamRef{Stream: theGroup.Stream}))
		m.SessionEnded(wire.ClientID{Lo: client})
		m.TakeChanges()
		return len(m.AppendSnapshot(nil))
	}
	young := cycle(1)
	for client := range uint64(100) {
		require.Equal(t, young, cycle(2+client))
	}
	assert.Empty(t, m.homes)
	assert.Empty(t, m.joined)
	assert.Empty(t, m.feed.reported)
}
