package replicate_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

// agesStored is a time within which nodes store the ages of their peers.
const agesStored = 6 * time.Second

// snapshot copies the directories of running nodes. The function that it returns stops those nodes,
// and puts the copies back.
func (w *wired) snapshot(nodes ...int) (putBack func()) {
	w.t.Helper()
	synctest.Wait()
	saved := w.t.TempDir()
	for _, i := range nodes {
		require.NoError(w.t, os.CopyFS(filepath.Join(saved, fmt.Sprint(i)), os.DirFS(w.configs[i].Dir)))
	}
	return func() {
		for _, i := range nodes {
			w.stop(i)
			require.NoError(w.t, os.RemoveAll(w.configs[i].Dir))
			require.NoError(w.t, os.Rename(filepath.Join(saved, fmt.Sprint(i)), w.configs[i].Dir))
		}
	}
}

// raiseView lets the cluster reach a view that no restart of copies reaches.
func (w *wired) raiseView() {
	w.t.Helper()
	for range 8 {
		require.NoError(w.t, w.nodes[w.nodes[0].Status().Primary].HandOver(w.ctx))
		pass(time.Second)
	}
}

// fork lets the cluster raise its view and count to 2. It then cuts off the other nodes, and puts
// back undeclared copies, which count from 1 to 3.
func (w *wired) fork(copies ...int) {
	w.t.Helper()
	putBack := w.snapshot(copies...)
	w.raiseView()
	w.submit(0, "lost")
	pass(agesStored)
	w.split(copies...)
	putBack()
	w.start(copies...)
	w.submit(0, "new")
	require.Equal(w.t, "3", w.submit(0, "new"))
}

// requireHeld requires that the copies are marked, that no node has stopped, and that none serves.
func (w *wired) requireHeld(copies ...int) {
	w.t.Helper()
	pass(10 * time.Second)
	for i, node := range w.nodes {
		status := node.Status()
		require.Equal(w.t, slices.Contains(copies, i), status.OldCopy, "node %d", i)
		require.NoError(w.t, status.Err, "node %d", i)
		require.False(w.t, w.commits(i, time.Second), "node %d", i)
	}
}

// recovered returns the count that Recover finds in the directories of stopped nodes.
func (w *wired) recovered(nodes ...int) (count int, err error) {
	var others []string
	for _, i := range nodes[1:] {
		others = append(others, w.configs[i].Dir)
	}
	var machine *counter
	_, err = replicate.Recover(w.configs[nodes[0]], func() *counter {
		machine = newCounter()
		return machine
	}, filepath.Join(w.t.TempDir(), "backup"), others...)
	if err != nil {
		return 0, err
	}
	return machine.Count, nil
}

func (w *wired) requireRecovered(want int, nodes ...int) {
	w.t.Helper()
	count, err := w.recovered(nodes...)
	require.NoError(w.t, err)
	require.Equal(w.t, want, count)
}

func (w *wired) declare(nodes ...int) {
	w.t.Helper()
	for _, i := range nodes {
		require.NoError(w.t, replicate.DeclareCopy(w.configs[i]))
	}
}

// Node 2 was only cut off, and leads a later view, so its log arrives before its evidence.
func TestLateEvidenceHoldsCopiesThatHaveGoneOnAndKeepsBothHistories(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		w.fork(0, 1)
		w.cut(nil)
		w.requireHeld(0, 1)
		assert.True(t, w.nodes[0].Status().WritesMayBeLost)
		assert.False(t, w.nodes[2].Status().WritesMayBeLost)

		w.stop(0, 1)
		w.start(0, 1)
		w.requireHeld(0, 1)
		w.closeAll()
		w.requireRecovered(3, 0, 1)
		w.requireRecovered(2, 2)
	})
}

func TestAReaderHoldsAllVotersThatHaveGoneOn(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(_ *testing.T, w *wired) {
		reader := w.addReader()
		pass(agesStored)
		w.fork(0, 1, 2)
		w.cut(func(a, b int) bool { return b == reader && a != 1 })
		w.requireHeld(0, 1, 2)
	})
}

// Both histories have a snapshot at the same op. Two digests would outvote node 2.
func TestTheDigestsOfCopiesStopNoPeer(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		const op = 20
		checkpointAtOp := func(nodes ...int) {
			for w.nodes[0].Status().Committed < op {
				w.submit(0, "")
				pass(100 * time.Millisecond)
			}
			require.EqualValues(t, op, w.nodes[0].Status().Committed)
			for _, i := range nodes {
				require.NoError(t, w.nodes[i].Checkpoint(w.ctx))
			}
		}
		putBack := w.snapshot(0, 1)
		w.submit(0, fillerPrefix+"any word") // The machine keeps those bytes.
		checkpointAtOp(2)
		pass(agesStored)
		w.split(0, 1)
		putBack()
		w.start(0, 1)
		checkpointAtOp(0, 1)
		w.cut(nil)
		w.requireHeld(0, 1)
	})
}

func TestRecoverRefusesTwoHistories(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		w.fork(0, 1)
		kill := w.snapshot(0, 1, 2) // No node takes a last snapshot, so the logs overlap.
		kill()
		for _, declared := range [][]int{nil, {0, 1}, {2}} {
			w.declare(declared...)
			_, err := w.recovered(2, 0, 1)
			require.ErrorContains(t, err, "two histories", "after declaring %v", declared)
			assert.ErrorContains(t, err, w.configs[2].Dir+" ends in view ")
			assert.ErrorContains(t, err, fmt.Sprintf("either %s or %s with %s;", w.configs[2].Dir,
				w.configs[0].Dir, w.configs[1].Dir))
		}
	})
}

// The snapshots of Close have replaced the ops that the logs had in common.
func TestRecoverComparesTheTimesOfLogsThatDoNotOverlap(t *testing.T) {
	t.Parallel()
	for _, goOn := range []bool{true, false} {
		runWired(t, 3, func(t *testing.T, w *wired) {
			putBack := w.snapshot(0, 1)
			for range 5 {
				w.submit(0, "lost")
			}
			pass(agesStored)
			w.stop(2)
			putBack()
			if !goOn {
				w.requireRecovered(6, 0, 1, 2)
				return
			}
			w.start(0, 1)
			w.submit(0, "new")
			w.closeAll()
			_, err := w.recovered(0, 1, 2)
			require.ErrorContains(t, err, "two histories")
		})
	}
}

// The Job for Kubernetes declares each directory. Node 2 has the later view, and its log ends below
// the snapshots of the others.
func TestRecoverRefusesTwoHistoriesThatAreAllDeclaredAndDoNotOverlap(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		w.fork(0, 1)
		w.closeAll()
		w.declare(0, 1, 2)
		_, err := w.recovered(0, 1, 2)
		require.ErrorContains(t, err, "two histories")
	})
}

// The copies have lost only views, so the log of node 2 is a prefix of theirs. A recovery would
// prefer it for its later view.
func TestRecoverRefusesALaterViewThatLacksCommittedOps(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		putBack := w.snapshot(0, 1)
		w.raiseView()
		pass(agesStored)
		w.split(0, 1)
		putBack()
		w.start(0, 1)
		w.submit(0, "new")
		kill := w.snapshot(0, 1, 2)
		kill()
		_, err := w.recovered(0, 1, 2)
		require.ErrorContains(t, err, "two histories")
	})
}

func TestRecoverTakesDeclaredCopiesBesideANodeThatLags(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(_ *testing.T, w *wired) {
		kill := w.snapshot(2)
		kill()
		w.submit(0, "")
		putBack := w.snapshot(0, 1)
		putBack()
		w.declare(0, 1)
		w.requireRecovered(2, 0, 1, 2)
	})
}

// The founder takes no command alone, and its peers can dial it only after it has begun to serve.
func TestAFoundersCopyWhosePeersDialLateHealsWithoutAnAlarm(t *testing.T) {
	t.Parallel()
	runWired(t, 1, func(t *testing.T, w *wired) {
		putBack := w.snapshot(0)
		w.addVoter()
		w.addVoter()
		w.submit(0, "")
		pass(agesStored)
		w.split(0)
		putBack()
		w.start(0)
		pass(1500 * time.Millisecond)
		w.cut(nil)
		pass(agesStored)
		w.awaitReady()
		assert.Equal(t, "3", w.submit(0, ""))
		assert.NotContains(t, w.log.String(), "writes may be lost")
	})
}
