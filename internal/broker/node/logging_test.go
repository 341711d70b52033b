package node

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestTheLogLimitsEachMessageAndCountsTheRest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		all := &windows{root: slog.NewTextHandler(&out, nil), open: map[string]*window{}}
		log := slog.New(limiter{all.root, all})
		for i := range 1000 {
			log.With("group", i).Info("often")
		}
		log.Info("rare")
		assert.Equal(t, logBurst, strings.Count(out.String(), "often"))
		assert.Contains(t, out.String(), "rare")
		all.mu.Lock() // It also orders the reads above before the timer's write.
		assert.Len(t, all.open, 2)
		all.mu.Unlock()
		time.Sleep(logWindow)
		synctest.Wait()
		assert.Contains(t, out.String(), "msg=often suppressed=970\n")
		for range logBurst + 1 {
			log.Info("often")
		}
		all.endAll()
		assert.True(t, strings.HasSuffix(out.String(), "msg=often suppressed=1\n"))
		assert.Equal(t, 2*logBurst+2, strings.Count(out.String(), "often"))
	})
}
