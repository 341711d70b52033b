package broker

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// syncTicks is time enough for the WAL of every node to sync.
const syncTicks = 200

// withSyncedTopic is [withTopic] with a server's timers, and with the first message on all disks.
func withSyncedTopic(t *testing.T) (*world, *client) {
	t.Helper()
	w := newWorld(t, 3, func(w *world) { w.scheduled = true })
	w.pass(calmTicks)
	c := w.processes[1].connect()
	c.createTopic()
	w.pass(calmTicks)
	require.Zero(t, c.send("first"))
	w.pass(syncTicks)
	return w, c
}

// losePower cuts the power of all nodes, which loses every write that is not synced.
func (w *world) losePower() {
	w.underWay = nil
	for _, p := range w.processes {
		p.losePower()
	}
	w.pass(calmTicks)
}

func (p *process) losePower() {
	p.disk.PowerLoss(memdisk.Nothing)
	p.reboots++
	p.diskBusy = false
	p.boot()
}

// producer is a client's own session in the first partition, which outlives its connections.
type producer struct {
	id       wire.ClientID
	attached protocol.Attached
	last     wire.RequestNumber
}

func (c *client) attachProducer() *producer {
	c.t.Helper()
	p := &producer{id: c.broker.runtime.DrawClient()}
	reply := c.query(protocol.CodeAttach.Linearizable(),
		&protocol.Attach{Stream: stream, Topic: topic.Topic, Producer: p.id})
	require.Zero(c.t, reply.Status)
	require.NoError(c.t, protocol.Decode(reply.Body, &p.attached))
	return p
}

func (c *client) sendAs(p *producer) protocol.Status {
	c.t.Helper()
	frame := wire.AppendClientRequest(nil, &wire.Request{
		Client: c.client, Session: c.session, Number: 1, Operation: protocol.OperationSendNumbered,
		Body: protocol.MustAppend(nil, &protocol.NumberedSend{
			Producer: p.id, Session: p.attached.Session, Number: p.last + 1,
			Send: *sendOf(c.t, "m", partitionNumber(0)),
		}),
	})
	wire.PinRequest(frame, p.attached.Incarnation)
	reply := replyTo(c.t, c.Session, frame)
	if reply.Status == 0 {
		p.last++
	}
	return protocol.Status(reply.Status)
}

// Clients of every release open a new session when they hear that theirs has expired.
func TestAProducerHearsThatAPowerLossHasEndedItsSession(t *testing.T) {
	t.Parallel()
	for name, ticksAfterAttach := range map[string]int{
		"its last send is lost": syncTicks, "its Register is lost too": 0,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, c := withSyncedTopic(t)
			p := c.attachProducer()
			w.pass(ticksAfterAttach)
			require.Zero(t, c.sendAs(p))
			w.losePower()
			c = w.processes[1].connect()
			before, _ := c.poll(strictPoll)
			require.Equal(t, 1, before, "the send is lost")

			assert.Equal(t, protocol.StatusProducerExpired, c.sendAs(p))
			assert.Zero(t, c.sendAs(c.attachProducer()))
			after, _ := c.poll(strictPoll)
			assert.Equal(t, 2, after)
		})
	}
}

// A node that keeps its power keeps its connections, and their sessions in the partitions. The test
// gives such a session to a new connection.
func TestAConnectionsOwnSessionRecoversFromAPowerLoss(t *testing.T) {
	t.Parallel()
	w, old := withSyncedTopic(t)
	require.Zero(t, old.send("lost"))
	w.losePower()
	c := w.processes[1].connect()
	c.writers = old.writers
	assert.Equal(t, protocol.StatusNotCommitted, c.send("refused"))
	assert.Zero(t, c.send("second"))
	count, _ := c.poll(strictPoll)
	assert.Equal(t, 2, count)
}

// A deposed primary lacks the producer's last send too, although nothing is lost.
func TestAPrimaryThatCannotCommitEndsNoSession(t *testing.T) {
	t.Parallel()
	w, c := withTopic(t)
	p := c.attachProducer()
	p.last++
	w.loses = isPartitionAck
	assert.Equal(t, protocol.StatusNotCommitted, c.sendAs(p))
}

func TestAQueryForCountersWaitsForALostSendOnlyOnce(t *testing.T) {
	t.Parallel()
	w, c := withTopic(t)
	g := w.processes[1].Group(firstPartition)
	// A backup would soon execute the very next op, so the lost one is far ahead.
	g.acknowledged.raise(g.executed.get() + 100)
	c.numbered = false // Only Apache Iggy's clients wait.
	c.awaitCounters(t.Context())
	began := w.now
	c.awaitCounters(t.Context())
	assert.Equal(t, began, w.now)
}

// loseDeletion lets nodes 0 and 1 commit an op that deletes messages, and lose it with their power.
// Node 2 never stores that op, but remembers that the partition has carried it out. Node 1 then
// leads the partition, and hears nothing of the metadata. The result is a client of node 2.
func (w *world) loseDeletion(operation wire.Operation, body protocol.Body) *client {
	w.lead(metadata.MetadataGroup, 2)
	w.processes[1].meta.group.Host().Cover() // A boot then hosts the partition at once.
	w.pass(syncTicks)
	cutOff := func(group wire.GroupID, node wire.ReplicaID) {
		w.loses = func(_, to wire.ReplicaID, m wire.Message) bool {
			return m.GroupID() == group && to == node && m.Command() != wire.CommandReply
		}
	}
	c, before := w.processes[2].connect(), w.processes[1].messages()
	cutOff(firstPartition, 2)
	w.afterTick = func() { // The sync that follows the deletion is slow.
		for _, p := range w.processes {
			p.diskBusy = p.messages() < before
		}
	}
	require.Zero(w.t, c.do(operation, body))
	require.Less(w.t, c.count(strictPoll), before)

	w.underWay, w.afterTick = nil, nil
	w.processes[0].losePower()
	w.processes[1].losePower()
	cutOff(metadata.MetadataGroup, 1)
	w.pass(5 * calmTicks)
	w.lead(firstPartition, 1)
	require.Equal(w.t, before, w.processes[1].messages(), "the deletion is lost")
	return c
}

// reconnectPrimary ends in the tick in which node 1 learns of the deletion.
func (w *world) reconnectPrimary() {
	w.loses = nil
	desc := &w.processes[1].Group(firstPartition).retention.desc
	for ticks := 0; desc.Purges == 0 && desc.Below == 0; ticks++ {
		require.Less(w.t, ticks, 50*calmTicks)
		w.pass(1)
	}
}

// The primary repeats the purge once it learns of it. Until then it must take no send (R22).
func TestAPurgeThatAPowerLossHasTakenDeletesNoLaterMessage(t *testing.T) {
	t.Parallel()
	w, _ := withTopic(t)
	c := w.loseDeletion(protocol.OperationPurgeTopic, topic)
	count, _ := c.poll(strictPoll)
	assert.Zero(t, count, "a purged message is returned")
	assert.Equal(t, protocol.StatusNotAccepted, c.send("too early"))

	w.reconnectPrimary()
	require.Zero(t, c.send("after the purge"))
	w.pass(calmTicks)
	assert.Equal(t, 1, c.count(strictPoll))
}

// The poll reaches the primary when that knows of the deletion, but has not yet repeated it.
func TestADeletionThatAPowerLossHasTakenIsRepeatedBeforeAPoll(t *testing.T) {
	t.Parallel()
	for operation, deletion := range map[wire.Operation]struct {
		body protocol.Body
		kept int
	}{
		protocol.OperationPurgeTopic: {topic, 0},
		protocol.OperationDeleteSegments: {
			&protocol.DeleteSegments{Stream: stream, Topic: topic.Topic, Segments: 1}, 1,
		},
	} {
		w := newWorld(t, 3)
		c := w.processes[1].connect()
		c.createTopicWith(1, replicated[0], protocol.TextOption(protocol.OptionSegmentSize, "1 MiB"))
		for range 6 { // Five fill a segment.
			require.Zero(t, c.send(strings.Repeat("x", 200_000)))
		}
		c = w.loseDeletion(operation, deletion.body)
		_, status := c.poll(strictPoll)
		assert.Equal(t, protocol.StatusNotAccepted, status, operation)

		w.reconnectPrimary()
		assert.Equal(t, deletion.kept, c.count(strictPoll), operation)
	}
}
