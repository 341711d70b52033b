package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

// query sends a linearizable query, and returns the reply.
func (c *client) query(code protocol.Code, body protocol.Body) *wire.Reply {
	c.t.Helper()
	return replyTo(c.t, c.Session, wire.AppendClientRequest(nil, &wire.Request{
		Client: c.client, Session: c.session, Operation: wire.OperationNonReplicated,
		Code: uint32(code.Linearizable()), Body: protocol.MustAppend(nil, body),
	}))
}

// pollAll returns the payloads of the first partition, and the offset of its newest message.
func (c *client) pollAll() (payloads []string, current uint64) {
	c.t.Helper()
	reply := c.query(protocol.CodePoll, &protocol.Poll{
		Consumer: protocol.Consumer{Kind: protocol.Single, ID: protocol.ID(0)},
		Stream:   stream, Topic: topic.Topic, Partition: protocol.InPartition(0),
		Strategy: protocol.FromFirst, Count: 100,
	})
	require.Zero(c.t, reply.Status)
	polled := decoded[protocol.PollReply](c.t, reply.Body)
	for rest := polled.Batches; len(rest) > 0; {
		b, behind, err := batch.DecodeFirst(rest)
		require.NoError(c.t, err)
		for m := range b.Messages() {
			payloads = append(payloads, string(m.Payload))
		}
		rest = behind
	}
	return payloads, polled.Current
}

// withRanges is withTopic at the feature level of ranges, after the backups have caught up.
func withRanges(t *testing.T) (*world, *client) {
	t.Helper()
	w, c := withTopic(t)
	w.pass(200)
	c.broker.meta.levels.Store(&metadata.Levels{Enabled: pollRangeLevel})
	require.Equal(t, 1, w.processes[1].messages())
	return w, c
}

// readReply returns m if it is the reply to a read of the first partition.
func readReply(m wire.Message) *wire.Reply {
	reply, is := m.(*wire.Reply)
	if is && reply.Group == firstPartition && reply.Operation == wire.OperationNonReplicated {
		return reply
	}
	return nil
}

func TestABackupServesAPollFromItsOwnReplica(t *testing.T) {
	t.Parallel()
	w, c := withRanges(t)
	largest := 0
	w.loses = func(_, _ wire.ReplicaID, m wire.Message) bool {
		if reply := readReply(m); reply != nil {
			largest = max(largest, len(reply.Body))
		}
		return false
	}
	payloads, _ := c.pollAll()
	assert.Equal(t, []string{"first"}, payloads)
	assert.Equal(t, pollRangeBytes, largest, "no message has crossed the network")
}

func TestABackupThatLagsStillReturnsEveryAcknowledgedMessage(t *testing.T) {
	t.Parallel()
	w, c := withRanges(t)
	w.loses = func(_, to wire.ReplicaID, m wire.Message) bool {
		return to == 1 && m.GroupID() == firstPartition && m.Command() != wire.CommandReply
	}
	require.Zero(t, c.send("second"))
	payloads, current := c.pollAll()
	assert.Equal(t, []string{"first", "second"}, payloads)
	assert.EqualValues(t, 1, current)
	assert.Equal(t, 1, w.processes[1].messages())
}

func TestABackupReturnsExactlyTheRangeOrNothing(t *testing.T) {
	t.Parallel()
	w, c := withRanges(t)
	require.Zero(t, c.send("second"))
	w.pass(200)
	g := c.broker.Group(firstPartition)
	view := g.Host().Standing().View

	var polled protocol.PollReply
	answer := c.readRange(t.Context(), g, view, pollRange{From: 0, Count: 1, Current: 0})
	require.NoError(t, protocol.Decode(answer, &polled))
	assert.EqualValues(t, 1, polled.Count, "the second message came after the primary's decision")
	assert.Zero(t, polled.Current)

	assert.Nil(t, c.readRange(t.Context(), g, view+1, pollRange{Count: 1}), "another view")
	assert.Nil(t, c.readRange(t.Context(), g, view, pollRange{Count: 3}), "a missing message")

	require.Zero(t, c.do(protocol.OperationPurgeTopic, topic))
	require.Zero(t, c.send("third"))
	w.pass(200)
	assert.Nil(t, c.readRange(t.Context(), g, view, pollRange{Count: 1}), "a purged message")
}
