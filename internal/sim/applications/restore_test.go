package applications

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// In these cases the cluster is restored from a backup while its clients run.

// All jobs survive, and the results of 10 to 29 do not. Each consumer has 20 to 29 in hand.
func TestConsumersReturnToTheStoredOffsetAfterARestore(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		p := partitions[0]
		mustSend(t, admin, p, series("m", 100)...)
		worker, told := joinWithNotices(t, admin, groupOf(persisted, "pool"))
		committing := admin.NewConsumer(p, client.ConsumerOptions{ID: single, Count: 10})
		other := protocol.Consumer{Kind: protocol.Single, ID: protocol.Named("other")}
		polling := admin.NewConsumer(p, client.ConsumerOptions{ID: other, Count: 10})
		reader := admin.NewConsumer(p, client.ConsumerOptions{Count: 10})
		read := func() []string {
			return []string{
				firstOfNext(t, worker), mustPoll(t, committing)[0], mustPoll(t, polling)[0],
				mustPoll(t, reader)[0],
			}
		}
		commit := func() {
			require.NoError(t, multierr.Combine(worker.Commit(t.Context()),
				committing.Commit(t.Context()), polling.Commit(t.Context())))
		}
		read()
		commit()
		restore := c.backUp(admin)
		read()
		commit()
		read()
		restore()
		time.Sleep(settlingTime)

		require.NoError(t, worker.Commit(t.Context()))
		require.NoError(t, committing.Commit(t.Context()))
		assert.Equal(t, 9, storedOffset(t, admin, p, memberOf("pool")))
		require.Equal(t, 9, storedOffset(t, admin, p, single))
		assert.Empty(t, mustPoll(t, polling))
		assert.Equal(t, []string{"m10", "m10", "m10", "m30"}, read())
		require.ErrorIs(t, multierr.Combine(*told...), client.ErrAhead)
	})
}

// A client of an earlier release adopts the restored history, and then commits in it.
func TestARestoreEndsMembershipsAndTheirCommits(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		p, group, way := partitions[0], groupOf(persisted, "pool"), c.newPath(0)
		mustSend(t, admin, p, series("m", 30)...)
		member := way.open()
		require.NoError(t, member.JoinGroup(t.Context(), group))
		c.backUp(admin)()
		time.Sleep(settlingTime)
		require.Zero(t, membersOf(t, admin, group))

		// The client polls without the group, and the path makes its commit one of the group.
		consumer := member.NewConsumer(p, client.ConsumerOptions{ID: single})
		mustPoll(t, consumer)
		c.locked(func() { way.rewrite = asCommitOf(memberOf("pool")) })
		require.ErrorIs(t, consumer.Commit(t.Context()),
			client.StatusError(protocol.StatusMemberNotFound))
		require.NoError(t, admin.StoreOffset(t.Context(), p, memberOf("pool"), 5), "an operator may")
	})
}

// asCommitOf returns a rewrite that gives each commit another consumer.
func asCommitOf(who protocol.Consumer) func(frame []byte) []byte {
	return func(frame []byte) []byte {
		message, _ := wire.Decode(frame)
		var commit protocol.CommitOffset
		request, is := message.(*wire.Request)
		if !is || request.Operation != protocol.OperationCommitOffset ||
			protocol.Decode(request.Body, &commit) != nil {
			return frame
		}
		commit.Consumer = who
		request.Body = protocol.MustAppend(nil, &commit)
		return wire.AppendClientRequest(nil, request)
	}
}

func TestProducersGoOnAfterARestore(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		// The last producers open their sessions at ops that the restored logs do not reach.
		sends := []struct{ before, after int }{{1, 5}, {5, 0}, {1, 20}, {0, 5}, {0, 1}}
		var producers []*client.Client
		send := func(i, count int) {
			for range count {
				mustSend(t, producers[i], partitionOf(persisted, 0), fmt.Sprint(i))
				mustSend(t, producers[i], partitionOf(replicated, 0), fmt.Sprint(i))
			}
		}
		for i, s := range sends {
			producers = append(producers, c.newPath(0).open())
			send(i, s.before)
		}
		restore := c.backUp(admin)
		for i, s := range sends {
			send(i, s.after)
		}
		restore()
		time.Sleep(settlingTime)
		for i := range sends {
			send(len(sends)-1-i, 2)
		}
		assert.Len(t, readAll(t, admin, partitionOf(persisted, 0)), 7+2*len(sends))
		assert.Len(t, readAll(t, admin, partitionOf(replicated, 0)), 7+2*len(sends))
	})
}
