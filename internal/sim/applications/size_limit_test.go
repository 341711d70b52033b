package applications

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// sendLarge sends messages of which three fill a segment, and seven fill 2 MiB. It then leaves time
// for retention.
func sendLarge(t *testing.T, c *client.Client, to client.Partition, count int) {
	t.Helper()
	for range count {
		mustSend(t, c, to, strings.Repeat("x", 300_000))
	}
	time.Sleep(3 * time.Second)
}

var twoMiB = protocol.TextOption("max_topic_size", "2 MiB")

// createInOtherStream creates a stream with a limited topic whose id is that of another partition's
// topic, and returns its first partition.
func (c *cluster) createInOtherStream(
	admin *client.Client, like client.Partition,
) client.Partition {
	ctx, other := c.t.Context(), protocol.Named("other")
	original, _, err := admin.Topic(ctx, like.Stream, like.Topic, client.Linearizable)
	require.NoError(c.t, err)
	_, err = admin.CreateStream(ctx, other.Name)
	require.NoError(c.t, err)
	for i := 0; ; i++ {
		name := fmt.Sprint("limited-", i)
		c.locked(func() { c.groupsEnd += 2 })
		created, err := admin.CreateTopic(ctx, other, name, 2, twoMiB)
		require.NoError(c.t, err)
		if created.ID >= original.ID {
			require.Equal(c.t, original.ID, created.ID)
			return client.Partition{Stream: other, Topic: protocol.Named(name)}
		}
	}
}

// The other three partitions are empty, so this one may use the whole limit. A topic of another
// stream has the same id, and takes none of that room.
func TestASizeLimitKeepsTheNewestMessages(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		p := c.createTopic(admin, "limited", 4, twoMiB)
		neighbour := c.createInOtherStream(admin, p)
		sendLarge(t, admin, neighbour, 6)
		for _, want := range []struct{ sends, kept int }{{9, 9}, {1, 7}} {
			sendLarge(t, admin, p, want.sends)
			assert.Len(t, readAll(t, admin, p), want.kept)
		}
		assert.Len(t, readAll(t, admin, neighbour), 6)
	})
}

func TestAnIdlePartitionKeepsItsBacklogUntilNewPartitionsNeedTheRoom(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		p := c.createTopic(admin, "limited", 1, twoMiB)
		sendLarge(t, admin, p, 6)
		c.locked(func() { c.groupsEnd += 3 })
		require.NoError(t, admin.CreatePartitions(t.Context(), stream, p.Topic, 3))
		c.restartAll(false)
		require.Len(t, readAll(t, admin, p), 6)

		time.Sleep(20 * time.Second) // The partition falls asleep.
		sendLarge(t, admin, partitionOf(p.Topic, 1), 3)
		sendLarge(t, admin, partitionOf(p.Topic, 2), 3)
		details, _, err := admin.Topic(t.Context(), stream, p.Topic, client.Linearizable)
		require.NoError(t, err)
		assert.EqualValues(t, 3, details.States[0].Messages)

		require.NoError(t, admin.DeletePartitions(t.Context(), stream, p.Topic, 3))
		sendLarge(t, admin, p, 3)
		assert.Len(t, readAll(t, admin, p), 6, "deleted partitions take no room")
	})
}
