package applications

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
)

// In these tests a member has read 21 jobs, and has not finished them. A power loss takes the last
// one, and a new job gets its offset. A commit of that job must not cover the 20 that survive.

// joinBeforeALoss returns a member with those jobs before it, and a function that causes the loss.
func joinBeforeALoss(
	t *testing.T, c *cluster, admin *client.Client,
) (_ *client.GroupConsumer, loseLastJob func()) {
	t.Helper()
	p := partitionOf(replicated, 0)
	mustSend(t, admin, p, series("kept", 20)...)
	time.Sleep(2 * time.Second) // They reach the disks.
	g, err := admin.NewGroupConsumer(t.Context(), groupOf(replicated, "pool"), client.GroupOptions{})
	require.NoError(t, err)
	mustSend(t, admin, p, "lost")
	return g, func() {
		c.restartAll(true)
		require.Equal(t, series("kept", 20), readAll(t, admin, p))
		mustSend(t, admin, p, "new")
		time.Sleep(settlingTime)
	}
}

func TestWorkSkipsNoJobThatSurvivesAPowerLoss(t *testing.T) {
	t.Parallel()
	for name, limit := range map[string]int{"jobs wait for a slot": 1, "all jobs have begun": 30} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
				g, loseLastJob := joinBeforeALoss(t, c, admin)
				var repaired atomic.Bool
				var done sync.Map
				stop := startWork(t, g, limit, func(_ context.Context, job string) error {
					if job == "kept0" && !repaired.Load() {
						return errJob
					}
					done.Store(job, true)
					return nil
				})
				time.Sleep(30 * time.Millisecond)
				loseLastJob()
				repaired.Store(true)
				time.Sleep(settlingTime)
				require.NoError(t, stop())
				for _, job := range append(series("kept", 20), "new") {
					_, isDone := done.Load(job)
					require.True(t, isDone, job)
				}
			})
		})
	}
}

func TestFailedJobsThatSurviveAPowerLossComeAgain(t *testing.T) {
	t.Parallel()
	for name, fail := range map[string]func(context.Context, *client.GroupConsumer) error{
		"Rewind": func(_ context.Context, g *client.GroupConsumer) error {
			g.Rewind()
			return nil
		},
		"CommitThrough": func(ctx context.Context, g *client.GroupConsumer) error {
			return g.CommitThrough(ctx, 0, 4)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
				g, loseLastJob := joinBeforeALoss(t, c, admin)
				_, messages, err := g.Next(t.Context())
				require.NoError(t, err)
				require.Len(t, messages, 21)
				loseLastJob()
				require.NoError(t, fail(t.Context(), g))
				assert.Equal(t, "kept0", firstOfNext(t, g))
			})
		})
	}
}

func TestNodesWithTheDefaultsKeepEachSendAndOffsetOfAReplicatedTopic(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		c.locked(func() { c.syncs = true })
		c.restartAll(false)
		p, sent := partitionOf(replicated, 0), series("job", 4)
		for i, job := range sent {
			mustSend(t, admin, p, job)
			if i%2 == 0 {
				c.restartAll(true)
				require.Equal(t, sent[:i+1], readAll(t, admin, p))
				continue
			}
			require.NoError(t, admin.StoreOffset(t.Context(), p, single, uint64(i)))
			c.restartAll(true)
			require.Equal(t, i, storedOffset(t, admin, p, single))
		}
	})
}
