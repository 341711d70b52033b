package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// bounded returns a world whose nodes admit 5 partitions, and a client that has created one.
func bounded(t *testing.T) (*world, *client) {
	t.Helper()
	w, c := withTopic(t)
	for _, p := range w.processes {
		p.config.PartitionsMax = 5
	}
	return w, c
}

func (c *client) create(name string, partitions uint32) protocol.Status {
	return c.do(protocol.OperationCreateTopic,
		&protocol.CreateTopic{Stream: stream, Name: name, Partitions: partitions})
}

// beginCreation gives the primary a creation, and does not wait for its commit.
func (c *client) beginCreation(name string, partitions uint32) {
	c.last++
	c.broker.meta.group.Ask(&wire.Request{
		Cluster: c.broker.cluster, Client: c.client, Session: c.session, Number: c.last,
		Operation: protocol.OperationCreateTopic, Body: protocol.MustAppend(nil,
			&protocol.CreateTopic{Stream: stream, Name: name, Partitions: partitions}),
	}, groups.NewWaiter())
}

func TestPartitionsBeyondTheBoundEnterNoLog(t *testing.T) {
	t.Parallel()
	w, c := bounded(t)
	require.Zero(t, c.create("fits", 4))
	primary := w.processes[0].meta.group.Host()
	head := primary.Standing().Head
	assert.Equal(t, protocol.StatusTooManyPartitions, c.create("more", 1))
	c.last-- // A refused request has not used its number.
	assert.Equal(t, protocol.StatusTooManyPartitions, c.do(protocol.OperationCreatePartitions,
		&protocol.ChangePartitions{Stream: stream, Topic: topic.Topic, Count: 1}))
	c.last--
	assert.Equal(t, head, primary.Standing().Head)

	assert.Zero(t, c.create("fits", 4), "the log refuses a topic that exists, with its own reason")
	require.Zero(t, c.do(protocol.OperationDeleteTopic, topic))
	require.Zero(t, c.create("more", 1))
	assert.Equal(t, 5, w.processes[0].meta.machine.Partitions())
}

func TestTheRepetitionOfAnExecutedCreationIsNotRefused(t *testing.T) {
	t.Parallel()
	_, c := bounded(t)
	grow := &protocol.ChangePartitions{Stream: stream, Topic: topic.Topic, Count: 4}
	require.Zero(t, c.do(protocol.OperationCreatePartitions, grow))
	c.last--
	assert.Zero(t, c.do(protocol.OperationCreatePartitions, grow))
}

func TestCreationsInFlightCountTowardsTheBound(t *testing.T) {
	t.Parallel()
	w, _ := bounded(t)
	primary := w.processes[0]
	clients := []*client{primary.connect(), primary.connect(), primary.connect()}
	for i, name := range []string{"a", "b", "c"} {
		clients[i].beginCreation(name, 2)
	}
	w.pass(50)
	assert.Equal(t, 5, primary.meta.machine.Partitions())
}

func TestANodeAboveItsBoundBootsAndLetsTopicsBeDeleted(t *testing.T) {
	t.Parallel()
	w, c := withTopic(t)
	require.Zero(t, c.create("wide", 9))
	w.pass(50)
	small := w.processes[2]
	small.boot()
	small.config.PartitionsMax = 5
	w.pass(200)
	assert.Equal(t, 10, small.ExcessPartitions())
	assert.NotNil(t, small.Group(10))

	require.Zero(t, small.connect().do(protocol.OperationDeleteTopic,
		&protocol.TopicRef{Stream: stream, Topic: protocol.Named("wide")}))
	w.pass(50)
	assert.Zero(t, small.ExcessPartitions())
}
