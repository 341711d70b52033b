package client

import (
	"io"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAClientLeavesANodeAfterEnoughRecentStalls(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		apart  time.Duration
		other  string
		leaves bool
	}{
		"in a row":            {time.Second, "b:1", true},
		"concurrent requests": {time.Millisecond, "b:1", false},
		"rare":                {time.Minute, "b:1", false},
		"no other node":       {time.Second, "a:1", false},
		"the other failed":    {time.Second, "failed:1", false},
	} {
		synctest.Test(t, func(t *testing.T) {
			o := Options{Addresses: []string{"a:1"}, User: "root"}
			require.NoError(t, o.withDefaults())
			o.nodes.Store(tc.other, nil)
			o.failedPings.Store("failed:1", time.Now())
			for range stallsMax - 1 {
				assert.False(t, o.keepsStalling("a:1"), name)
				time.Sleep(tc.apart)
			}
			assert.Equal(t, tc.leaves, o.keepsStalling("a:1"), name)
		})
	}
}

func TestASecondAttemptToConnectOvertakesAStalledOne(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		stalled, peer := net.Pipe()
		prompt, _ := net.Pipe()
		var attempts atomic.Int32
		conn, err := dialRepeatedly(func() (net.Conn, error) {
			if attempts.Add(1) > 1 {
				return prompt, nil
			}
			time.Sleep(time.Second)
			return stalled, nil
		})
		require.NoError(t, err)
		assert.Same(t, prompt, conn)
		_, err = peer.Read(make([]byte, 1))
		assert.ErrorIs(t, err, io.EOF, "the late connection is closed")
	})
}
