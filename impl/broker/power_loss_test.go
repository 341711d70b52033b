package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/storage/memdisk"
	"github.com/viewstamp/viewstamp/impl/wire"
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
		p.disk.PowerLoss(memdisk.Nothing)
		p.reboots++
		p.boot()
	}
	w.pass(calmTicks)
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
			Send: *sendTo(c.t, partitionNumber(0)),
		}),
	})
	wire.PinRequest(frame, p.attached.Incarnation)
	frame, err := c.Serve(c.t.Context(), frame)
	require.NoError(c.t, err)
	from, err := wire.DecodeFromNode(frame)
	require.NoError(c.t, err)
	if from.Reply.Status == 0 {
		p.last++
	}
	return protocol.Status(from.Reply.Status)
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
	w.loses = func(_, _ wire.ReplicaID, m wire.Message) bool {
		return m.GroupID() == firstPartition && m.Command() == wire.CommandPrepareOK
	}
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
