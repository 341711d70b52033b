package replicate_test

import (
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/replicate"
)

// uncompared is a machine in memory that declines the comparison, and counts its snapshots.
type uncompared struct {
	*counter
	snapshots *atomic.Int32
}

func (uncompared) StateDigest() []byte { return nil }

func (m uncompared) Snapshot(w io.Writer) error {
	m.snapshots.Add(1)
	return m.counter.Snapshot(w)
}

// The first command would wait for such a snapshot, even with a Freezer.
func TestAMachineWithANilDigestTakesNoSnapshotToCompareItsInitialState(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var beforeCommand atomic.Int32
		c := started(t, 2, func() uncompared {
			snapshots := new(atomic.Int32)
			note := func(*counter, replicate.Command) { beforeCommand.Add(snapshots.Load()) }
			return uncompared{&counter{before: note}, snapshots}
		})
		c.submit(0, "")
		assert.Zero(t, beforeCommand.Load())
	})
}
