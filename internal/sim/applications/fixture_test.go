package applications

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The two topics have the names of their durability policies.
var (
	stream     = protocol.Named("s")
	persisted  = protocol.Named("persisted")
	replicated = protocol.Named("replicated")
	partitions = []client.Partition{
		partitionOf(persisted, 0), partitionOf(persisted, 1),
		partitionOf(replicated, 0), partitionOf(replicated, 1),
	}
	groupNames = []string{"pool", "by hand", "alone"}
)

const partitionsPerTopic = 2

func partitionOf(topic protocol.Identifier, id uint32) client.Partition {
	return client.Partition{Stream: stream, Topic: topic, ID: id}
}

func groupOf(topic protocol.Identifier, name string) protocol.GroupRef {
	return protocol.GroupRef{Stream: stream, Topic: topic, Group: protocol.Named(name)}
}

func memberOf(group string) protocol.Consumer {
	return protocol.Consumer{Kind: protocol.Group, ID: protocol.Named(group)}
}

var single = protocol.Consumer{Kind: protocol.Single, ID: protocol.Named("single")}

// createTopics creates the two topics, and returns the client that has done so.
func (c *cluster) createTopics() *client.Client {
	admin := c.newPath(0).open()
	_, err := admin.CreateStream(c.t.Context(), stream.Name)
	require.NoError(c.t, err)
	for _, name := range []string{persisted.Name, replicated.Name} {
		c.createTopic(admin, name, partitionsPerTopic, protocol.TextOption("durability", name))
	}
	return admin
}

// createTopic creates a topic with all groups, and returns its first partition.
func (c *cluster) createTopic(
	admin *client.Client, name string, partitions uint32, options ...protocol.Option,
) client.Partition {
	c.locked(func() { c.groupsEnd += wire.GroupID(partitions) })
	_, err := admin.CreateTopic(c.t.Context(), stream, name, partitions, options...)
	require.NoError(c.t, err)
	for _, group := range groupNames {
		_, err := admin.CreateGroup(c.t.Context(), stream, protocol.Named(name), group)
		require.NoError(c.t, err)
	}
	return partitionOf(protocol.Named(name), 0)
}

func within(t *testing.T, limit time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	t.Cleanup(cancel)
	return ctx
}

func pack(payloads ...string) []byte {
	var b batch.Builder
	for _, payload := range payloads {
		if err := b.Append(batch.Message{Payload: []byte(payload)}); err != nil {
			panic(err)
		}
	}
	return b.Bytes()
}

func series(prefix string, count int) (payloads []string) {
	for i := range count {
		payloads = append(payloads, fmt.Sprint(prefix, i))
	}
	return payloads
}

func mustSend(t *testing.T, c *client.Client, to client.Partition, payloads ...string) {
	t.Helper()
	_, err := c.Send(t.Context(), to, pack(payloads...), false)
	require.NoError(t, err)
}

func mustPoll(t *testing.T, consumer *client.Consumer) []string {
	t.Helper()
	messages, err := consumer.Poll(t.Context())
	require.NoError(t, err)
	return texts(messages)
}

func texts(messages []client.Message) []string {
	return lists.Map(messages, func(m client.Message) string { return string(m.Payload) })
}

func readAll(t *testing.T, c *client.Client, of client.Partition) (log []string) {
	t.Helper()
	consumer := c.NewConsumer(of, client.ConsumerOptions{})
	for some := mustPoll(t, consumer); len(some) > 0; some = mustPoll(t, consumer) {
		log = append(log, some...)
	}
	return log
}
