package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

// poll returns how many messages the first partition has.
func (c *client) poll(code protocol.Code) (int, protocol.Status) {
	c.t.Helper()
	return c.countPolled(&wire.Request{
		Client: c.client, Operation: wire.OperationNonReplicated, Code: uint32(code),
		Body: protocol.MustAppend(nil, &protocol.Poll{
			Consumer: protocol.Consumer{Kind: protocol.Single, ID: protocol.ID(1)},
			Stream:   stream, Topic: topic.Topic, Partition: protocol.InPartition(0),
			Strategy: protocol.FromFirst, Count: 100,
		}),
	})
}

func (c *client) countPolled(poll *wire.Request) (int, protocol.Status) {
	c.t.Helper()
	reply := replyTo(c.t, c.Session, wire.AppendClientRequest(nil, poll))
	if reply.Status != 0 {
		return 0, protocol.Status(reply.Status)
	}
	return int(decoded[protocol.PollReply](c.t, reply.Body).Count), protocol.StatusOK
}

// count is poll for a poll that must succeed.
func (c *client) count(code protocol.Code) int {
	c.t.Helper()
	count, status := c.poll(code)
	require.Zero(c.t, status)
	return count
}

var strictPoll = protocol.CodePoll.Linearizable()

// lead changes the views of a group until a process is its primary.
func (w *world) lead(group wire.GroupID, primary int) {
	for !w.processes[primary].Group(group).Host().Standing().Leads {
		for _, p := range w.processes {
			p.Group(group).Host().LeaveView()
		}
		w.pass(30)
	}
}

// withStaleNode has a client at process 1, which leads the metadata, and one at process stale,
// which hears nothing of the metadata any more but goes on in the partition.
func withStaleNode(t *testing.T, stale wire.ReplicaID) (w *world, admin, late *client) {
	t.Helper()
	w, admin = withTopic(t)
	late = w.processes[stale].connect()
	require.Zero(t, late.send("second"))
	w.lead(metadata.MetadataGroup, 1)
	w.loses = func(from, to wire.ReplicaID, m wire.Message) bool {
		return m.GroupID() == metadata.MetadataGroup && (from == stale || to == stale)
	}
	return w, admin, late
}

func TestAPurgeIsSeenAtOnceAtEveryNode(t *testing.T) {
	t.Parallel()
	w, admin := withTopic(t)
	for _, p := range w.processes {
		c := p.connect()
		for _, code := range []protocol.Code{strictPoll, protocol.CodePoll} {
			require.Zero(t, admin.do(protocol.OperationPurgeTopic, topic))
			require.Zero(t, c.count(code), "a purged message is returned")
			require.Zero(t, admin.do(protocol.OperationPurgeTopic, topic))
			require.Zero(t, c.send("after the purge"))
			w.pass(150)
			require.Equal(t, 1, p.messages())
		}
	}
}

func TestSendsAndPollsEachNeedTheirOwnPermission(t *testing.T) {
	t.Parallel()
	w, admin := withTopic(t)
	require.Zero(t, admin.do(protocol.OperationCreateUser, &protocol.CreateUser{
		Name: "guest", Password: "a password", Status: protocol.UserActive,
	}))
	guest := w.processes[2].connect()
	guest.user = 1
	statusIf := map[bool]protocol.Status{true: protocol.StatusOK, false: protocol.StatusUnauthorized}
	for _, may := range []protocol.GlobalPermissions{
		{Send: true}, {Poll: true}, {Send: true, Poll: true}, {},
	} {
		require.Zero(t, admin.do(protocol.OperationUpdatePermissions, &protocol.UpdatePermissions{
			User: protocol.Named("guest"), Permissions: &protocol.Permissions{GlobalPermissions: may},
		}))
		assert.Equal(t, statusIf[may.Send], guest.send("message"), "a send with %+v", may)
		_, status := guest.poll(strictPoll)
		assert.Equal(t, statusIf[may.Poll], status, "a poll with %+v", may)
	}
}

func TestSendsAndPollsAskNothingOfTheMetadata(t *testing.T) {
	t.Parallel()
	w, c := withTopic(t)
	require.Zero(t, c.do(protocol.OperationPurgeTopic, topic))
	w.loses = func(_, _ wire.ReplicaID, m wire.Message) bool {
		return m.GroupID() == metadata.MetadataGroup
	}
	require.Zero(t, c.send("second"))
	assert.Equal(t, 1, c.count(strictPoll))
}

func TestAStaleNodeServesNoPurgedMessage(t *testing.T) {
	t.Parallel()
	for name, stale := range map[string]wire.ReplicaID{
		"as the primary": 0, "as a backup, and after a failover": 2,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, admin, late := withStaleNode(t, stale)
			// The partition is slow to purge, so that only the floor can tell.
			for _, p := range w.processes {
				p.Group(firstPartition).retention.machine = nil // No purge is carried out.
			}
			require.Zero(t, admin.do(protocol.OperationPurgeTopic, topic))
			if stale == 2 {
				w.lead(firstPartition, 2)
			}
			_, status := late.poll(strictPoll)
			assert.Equal(t, protocol.StatusNotAccepted, status)
		})
	}
}

// A node that boots runs the groups of its metadata checkpoint, and could form a quorum with a
// primary that has not heard of the deletion.
func TestADeletedPartitionTakesNothingEvenAfterABoot(t *testing.T) {
	t.Parallel()
	w, admin, late := withStaleNode(t, 0)
	require.False(t, w.processes[2].meta.group.Host().Cover())
	w.pass(10)
	require.Zero(t, admin.do(protocol.OperationDeleteTopic, topic))
	w.loses = func(_, _ wire.ReplicaID, m wire.Message) bool {
		return m.GroupID() == metadata.MetadataGroup
	}
	w.processes[2].boot()
	w.pass(50)
	assert.NotEqual(t, protocol.StatusOK, late.send("too late"))
}

// Until the new view has an op, a view change can bring back what the old primary still takes.
func TestAFenceWithoutTheOldPrimaryCommitsAnOpOfTheNewView(t *testing.T) {
	t.Parallel()
	w, admin := withTopic(t)
	w.processes[0].down = true
	w.loses = func(from, to wire.ReplicaID, _ wire.Message) bool { return from == 0 || to == 0 }
	w.lead(metadata.MetadataGroup, 1)
	w.lead(firstPartition, 1)
	host := w.processes[1].Group(firstPartition).Host()
	before := host.Standing().CommitMax
	require.Zero(t, admin.do(protocol.OperationUpdateStream,
		&protocol.UpdateStream{Stream: stream, Name: "renamed"}))
	assert.Equal(t, before+1, host.Standing().CommitMax)
}

func TestAReadWaitsForWritesThatOlderMetadataAllowed(t *testing.T) {
	t.Parallel()
	w, c := withTopic(t)
	w.loses = isPartitionAck
	require.Equal(t, protocol.StatusNotCommitted, c.send("second"))
	require.Zero(t, c.do(protocol.OperationUpdateStream,
		&protocol.UpdateStream{Stream: stream, Name: stream.Name}))
	_, status := c.poll(strictPoll)
	require.Equal(t, protocol.StatusNotAccepted, status)
	w.loses = nil
	w.pass(200)
	count, _ := c.poll(strictPoll)
	assert.Equal(t, 2, count)
}

func TestAClientCannotSendTheCodesOfNodes(t *testing.T) {
	t.Parallel()
	_, c := withTopic(t)
	for _, code := range []protocol.Code{codeFence, codeRequire, codeRevision} {
		_, status := c.poll(code.Linearizable())
		assert.Equal(t, protocol.StatusInvalidCommand, status)
	}
}
