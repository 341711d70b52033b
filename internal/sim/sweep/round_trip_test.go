package sweep

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/replicate"
)

var (
	roundTrips = seconds(0.001, 0.03, 0.3, 0.6, 1, 1.5, 2)

	farNodes = rowOf(roundTrips, func(c *conditions, d time.Duration) string {
		c.mesh.roundTrip = d
		return fmt.Sprint(d)
	})
	farClients = rowOf(roundTrips, func(c *conditions, d time.Duration) string {
		c.clients.roundTrip = d
		return fmt.Sprint(d)
	})
)

// noticeTime is the heartbeat timeout. The protocol may need it for any task, whatever the links.
const noticeTime = 1500 * time.Millisecond

func TestSendsGoOnBetweenDistantNodes(t *testing.T) {
	long(t)
	farNodes.each(t, func(w *world, cause conditions) {
		const callers = 4
		c := w.newBrokers().open(w.t.Context())
		load := startLoad(callers, sends([]*client.Client{c}, batchOf(w.t, 1, 256)))
		w.requireRate(cause, callers/(cause.mesh.roundTrip+cause.sync).Seconds(), load)
	})
}

func TestSendsGoOnFromADistantClient(t *testing.T) {
	farClients.each(t, func(w *world, cause conditions) {
		c := w.newBrokers().open(w.t.Context())
		load := startLoad(1, sends([]*client.Client{c}, batchOf(w.t, 1, 256)))
		w.requireRate(cause, 1/(cause.clients.roundTrip+cause.sync).Seconds(), load)
	})
}

func TestADistantClientConnects(t *testing.T) {
	// Two connections with their logins, the roster, the route, the producer's session, and the send.
	const trips = 8
	long(t)
	farClients.each(t, func(w *world, cause conditions) {
		b := w.newBrokers()
		w.requireTime(cause, noticeTime+trips*cause.clients.roundTrip, func(ctx context.Context) {
			_, err := b.open(ctx).Send(ctx, jobs, batchOf(w.t, 1, 256), false)
			require.NoError(w.t, err)
		})
	})
}

func TestDistantNodesFailOver(t *testing.T) {
	// The pre-vote, the announcement, the seal, the vote with the StartView, and a forwarded command.
	const trips = 6
	farNodes.each(t, func(w *world, cause conditions) {
		l := w.newLibrary()
		w.set(cause)
		time.Sleep(10 * time.Second)
		l = l.byPresentRoles()
		w.requireTime(cause, noticeTime+trips*cause.mesh.roundTrip, func(ctx context.Context) {
			l.primary.beginStop()
			time.Sleep(cause.mesh.roundTrip / 2)
			l.third.commit(ctx, nil)
			require.NotEqual(w.t, l.primary.config.Self, l.third.Status().Primary)
		})
	})
}

func TestDistantNodesReplaceAMember(t *testing.T) {
	// The member list takes 4 round trips, and the new node's connections 5. It recovers and fetches
	// in 4. Three changes of the list take 2 each, and the new epoch's view change takes 5.
	const trips = 24
	long(t)
	farNodes.each(t, func(w *world, cause conditions) {
		l := w.newLibrary()
		w.requireTime(cause, noticeTime+trips*cause.mesh.roundTrip, func(ctx context.Context) {
			own, replaced := w.newAddress(), make(chan error, 1)
			go func() { replaced <- l.backup.ReplaceMember(ctx, l.third.config.Self, own) }()
			added := &member{world: w, database: new(database)}
			added.config = replicate.Config{Dir: w.newDirectory(), Log: w.log(3)}
			require.NoError(w.t, replicate.Join(ctx, added.config, own, l.backup.config.Peers...))
			added.open()
			require.NoError(w.t, <-replaced)
			added.commit(ctx, nil)
		})
		// The node closes itself under a mutex, at which Wait would stop virtual time.
		require.Eventually(w.t, func() bool { return l.third.Status().Err != nil },
			time.Minute, time.Second)
		time.Sleep(15 * time.Second)
		require.ErrorIs(w.t, l.third.Wait(), replicate.ErrRemoved)
	})
}

// A deletion is fenced at all nodes, and so is the end of an epoch.
func TestDistantBrokersDeleteATopicAndRemoveAMember(t *testing.T) {
	// The deletion and its fence take 3 round trips. Two changes of the list take 3 each with their
	// reads, the no-op and the change 2, and the view change 5. The leaving node serves for 5 s.
	const trips, lingering = 16, 5 * time.Second
	long(t)
	farNodes.each(t, func(w *world, cause conditions) {
		c := w.newBrokers().open(w.t.Context())
		time.Sleep(time.Second) // A removal is refused until heartbeats have reported all links.
		needed := noticeTime + lingering + trips*cause.mesh.roundTrip
		w.requireTime(cause, needed, func(ctx context.Context) {
			require.NoError(w.t, c.DeleteTopic(ctx, jobs.Stream, jobs.Topic))
			ask := func(r members.Request) (report *members.Report, _ error) {
				body, err := json.Marshal(r)
				require.NoError(w.t, err)
				answer, err := c.Query(ctx, protocol.CodeMembers, body)
				require.NoError(w.t, err)
				require.NoError(w.t, json.Unmarshal(answer, &report))
				require.Empty(w.t, report.Refusal)
				return report, nil
			}
			list := members.Request{Action: members.ActionList}
			removal := members.Request{Action: members.ActionRemove, Node: 2}
			report, _ := ask(list)
			report, _ = removal.Begin(report, ask)
			for done, _ := removal.Done(report); !done; done, _ = removal.Done(report) {
				time.Sleep(100 * time.Millisecond)
				report, _ = ask(list)
			}
		})
	})
}
