package node_test

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/judge/planecheck"
	"github.com/viewstamp/viewstamp/internal/sim/crossplane"
)

// An acknowledged purge has happened, whichever node is asked next.
func TestProcessPurgeIsOrderedWithSendsAndPolls(t *testing.T) {
	t.Parallel()
	p := started(t, 3)
	var at []*tester
	for i := range 3 {
		at = append(at, newTester(p.clients[i:i+1], rootPassword))
	}
	require.NoError(t, at[0].createTopic("s", 1, "persisted"))
	purge := func(t *testing.T, c *tester) {
		t.Helper()
		_, err := c.do(protocol.CodePurgeTopic, topicOf("s"))
		require.NoError(t, err)
	}
	const rounds = 18
	t.Run("a message sent after it is kept", func(t *testing.T) {
		for round := range rounds {
			purge(t, at[round%3])
			message := fmt.Sprint("kept-", round)
			require.NoError(t, at[round/3%3].sendOnce("s", message))
			time.Sleep(10 * time.Millisecond) // A late purge would have run by now.
			messages, err := at[0].pollStrictly("s", 0, 100)
			require.NoError(t, err)
			require.Equal(t, []string{message}, messages)
		}
	})
	t.Run("no message sent before it is returned", func(t *testing.T) {
		for round := range rounds {
			require.NoError(t, at[0].sendOnce("s", "purged"))
			purge(t, at[round%3])
			messages, err := at[round/3%3].pollStrictly("s", 0, 100)
			require.NoError(t, err)
			require.Empty(t, messages)
		}
	})
}

// startActors runs the workload of both planes until ended is set.
func startActors(t *testing.T, p *processes, admin *tester, round uint64, ended *atomic.Bool,
	running *sync.WaitGroup,
) *crossplane.History {
	t.Helper()
	_, err := admin.do(protocol.CodeCreateStream, &protocol.CreateStream{Name: crossplane.Stream})
	require.NoError(t, err)
	_, err = admin.do(protocol.CodeCreateUser, &protocol.CreateUser{
		Name: crossplane.Guest, Password: rootPassword, Status: protocol.UserActive,
	})
	require.NoError(t, err)
	history := &crossplane.History{}
	for id := range 4 {
		actor, user := &crossplane.Actor{History: history, ID: id, Guest: id == 2}, "root"
		if actor.Guest {
			user = crossplane.Guest
		}
		c := newTesterAs(p.clients, user, rootPassword)
		random := rand.New(rand.NewPCG(round, uint64(100+id)))
		running.Go(func() {
			defer c.leave()
			for !ended.Load() {
				if random.IntN(4) == 0 { // The other requests follow back to back.
					time.Sleep(40 * time.Millisecond)
				}
				outcome := c.persist(actor.Next(random.IntN), random)
				if !assert.NotNil(t, outcome, "actor %d has no answer", id) {
					return
				}
				_, err := actor.Done(outcome)
				assert.NoError(t, err, "actor %d", id)
			}
		})
	}
	return history
}

// persist runs a request to its outcome, and tries other nodes while one refuses. It returns nil if
// there is no outcome in time.
func (c *tester) persist(r client.Request, random *rand.Rand) *client.Outcome {
	c.heard = nil
	out := c.session.Submit(r)
	for deadline := time.Now().Add(3 * patience); out.Done == nil && time.Now().Before(deadline); {
		if out.Pause != 0 && random.IntN(4) == 0 {
			c.leave()
			out = c.session.Disconnected()
		} else {
			out = c.next(out)
		}
	}
	if out.Drop {
		c.leave()
	}
	return out.Done
}

// checkActors requires a linearizable history. In a soak, every kind of operation must be in it.
func checkActors(t *testing.T, history *crossplane.History, soak bool) {
	t.Helper()
	operations := history.Operations()
	require.NoError(t, planecheck.Check(operations, 50_000_000))
	succeeded, unknown := map[planecheck.Kind]int{}, 0
	for _, o := range operations {
		if o.Result == planecheck.OK {
			succeeded[o.Kind]++
		}
		if o.Result == planecheck.Unknown {
			unknown++
		}
	}
	t.Logf("both planes: %d operations, %d unknown, succeeded %v", len(operations), unknown, succeeded)
	assert.Positive(t, succeeded[planecheck.CreateTopic])
	if soak {
		assert.Len(t, succeeded, len(planecheck.Kinds()))
	}
}
