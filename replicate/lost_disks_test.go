package replicate_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

func TestOnlyAClusterThatReplacedDisksHaveStoppedNamesRecover(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		voters, replaced, first int
		isStopped               bool
	}{
		{2, 1, 0, true},
		{3, 1, 0, false},
		{3, 2, 0, true},
		{3, 2, 1, true},
		{4, 2, 0, true},
		{5, 2, 0, false},
		{5, 3, 1, true},
	} {
		t.Run(fmt.Sprintf("%d of %d from node %d", tc.replaced, tc.voters, tc.first), func(t *testing.T) {
			t.Parallel()
			if tc.voters > 3 {
				longtest.Skip(t)
			}
			runWired(t, tc.voters, func(t *testing.T, w *wired) {
				w.closeAll()
				for i := range tc.voters {
					if tc.first <= i && i < tc.first+tc.replaced {
						w.replaceDisk(i, newCounter)
					} else {
						w.start(i)
					}
				}
				pass(20 * time.Second)
				for i, node := range w.nodes {
					status := node.Status()
					assert.Equal(t, !tc.isStopped, status.Ready, "node %d", i)
					if tc.isStopped {
						assert.Contains(t, status.Blocked, "Recover", "node %d", i)
						assert.Contains(t, w.logOf(i), status.Blocked, "node %d", i)
					} else {
						assert.NotContains(t, status.Blocked+w.logOf(i), "Recover", "node %d", i)
					}
				}
			})
		})
	}
}

func TestAReplacedDiskBesideAVoterThatIsDownDoesNotNameRecover(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		w.closeAll()
		w.start(2)
		w.replaceDisk(0, newCounter)
		pass(20 * time.Second)
		w.start(1)
		w.awaitReady()
		assert.NotContains(t, w.log.String(), "Recover")
	})
}
