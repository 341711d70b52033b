package replicate_test

import (
	"strconv"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

func TestACommandIsAppliedOnceAfterItsSessionWasEvicted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const sessionsKept, openers = 8192, 64
		var ops []uint64
		c := started(t, 1, func() *counter {
			return &counter{before: func(_ *counter, command replicate.Command) {
				ops = append(ops, command.Index>>16) // The lower bits are its place in the op.
			}}
		})
		submit := func(count int) {
			t.Helper()
			result, err := c.nodes[0].Submit(c.ctx, nil)
			require.NoError(t, err)
			require.Equal(t, strconv.Itoa(count), string(result))
		}
		c.await(0, ready)
		submit(1)
		submit(2)

		var opening sync.WaitGroup
		for range openers {
			opening.Go(func() {
				for opened := 0; opened < sessionsKept/openers && c.ctx.Err() == nil; {
					if c.nodes[0].OpenSession(c.ctx) {
						opened++
					}
				}
			})
		}
		opening.Wait()

		submit(3)
		submit(4)
		require.Equal(t, 4, countAt(c, 0))
		require.Greater(t, ops[2]-ops[1], uint64(sessionsKept+1), "the node has opened no new session")
	})
}
