package applications

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/keys"
)

// partitionAtNode sends one message by key as Apache Iggy's clients do, and returns its partition.
func partitionAtNode(t *testing.T, c *client.Client, topic protocol.Identifier, key string) uint32 {
	t.Helper()
	answer, err := c.Query(t.Context(), protocol.CodeSend, protocol.MustAppend(nil, &protocol.Send{
		Stream: stream, Topic: topic, Messages: 1, Batch: pack("plain"),
		Partitioning: protocol.Partitioning{Kind: protocol.ByKey, Key: []byte(key)},
	}))
	require.NoError(t, err)
	var reply protocol.SendReply
	require.NoError(t, protocol.Decode(answer, &reply))
	return reply.Confirmations[0].Partition
}

func TestTheClientGivesAKeyThePartitionThatANodeGivesIt(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		topic, oldNodes := c.createTopic(admin, "in", 3).Topic, c.newPath(0)
		oldNodes.rewrite = func(frame []byte) []byte { // They lack the query.
			if r, is := wire.RequestOfHeader(frame[:wire.HeaderBytes]); is && r.Code == keys.Code {
				r.Code = keys.Code + 1000
				return wire.AppendClientRequest(nil, r)
			}
			return frame
		}
		other, ofOldNodes := c.newPath(0).open(), oldNodes.open()
		agrees := func(asking *client.Client) {
			for _, key := range series("key", 8) {
				to, err := asking.PartitionOfKey(t.Context(), stream, topic, []byte(key))
				require.NoError(t, err)
				assert.Equal(t, partitionAtNode(t, admin, topic, key), to.ID)
			}
		}
		for _, asking := range []*client.Client{other, ofOldNodes, admin} {
			agrees(asking)
		}
		c.locked(func() { c.groupsEnd += 2 })
		require.NoError(t, admin.CreatePartitions(t.Context(), stream, topic, 2))
		agrees(admin)
		time.Sleep(time.Second)
		agrees(other)
	})
}

func TestMessagesOfAKeyAreAppendedOnceAndInOrderAcrossRestarts(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		producer := c.newPath(20*time.Millisecond).open().
			NewTopicProducer(stream, persisted, client.ProducerOptions{})
		time.AfterFunc(time.Second, func() { c.restartAll(false) })
		var results []<-chan client.Sent
		const keyCount, each = 5, 40
		for i := range keyCount * each {
			key := fmt.Sprint("key", i%keyCount)
			result, err := producer.SendKeyed(t.Context(), []byte(key), fmt.Append(nil, i))
			require.NoError(t, err)
			results = append(results, result)
			time.Sleep(15 * time.Millisecond)
		}
		require.NoError(t, producer.Close(t.Context()))
		logs := [][]string{readAll(t, admin, partitions[0]), readAll(t, admin, partitions[1])}
		require.Len(t, append(logs[0], logs[1]...), len(results))
		last := map[int]client.Sent{}
		for i, result := range results {
			sent := <-result
			require.NoError(t, sent.Err)
			assert.Equal(t, fmt.Sprint(i), logs[sent.Partition][sent.Offset])
			if before, known := last[i%keyCount]; known {
				assert.Equal(t, before.Partition, sent.Partition)
				assert.Less(t, before.Offset, sent.Offset)
			}
			last[i%keyCount] = sent
		}
		time.Sleep(settlingTime)
	})
}

func TestATopicsProducerTakesTurnsWithoutAKeyAndRefusesWhatItCannotSend(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		_, err := admin.CreateUser(t.Context(), protocol.CreateUser{
			Name: "ann", Password: "secret", Status: protocol.UserActive,
		})
		require.NoError(t, err)
		key, options := []byte("key"), client.ProducerOptions{}
		_, err = c.openAs("ann", "secret").PartitionOfKey(t.Context(), stream, persisted, key)
		require.ErrorIs(t, err, client.StatusError(protocol.StatusUnauthorized))
		_, err = admin.NewTopicProducer(stream, protocol.Named("none"), options).Send(nil)
		require.ErrorIs(t, err, client.StatusError(protocol.StatusTopicNameNotFound))
		ofOne := admin.NewProducer(partitions[0], options)
		_, err = ofOne.SendKeyed(t.Context(), key, nil)
		require.ErrorContains(t, err, "use NewTopicProducer")
		require.NoError(t, ofOne.Close(t.Context()))

		producer := admin.NewTopicProducer(stream, persisted, options)
		_, err = producer.SendKeyed(t.Context(), nil, nil)
		require.ErrorContains(t, err, "the key has 0 bytes, expected 1 to 255")
		for _, payload := range series("m", 4) {
			_, err = producer.Send([]byte(payload))
			require.NoError(t, err)
		}
		require.NoError(t, producer.Close(t.Context()))
		assert.Equal(t, []string{"m1", "m3"}, readAll(t, admin, partitions[1]))
		_, err = producer.SendKeyed(t.Context(), key, nil)
		require.ErrorIs(t, err, client.ErrClosed)
	})
}

func TestAnOutageDelaysAMessageByASecondAtMostAlsoAfterAFailedChange(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		producer := admin.NewTopicProducer(stream, persisted, client.ProducerOptions{})
		var results []<-chan client.Sent
		send := func() {
			began := time.Now()
			result, err := producer.SendKeyed(t.Context(), []byte("key"), nil)
			require.NoError(t, err)
			assert.LessOrEqual(t, time.Since(began), time.Second)
			results = append(results, result)
		}
		send()
		c.crash(false, c.nodes...)
		time.Sleep(2 * time.Second)
		send()
		require.Error(t, admin.DeleteSegments(within(t, time.Second), partitions[0], 1))
		send()
		c.start()
		for _, result := range results {
			require.NoError(t, (<-result).Err)
		}
		require.NoError(t, producer.Close(t.Context()))
		time.Sleep(settlingTime)
	})
}

func TestAKeyKeepsItsPartitionInAnOutageWhateverTheDeadline(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		topic, keys := c.createTopic(admin, "wide", 7).Topic, series("key", 6)
		want := map[string]uint32{}
		for _, key := range keys {
			want[key] = partitionAtNode(t, admin, topic, key)
		}
		_, err := admin.PartitionOfKey(t.Context(), stream, topic, []byte("any"))
		require.NoError(t, err)
		c.crash(false, c.nodes...)
		var callers sync.WaitGroup
		for i, key := range keys {
			callers.Go(func() {
				for range 20 {
					ctx := within(t, 10*time.Millisecond<<(2*i)) // From 10 ms to 10 s.
					got, err := admin.PartitionOfKey(ctx, stream, topic, []byte(key))
					assert.NoError(t, err)
					assert.NoError(t, ctx.Err(), "no time is left for the send")
					assert.Equal(t, want[key], got.ID)
					time.Sleep(200 * time.Millisecond)
				}
			})
		}
		callers.Wait()
		c.start()
		time.Sleep(settlingTime)
	})
}

func TestACallerWithLessTimeThanARoundTripLearnsOfNewPartitions(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		distant := c.newPath(50 * time.Millisecond).open()
		topic, key := c.createTopic(admin, "growing", 1).Topic, []byte("abc")
		got, err := distant.PartitionOfKey(t.Context(), stream, topic, key)
		require.NoError(t, err)
		c.locked(func() { c.groupsEnd++ })
		require.NoError(t, admin.CreatePartitions(t.Context(), stream, topic, 1))
		for range 4 {
			time.Sleep(500 * time.Millisecond)
			got, err = distant.PartitionOfKey(within(t, 20*time.Millisecond), stream, topic, key)
			require.NoError(t, err)
		}
		assert.EqualValues(t, 1, got.ID)
		time.Sleep(settlingTime)
	})
}
