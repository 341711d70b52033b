package client

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"golang.org/x/sync/singleflight"
)

func TestSlowRequestsShareOnePing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var dials atomic.Int32
		o := &Options{pings: &singleflight.Group{}}
		o.Dial = func(ctx context.Context, _ string) (net.Conn, error) {
			dials.Add(1)
			<-ctx.Done()
			return nil, ctx.Err()
		}
		var requests sync.WaitGroup
		for range 50 {
			requests.Go(func() { assert.Equal(t, pingTimedOut, o.sharedPing("node")) })
		}
		requests.Wait()
		assert.EqualValues(t, 1, dials.Load())
	})
}
