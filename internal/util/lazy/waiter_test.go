package lazy_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/lazy"
)

func TestAWaitEndsByItsSignalItsDeadlineOrItsParent(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var waiter lazy.Waiter
		parent, cancelParent := context.WithCancel(t.Context())
		ctx, cancel := lazy.WithTimeout(parent, time.Minute)
		defer cancel()
		signal, began := make(chan struct{}), time.Now()
		time.AfterFunc(time.Second, func() { signal <- struct{}{} })
		require.True(t, waiter.Wait(ctx, signal))
		require.False(t, waiter.Wait(ctx, signal))
		require.Equal(t, time.Minute, time.Since(began))
		require.ErrorIs(t, ctx.Err(), context.DeadlineExceeded)

		ctx, cancel = lazy.WithTimeout(parent, time.Minute)
		defer cancel()
		time.AfterFunc(time.Second, cancelParent)
		require.False(t, waiter.Wait(ctx, signal))
		require.ErrorIs(t, ctx.Err(), context.Canceled)
	})
}
