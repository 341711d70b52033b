package transport

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
)

// For example, all of them poll a partition that has no primary.
func TestRequestsThatWaitBehindTheTurnstileHoldUpNoOther(t *testing.T) {
	t.Parallel()
	for _, count := range []int64{1, turnstileWidth, turnstileWidth + 1, 4000} {
		synctest.Test(t, func(t *testing.T) {
			crowd, answer := newTurnstile(), make(chan struct{})
			crowd.requests.Store(count)
			var passed atomic.Int64
			var requests sync.WaitGroup
			for range count {
				requests.Go(func() {
					crowd.pass()
					passed.Add(1)
					<-answer
				})
			}
			synctest.Wait()
			assert.Equal(t, count, passed.Load())
			close(answer)
			requests.Wait()
		})
	}
}

func TestOnlyACrowdWaitsAtAFullTurnstile(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		crowd := newTurnstile()
		for range turnstileWidth {
			crowd.passing <- struct{}{}
		}
		crowd.requests.Store(turnstileWidth)
		crowd.pass()

		crowd.requests.Add(1)
		var passed atomic.Bool
		go func() { crowd.pass(); passed.Store(true) }()
		synctest.Wait()
		assert.False(t, passed.Load())
		<-crowd.passing
		synctest.Wait()
		assert.True(t, passed.Load())
	})
}
