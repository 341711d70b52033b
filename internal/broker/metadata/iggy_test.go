package metadata

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/credentials"
)

// apply executes an op that must succeed, and checks that a snapshot keeps the whole state.
func apply(t *testing.T, m *Machine, client uint64, op wire.Operation, body []byte) {
	t.Helper()
	result := m.Execute(&wire.Prepare{
		Header: wire.PrepareHeader{Operation: op, Client: wire.ClientID{Lo: client}}, Body: body,
	})
	require.Zero(t, result[0], "operation %d: %v", op, result)
	restored := New(DefaultLimits())
	require.NoError(t, restored.Restore(m.AppendSnapshot(nil)))
	require.Equal(t, m.Groups(), restored.Groups())
	require.Equal(t, m.Handovers(), restored.Handovers())
	require.Equal(t, m.Iggy(), restored.Iggy())
}

func bytesOf(body protocol.Body) []byte { return protocol.MustAppend(nil, body) }

var theGroup = protocol.GroupRef{
	Stream: protocol.Named("s"), Topic: protocol.Named("t"), Group: protocol.Named("g"),
}

func withGroup(t *testing.T, m *Machine, create wire.Operation) {
	t.Helper()
	apply(t, m, 0, protocol.OperationCreateStream, bytesOf(&protocol.CreateStream{Name: "s"}))
	apply(t, m, 0, create,
		bytesOf(&protocol.CreateTopic{Stream: theGroup.Stream, Name: "t", Partitions: 2}))
	apply(t, m, 0, protocol.OperationCreateGroup,
		bytesOf(&protocol.CreateGroup{Stream: theGroup.Stream, Topic: theGroup.Topic, Name: "g"}))
}

func TestReleasedOperationsKeepTheReleasedState(t *testing.T) {
	t.Parallel()
	m := New(DefaultLimits())
	withGroup(t, m, protocol.OperationCreateTopic)
	apply(t, m, 1, protocol.OperationJoinGroup, bytesOf(&theGroup))
	apply(t, m, 2, protocol.OperationJoinGroup, bytesOf(&theGroup))
	assert.Empty(t, m.Handovers())
	assert.Zero(t, m.Groups()[0].Options.Version)
	assert.Equal(t, "VMD2", string(m.AppendSnapshot(nil)[:4]))
	assert.Equal(t, protocol.StatusFeatureUnavailable, m.adoptIggy())
}

func TestALateEndLeavesALaterHandover(t *testing.T) {
	t.Parallel()
	m := New(DefaultLimits())
	withGroup(t, m, OperationCreateTopic2)
	apply(t, m, 1, OperationJoinWithHandover, bytesOf(&theGroup))
	apply(t, m, 2, OperationJoinWithHandover, bytesOf(&theGroup))
	first := HandoversBody(m.Handovers())
	require.Len(t, first, HandoverBytes)
	apply(t, m, 2, protocol.OperationLeaveGroup, bytesOf(&theGroup))
	assert.Empty(t, m.Handovers(), "the old owner has the partition again")
	apply(t, m, 2, OperationJoinWithHandover, bytesOf(&theGroup))
	apply(t, m, 0, OperationEndHandovers, first)
	require.Len(t, m.Handovers(), 1)
	apply(t, m, 0, protocol.OperationDeleteGroup, bytesOf(&theGroup))
	assert.Empty(t, m.Handovers())
}

func TestAReusedIDInheritsNoPermission(t *testing.T) {
	t.Parallel()
	m := New(DefaultLimits())
	apply(t, m, 0, OperationAdoptIggy, nil)
	withGroup(t, m, OperationCreateTopic2)
	apply(t, m, 0, protocol.OperationCreateStream, bytesOf(&protocol.CreateStream{Name: "other"}))
	const hash = "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$" +
		"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
	apply(t, m, 0, protocol.OperationCreateUser, bytesOf(&protocol.CreateUser{
		Name: "guest", Password: hash, Status: protocol.UserActive,
		Permissions: &protocol.Permissions{Streams: []protocol.StreamPermissions{{Poll: true}}},
	}))
	require.Zero(t, m.MayPoll(1, m.Groups()[0]))
	apply(t, m, 0, protocol.OperationDeleteStream,
		bytesOf(&protocol.StreamRef{Stream: protocol.ID(0)}))
	withGroup(t, m, OperationCreateTopic2)
	assert.Zero(t, m.Groups()[0].Stream)
	assert.Equal(t, protocol.StatusUnauthorized, m.MayPoll(1, m.Groups()[0]))

	root := m.users.items[0]
	require.Zero(t, m.createToken(1, root, "old", 1, credentials.DigestOf("old")))
	assert.Zero(t, m.deleteToken(9, root, "old"), "an expired token can be deleted")
}
