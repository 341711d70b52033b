package process

import (
	"context"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOnlyGoroutinesThatAreReadyToRunMakeACrowd(t *testing.T) {
	s, ready := newShard(time.Millisecond), make(chan struct{})
	ctx, stop := context.WithCancel(t.Context())
	var crowd sync.WaitGroup
	defer crowd.Wait()
	defer stop()
	for range 4*crowdGoroutines + runtime.GOMAXPROCS(0) {
		crowd.Go(func() {
			<-ready
			for ctx.Err() == nil {
				runtime.Gosched()
			}
		})
	}
	assert.Eventually(t, func() bool { return !s.Crowded() }, time.Minute, time.Millisecond)
	close(ready)
	require.Eventually(t, s.Crowded, time.Minute, time.Millisecond)
}
