package replicate_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

func TestWorkOfThePrimaryMovesWithItsRole(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, newCounter)
		var working [3]atomic.Bool
		ended := make(chan error, 3)
		for i, node := range c.nodes {
			go func() {
				ended <- node.Lead(c.ctx, func(ctx context.Context) {
					working[i].Store(true)
					<-ctx.Done()
					working[i].Store(false)
				})
			}()
		}
		soleWorker := func(except int) (worker int) {
			c.eventually(func() bool {
				worker = c.nodes[0].Status().Primary
				return worker >= 0 && worker != except && working[worker].Load() &&
					!working[(worker+1)%3].Load() && !working[(worker+2)%3].Load()
			})
			return worker
		}
		first := soleWorker(-1)
		require.NoError(t, c.nodes[first].HandOver(c.ctx))
		soleWorker(first)
		c.submit(first, "")
		c.closeAll()
		for range c.nodes {
			require.ErrorIs(t, <-ended, replicate.ErrStopped)
		}
	})
}

func TestHandOverReachesTheChosenNodeAlsoWithOneNodeDown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, newCounter)
		c.submit(0, "")
		for _, step := range []struct{ caller, chosen int }{{0, 2}, {0, 1}, {0, 0}} {
			c.eventually(func() bool { // On a busy computer the role can move on by itself.
				node := c.nodes[step.caller]
				return node.HandOverTo(c.ctx, step.chosen) == nil && node.Status().Primary == step.chosen
			})
		}
		for _, node := range []int{-1, 3, 256} {
			require.ErrorContains(t, c.nodes[0].HandOverTo(c.ctx, node), "is no voter")
		}

		require.NoError(t, c.nodes[1].Close())
		require.NoError(t, c.nodes[0].HandOver(c.ctx))
		require.NoError(t, c.nodes[2].HandOverTo(c.ctx, 0))
		assert.Equal(t, "2", c.submit(2, ""))
		ctx, cancel := context.WithTimeout(c.ctx, 300*time.Millisecond)
		defer cancel()
		require.ErrorIs(t, c.nodes[0].HandOverTo(ctx, 1), context.DeadlineExceeded)
	})
}

func TestOnlyVoterCannotHandOver(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 1, newCounter)
		require.ErrorContains(t, c.nodes[0].HandOver(c.ctx), "the only voter")
	})
}

func TestLowestVersionNeedsANewReportOfEachMember(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := formatted[*counter](t, 3)
		for i, version := range []string{"v1.10", "v2", "v1.9"} {
			c.configs[i].Version = version
			c.open(i, newCounter)
		}
		lowest := func() string {
			version, err := c.nodes[1].LowestVersion(c.ctx)
			require.NoError(t, err)
			return version
		}
		assert.Equal(t, "v1.9", lowest())

		require.NoError(t, c.nodes[2].Close())
		c.eventually(func() bool { return c.nodes[1].Metrics()["nodes_reachable"] < 3 })
		ctx, cancel := context.WithTimeout(c.ctx, 1500*time.Millisecond)
		defer cancel()
		_, err := c.nodes[1].LowestVersion(ctx)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorContains(t, err, "2] have not reported")

		c.configs[2].Version = "v2"
		c.open(2, newCounter)
		assert.Equal(t, "v1.10", lowest())
	})
}
