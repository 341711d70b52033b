package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

var (
	maySend = &protocol.Permissions{GlobalPermissions: protocol.GlobalPermissions{Send: true}}
	mayPoll = &protocol.Permissions{GlobalPermissions: protocol.GlobalPermissions{Poll: true}}
)

// withGuest returns a world with the user guest, who has the id 1 and no permissions.
func withGuest(t *testing.T) (*world, *client) {
	t.Helper()
	w, admin := withTopic(t)
	require.Zero(t, admin.do(protocol.OperationCreateUser, &protocol.CreateUser{
		Name: "guest", Password: "a password", Status: protocol.UserActive,
	}))
	return w, admin
}

func swapping(from, to *protocol.Permissions) *protocol.SwapPermissions {
	return &protocol.SwapPermissions{
		UpdatePermissions: protocol.UpdatePermissions{User: protocol.ID(1), Permissions: to},
		ExpectedName:      "guest", Expected: from,
	}
}

func (c *client) nextSwap(body *protocol.SwapPermissions) *wire.Request {
	c.last++
	return &wire.Request{
		Client: c.client, Session: c.session, Number: c.last,
		Operation: protocol.OperationUpdatePermissions, Body: protocol.MustAppend(nil, body),
	}
}

// swap returns the status of a swap's refusal or rejection.
func (c *client) swap(body *protocol.SwapPermissions) protocol.Status {
	c.t.Helper()
	reply := replyTo(c.t, c.Session, wire.AppendClientRequest(nil, c.nextSwap(body)))
	if reply.Status != 0 {
		c.last-- // A refused request has not used its number.
		return protocol.Status(reply.Status)
	}
	var result protocol.Result
	require.NoError(c.t, protocol.Decode(reply.Body, &result))
	if len(result.Rejections) > 0 {
		return result.Rejections[0].Status
	}
	return protocol.StatusOK
}

func TestASwapAppliesOnlyToThePermissionsThatItExpects(t *testing.T) {
	t.Parallel()
	w, _ := withGuest(t)
	c := w.processes[2].connect()
	require.Zero(t, c.swap(swapping(nil, maySend)))
	c.last--
	assert.Zero(t, c.swap(swapping(nil, maySend)), "a repetition gets the stored result")
	assert.Equal(t, protocol.StatusResourceNotFound, c.swap(swapping(nil, mayPoll)))
	otherUser := swapping(maySend, mayPoll)
	otherUser.ExpectedName = "another"
	assert.Equal(t, protocol.StatusResourceNotFound, c.swap(otherUser))
	assert.Zero(t, c.swap(swapping(maySend, mayPoll)))
}

func TestASwapWaitsForAChangeThatIsNotExecutedYet(t *testing.T) {
	t.Parallel()
	w, _ := withGuest(t)
	primary := w.processes[0]
	first, second := primary.connect(), primary.connect()
	w.loses = func(_, _ wire.ReplicaID, m wire.Message) bool {
		return m.GroupID() == metadata.MetadataGroup && m.Command() == wire.CommandPrepareOK
	}
	request := first.nextSwap(swapping(nil, maySend))
	request.Cluster = primary.cluster
	primary.meta.group.Ask(request, groups.NewWaiter())
	assert.Equal(t, protocol.StatusNotAccepted, second.swap(swapping(nil, mayPoll)))

	w.loses = func(_, _ wire.ReplicaID, _ wire.Message) bool { return false }
	w.pass(100)
	assert.Equal(t, protocol.StatusResourceNotFound, second.swap(swapping(nil, mayPoll)))
	assert.Zero(t, second.swap(swapping(maySend, mayPoll)))
}

func TestASwapTellsAnUnauthorizedSenderNothingAboutThePermissions(t *testing.T) {
	t.Parallel()
	w, _ := withGuest(t)
	for _, expected := range []*protocol.Permissions{nil, maySend} {
		swap := swapping(expected, mayPoll)
		assert.Equal(t, &swap.UpdatePermissions, w.processes[0].meta.machine.ResolveSwap(1, swap))
	}
}
