package applications

import (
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

// The other three partitions are empty, so this one may use the whole limit.
func TestASizeLimitKeepsTheNewestMessages(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		p := c.createTopic(admin, "limited", 4, twoMiB)
		for _, want := range []struct{ sends, kept int }{{9, 9}, {1, 7}} {
			sendLarge(t, admin, p, want.sends)
			assert.Len(t, readAll(t, admin, p), want.kept)
		}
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
