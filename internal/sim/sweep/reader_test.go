package sweep

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

// A reader, a member that never votes, must cost the voters nothing when it is in trouble.

// addReader adds a reader to a member's cluster, and returns it with its address.
func (m *member) addReader(ctx context.Context) (reader *member, address string) {
	w := m.world
	address = w.newAddress()
	reader = &member{world: w, database: new(database)}
	reader.config = replicate.Config{Dir: w.newDirectory(), Log: w.log(len(m.Members()))}
	var adding sync.WaitGroup
	defer adding.Wait()
	adding.Go(func() { assert.NoError(w.t, m.AddReader(ctx, address)) })
	require.NoError(w.t, replicate.Join(ctx, reader.config, address, m.config.Peers...))
	reader.open()
	return reader, address
}

func keptBy(voters []*member) (bytes int64) {
	for _, m := range voters {
		bytes += int64(m.Metrics()["pinned_bytes"] + m.Metrics()["kept_log_bytes"])
	}
	return bytes
}

// loadOn returns a load that also requires all voters to be ready.
func loadOn(ctx context.Context, voters []*member) holding {
	return holding{
		send: func() {
			voters[0].commit(ctx, make([]byte, 1<<20))
			for i, m := range voters {
				require.True(m.world.t, m.Status().Ready, "voter %d", i)
			}
		},
		kept: func() int64 { return keptBy(voters) },
	}
}

func TestAReaderInTroubleDelaysNoCommit(t *testing.T) {
	t.Parallel()
	for _, size := range []int{1, 3} {
		for _, state := range []peerState{down, slow, stuck} {
			t.Run(fmt.Sprint(size, " voters/", state), func(t *testing.T) {
				if size != 3 || state != down {
					long(t)
				}
				t.Parallel()
				withLogs(t, func(ctx context.Context, w *world) { w.checkReader(ctx, size, state) })
			})
		}
	}
}

func (w *world) checkReader(ctx context.Context, size int, state peerState) {
	voters := w.newMembers(size)
	h := loadOn(ctx, voters)
	usual, _ := h.load(4)
	reader, address := voters[0].addReader(ctx)
	view := voters[0].Status().View
	reader.stop()
	time.Sleep(6 * time.Second) // The sender of its first snapshot keeps that file for 5 s.
	longest, mostKept := h.load(36)
	assert.Zero(w.t, mostKept, "a dead reader holds nothing")
	if state != down {
		if state == slow {
			w.slowDown(address)
		} else {
			w.leaveFree(reader.config.Dir, 4<<20)
		}
		reader.open()
		beside, _ := h.load(60)
		longest = max(longest, beside)
	}
	assert.LessOrEqual(w.t, longest, usual+100*time.Millisecond)
	if state == stuck {
		assert.Equal(w.t, "has a full disk", voters[0].Members()[size].Problem)
	}
	assert.Equal(w.t, view, voters[0].Status().View)
}

func TestAReaderThatCatchesUpIsAHolderUntilItDies(t *testing.T) {
	long(t)
	t.Parallel()
	withLogs(t, func(ctx context.Context, w *world) {
		l := w.newLibrary()
		voters := []*member{l.primary, l.backup, l.third}
		reader, address := l.primary.addReader(ctx)
		reader.stop()
		h := loadOn(ctx, voters)
		h.load(36)
		w.slowDown(address)
		reader.open()
		for reader.Metrics()["transfer_bytes_total"] < 1<<20 {
			require.True(w.t, sleep(ctx, 100*time.Millisecond), "no transfer begins")
		}
		h.load(70)
		assert.Positive(w.t, l.primary.Metrics()["kept_log_bytes"])

		reader.stop()
		time.Sleep(10 * time.Second)
		_, mostKept := h.load(70)
		assert.Zero(w.t, mostKept)
	})
}

// A snapshot for a peer stops the commands of a machine on disk, so a reader must not ask for one
// at the primary while there is a backup replica.
func TestAReaderNeverFetchesFromThePrimaryOfSeveral(t *testing.T) {
	t.Parallel()
	withLogs(t, func(ctx context.Context, w *world) {
		l := w.newLibrary()
		failing := func(io.Writer) error { return errors.New("no snapshot now") }
		l.backup.onSnapshot.Store(&failing)
		l.third.onSnapshot.Store(&failing)
		before := l.primary.snapshots.Load()
		time.AfterFunc(time.Minute, func() { l.third.onSnapshot.Store(nil) })
		l.primary.addReader(ctx)
		assert.Equal(w.t, before, l.primary.snapshots.Load())
		assert.Empty(w.t, w.logs.linesWith("lost a peer"))
	})
}

func TestAReaderWithAHungSnapshotKeepsNoVoterFromCatchingUp(t *testing.T) {
	t.Parallel()
	withLogs(t, func(ctx context.Context, w *world) {
		l := w.newLibrary()
		reader, _ := l.primary.addReader(ctx)
		hung, resume := context.WithCancel(ctx)
		hangs := func(io.Writer) error { <-hung.Done(); return hung.Err() }
		reader.onSnapshot.Store(&hangs)
		var backup sync.WaitGroup
		defer backup.Wait()
		defer resume()
		backup.Go(func() { _ = reader.BackupTo(ctx, io.Discard) })

		l.third.stop()
		l.third.replaceDisk()
		l.third.open()
		soon, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		l.third.awaitReady(soon)
	})
}

func TestADeadReaderDoesNotKeepCommandsFromSharingRequests(t *testing.T) {
	t.Parallel()
	withLogs(t, func(ctx context.Context, w *world) {
		const enabled = "so concurrent commands share requests"
		voter := w.newMembers(1)[0]
		reader, _ := voter.addReader(ctx)
		reader.stop()
		before := w.logs.linesWith(enabled)
		restartTogether(voter)
		time.Sleep(time.Second)
		assert.Greater(w.t, len(w.logs.linesWith(enabled)), len(before))
	})
}

func TestStatusSaysWhyAChangeIsBlocked(t *testing.T) {
	t.Parallel()
	withLogs(t, func(ctx context.Context, w *world) {
		l := w.newLibrary()
		reader, address := l.primary.addReader(ctx)
		reader.stop()
		soon, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		require.ErrorIs(w.t, l.primary.AddMember(soon, address), context.DeadlineExceeded)
		assert.Empty(w.t, l.primary.Status().Blocked)
		assert.InDelta(w.t, 5, l.primary.Members()[3].Silent.Seconds(), 0.3)

		l.backup.stop()
		l.third.stop()
		reader.open()
		time.Sleep(5 * time.Second)
		assert.Contains(w.t, l.primary.Status().Blocked, "too few of them are healthy")
		assert.Less(w.t, l.primary.Members()[3].Silent, 300*time.Millisecond)
	})
}
