package client

import (
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestOnlyLastingLossIsAHighLossRate(t *testing.T) {
	t.Parallel()
	// Each sample has the segments sent since the last one, and the retransmissions among them.
	for name, tc := range map[string]struct {
		samples [][2]uint32
		high    bool
	}{
		"lost replies after a good past": {[][2]uint32{{1e6, 0}, {4, 1}, {5, 1}, {4, 1}}, true},
		"a busy and lossy connection":    {[][2]uint32{{1000, 100}, {1000, 100}, {1000, 100}}, true},
		"the counts wrap around":         {[][2]uint32{{1<<32 - 5, 0}, {4, 1}, {4, 1}, {4, 1}}, true},
		"a little loss":                  {[][2]uint32{{1000, 50}, {1000, 50}, {1000, 50}}, false},
		"one burst":                      {[][2]uint32{{1000, 500}, {1, 0}, {1, 0}}, false},
		"the path has recovered":         {[][2]uint32{{2, 1}, {2, 1}, {2, 1}, {2, 1}, {16, 0}}, false},
	} {
		var r lossRate
		high := false
		for _, sample := range tc.samples {
			high = r.update(r.sent+sample[0], r.retransmitted+sample[1])
		}
		assert.Equal(t, tc.high, high, name)
	}
}

func lossyPipe() *pipe {
	conn, _ := net.Pipe()
	p := newPipe(conn, nil)
	p.loss.excess = 3 * segmentsPerLoss
	return p
}

func TestAClientWhoseOwnNetworkIsLossyStopsMoving(t *testing.T) {
	t.Parallel()
	withNodes(t, make([]pingedNode, 5), func(o *Options) {
		leaves := func(address string) bool {
			return (&link{options: o, pipe: lossyPipe(), address: address}).unfit()
		}
		assert.True(t, leaves("a"))
		assert.True(t, leaves("b"))
		<-time.After(lossMemory / 2)
		assert.True(t, o.suspect("a"))
		assert.False(t, leaves("c"))
		<-time.After(lossMemory / 2)
		assert.False(t, o.suspect("a"))
		assert.True(t, leaves("c"))
		o.Unnumbered = true
		assert.False(t, leaves("d"))
	})
}

func TestLossMakesNoOutcomeUnknown(t *testing.T) {
	t.Parallel()
	withNodes(t, make([]pingedNode, 3), func(o *Options) {
		waited := func(movable bool) time.Duration {
			p, began := lossyPipe(), time.Now()
			_ = p.conn.SetDeadline(began.Add(o.Silence))
			defer o.watch(p, "a", movable)()
			_, _ = readFrame(p.conn)
			return time.Since(began)
		}
		assert.Equal(t, o.checkPeriod(), waited(true))
		assert.Equal(t, o.Silence, waited(false), "although the other request has left that node")
	})
}
