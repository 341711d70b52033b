package replicate_test

import (
	"context"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

// startCopies runs copies of three founders as a cluster of their own, with the same key and other
// addresses in Peers. They can reach the originals.
func (w *wired) startCopies() []int {
	w.t.Helper()
	copies := []int{w.clone(0), w.clone(1), w.clone(2)}
	for _, i := range copies {
		w.configs[i].Peers = []string{w.at[copies[0]], w.at[copies[1]], w.at[copies[2]]}
	}
	w.start(copies...)
	pass(10 * time.Second)
	return copies
}

func TestRunningCopiesLeaveTheOriginalsAloneThroughARollingRestart(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		w.addReader()
		before := w.addresses(0)
		copies := w.startCopies()
		require.NotEqual(t, before, w.addresses(copies[0]), "the copies have a newer list")
		for i := range 4 {
			w.stop(i)
			pass(5 * time.Second)
			w.start(i)
			w.await(i, ready)
		}
		for i := range 4 {
			assert.Equal(t, before, w.addresses(i), "node %d", i)
			assert.True(t, w.commits(i, 10*time.Second), "node %d", i)
		}
	})
}

// The reader's first dials take 4 s, and the copies dial it meanwhile.
func TestANodeThatBootsHearsTheOriginalsBeforeItBelievesACopy(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		reader := w.addReader()
		before := w.addresses(0)
		w.startCopies()
		w.configs[reader].Dial = func(ctx context.Context, address string) (net.Conn, error) {
			pass(4 * time.Second)
			return w.dialerOf(reader)(ctx, address)
		}
		w.restartAt(reader, w.at[reader])
		pass(10 * time.Second)
		assert.Equal(t, before, w.addresses(reader))
	})
}

// The new member has the newest list of the copies, and the originals do not know its number.
func TestAMemberThatOnlyTheCopiesHaveChangesNoOriginal(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		reader := w.addReader()
		before := w.addresses(0)
		first, i := w.startCopies()[0], w.reserve()
		require.True(t, w.commits(first, time.Minute))
		added := make(chan error, 1)
		go func() { added <- w.nodes[first].AddReader(w.ctx, w.at[i]) }()
		require.NoError(t, replicate.Join(w.ctx, w.configs[i], w.at[i], w.at[first]))
		w.start(i)
		require.NoError(t, <-added)
		pass(5 * time.Second)
		assert.Equal(t, before, w.addresses(reader))
	})
}

// The copy is declared, and both peers know that it has arrived. Node 0 has lost its link to the
// original only for a few seconds, so that connection would still be open.
func TestTheOriginalIsShutOutOnceItsCopyHasArrived(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		c := w.clone(2)
		require.NoError(t, replicate.DeclareCopy(w.configs[c]))
		require.NoError(t, w.nodes[0].MoveMember(w.ctx, 2, w.at[c]))
		w.keepLinks([2]int{0, 1}, [2]int{0, 2}, [2]int{1, c})
		w.start(c)
		pass(20 * time.Second)
		w.keepLinks([2]int{0, 1}, [2]int{1, c})
		for i := 0; i < 100 && w.nodes[c].Status().OldCopy; i++ {
			pass(100 * time.Millisecond)
		}
		w.split(0, 2)
		pass(10 * time.Second)
		assert.False(t, w.commits(0, 10*time.Second), "the original's side")
		assert.True(t, w.commits(1, 30*time.Second), "the copy's side")
	})
}

func TestPeersGivesNoFallbackToAMemberThatHasArrived(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		for _, address := range []string{"second.invalid:1", "third.invalid:1"} {
			require.NoError(t, w.nodes[0].MoveMember(w.ctx, 2, address))
			w.restartAt(2, address)
		}
		w.restartAt(2, addressOf(2))
		pass(6 * time.Second)
		assert.False(t, w.nodes[2].Status().Ready)

		require.NoError(t, w.nodes[0].MoveMember(w.ctx, 2, addressOf(2)))
		assert.True(t, w.commits(2, 20*time.Second), "after the move back")
	})
}

func TestAWrongAddressCanBeCorrected(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		w.stop(1) // Each move needs node 2.
		for _, address := range []string{"typo.invalid:1", "right.invalid:1"} {
			require.NoError(t, w.nodes[0].MoveMember(w.ctx, 2, address))
			pass(3 * time.Second)
		}
		w.restartAt(2, "right.invalid:1")
		assert.True(t, w.commits(2, 20*time.Second))
	})
}

func TestANodeAtAnUnlistedAddressNamesTheRemedy(t *testing.T) {
	t.Parallel()
	for name, moved := range map[string]int{"the founder": 0, "a node that has joined": 2} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runWired(t, 1, func(t *testing.T, w *wired) {
				w.addVoter()
				w.addVoter()
				w.configs[0].Peers = []string{"elsewhere.invalid:1"}
				w.restartAt(moved, "elsewhere.invalid:1")
				pass(7 * time.Second)
				blocked := w.nodes[moved].Status().Blocked
				assert.Contains(t, blocked, "MoveMember")
				assert.Contains(t, blocked, addressOf(moved))
				assert.Contains(t, w.logOf(moved), blocked)

				require.NoError(t, w.nodes[1].MoveMember(w.ctx, moved, "elsewhere.invalid:1"))
				assert.Empty(t, w.await(moved, ready).Blocked)
			})
		})
	}
}

func TestACloneAtAFreshAddressStaysOutAndIsNotToldToMove(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		c := w.clone(2)
		w.start(c)
		pass(10 * time.Second)
		assert.False(t, w.nodes[c].Status().Ready)
		assert.Contains(t, w.nodes[c].Status().Blocked, "another process runs as node 2")
		assert.Contains(t, w.nodes[c].Status().Blocked, "not at the listed address "+w.at[2])
		assert.NotContains(t, w.logOf(c), "MoveMember")
		w.split(0, 2)
		pass(20 * time.Second)
		assert.True(t, w.commits(0, 10*time.Second))
		assert.False(t, w.commits(1, 10*time.Second))
	})
}

func TestANodeWhosePeersAreDownIsNotToldToMove(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		w.stop(0, 1)
		w.restartAt(2, w.at[2])
		pass(10 * time.Second)
		assert.Empty(t, w.nodes[2].Status().Blocked)
		w.start(0, 1)
		w.awaitReady()
		assert.NotContains(t, w.log.String(), "MoveMember")
	})
}

func TestAllFoundersReturnAtNewAddresses(t *testing.T) {
	t.Parallel()
	for _, hasChanged := range []bool{false, true} {
		runWired(t, 3, func(t *testing.T, w *wired) {
			if hasChanged {
				require.NoError(t, w.nodes[0].RemoveMember(w.ctx, w.addReader()))
			}
			w.stop(0, 1, 2)
			peers := []string{"new-0.invalid:1", "new-1.invalid:1", "new-2.invalid:1"}
			for i := range copy(w.at, peers) {
				w.configs[i].Peers = peers
			}
			w.start(0, 1, 2)
			assert.Equal(t, "2", w.submit(2, ""))
		})
	}
}

// The manual gives these steps.
func TestAGrownClusterReturnsAtNewAddressesThroughADialer(t *testing.T) {
	t.Parallel()
	runWired(t, 1, func(t *testing.T, w *wired) {
		w.addVoter()
		w.addVoter()
		w.stop(0, 1, 2)
		for i := range 3 {
			w.at[i] = strings.Replace(w.at[i], "node", "new", 1)
			w.configs[i].Dial = func(ctx context.Context, address string) (net.Conn, error) {
				return w.dialerOf(i)(ctx, strings.Replace(address, "node", "new", 1))
			}
		}
		w.start(0, 1, 2)
		for i := range 3 {
			require.NoError(t, w.nodes[0].MoveMember(w.ctx, i, w.at[i]))
		}
		for i := range 3 {
			w.configs[i].Dial = w.dialerOf(i)
			w.restartAt(i, w.at[i])
		}
		assert.Equal(t, "2", w.submit(1, ""))
	})
}

func TestANodeThatHasMissedTheMovesOfBothPeersReturns(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		w.stop(2)
		for i, address := range []string{"new-0.invalid:1", "new-1.invalid:1"} {
			require.NoError(t, w.nodes[1-i].MoveMember(w.ctx, i, address))
			w.restartAt(i, address)
			w.submit(i, "")
		}
		w.start(2)
		assert.True(t, w.commits(2, 20*time.Second))
	})
}

// Two of four voters commit the moves. The other two are a replication quorum too, but neither of
// them has heard of the moves.
func TestHalfOfTheVotersReturnAfterTheOtherHalfHasMoved(t *testing.T) {
	t.Parallel()
	runWired(t, 4, func(t *testing.T, w *wired) {
		w.stop(2, 3)
		for _, i := range []int{1, 0} {
			w.at[i] = addressOf(10 + i)
			require.NoError(t, w.nodes[0].MoveMember(w.ctx, i, w.at[i]))
		}
		pass(time.Second)
		w.stop(0, 1)
		w.start(2, 3)
		pass(time.Second)
		w.start(0, 1)
		assert.True(t, w.commits(2, 20*time.Second))
	})
}

func TestANodeThatOnePeerCannotDialServesAfterARestart(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		w.block(func(from, to int) bool { return from == 0 && to == 2 })
		w.restartAt(2, w.at[2])
		pass(7 * time.Second)
		assert.True(t, w.commits(2, 30*time.Second))
		assert.Empty(t, w.nodes[2].Status().Blocked)
	})
}

// Node 0 cannot dial the new address, and its link to the original never fails.
func TestAPeerClosesItsConnectionsToTheOriginalOnceTheCopyHasArrived(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		c := w.clone(2)
		require.NoError(t, replicate.DeclareCopy(w.configs[c]))
		require.NoError(t, w.nodes[0].MoveMember(w.ctx, 2, w.at[c]))
		w.keepLinks([2]int{0, 1}, [2]int{0, 2}, [2]int{1, c})
		w.start(c)
		pass(30 * time.Second)
		assert.True(t, w.commits(0, 10*time.Second), "the peer")
		assert.False(t, w.commits(2, 10*time.Second), "the original")
	})
}
