package replicate_test

import (
	"errors"
	"io"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/replicate"
)

// hold begins a local read that lasts until release is called.
func (c *cluster[M]) hold(i int) (release func()) {
	inside, released := make(chan struct{}), make(chan struct{})
	go func() {
		_ = c.nodes[i].ReadLocal(c.ctx, func(M) {
			close(inside)
			select {
			case <-released:
			case <-c.ctx.Done():
			}
		})
	}()
	<-inside
	return func() { close(released) }
}

func TestLongReadAtThePrimaryHoldsUpOnlyItsNode(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, newCounter)
		c.submit(0, "")
		primary := c.await(0, ready).Primary
		other := (primary + 1) % 3
		c.read(other, func(*counter) {})
		require.NoError(t, c.nodes[(primary+2)%3].Close()) // A stuck node then keeps its role.
		defer c.hold(primary)()
		assert.Equal(t, "2", c.submit(other, ""))
	})
}

// exporter is a machine on disk that calls the test before each snapshot.
type exporter struct {
	onDisk
	before func() error
}

func (e exporter) Snapshot(w io.Writer) error {
	if err := e.before(); err != nil {
		return err
	}
	return e.onDisk.Snapshot(w)
}

// A new disk prefers the backup's snapshot. That one fails, so the primary must write one.
func TestLongSnapshotForAPeerAtThePrimaryHoldsUpOnlyItsNode(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := formatted[exporter](t, 3)
		var failing, endless [3]atomic.Bool
		var writing atomic.Bool
		machineOf := func(i int) func() exporter {
			files := new(volume)
			before := func() error {
				switch {
				case failing[i].Load():
					return errors.New("database is busy")
				case endless[i].Load():
					writing.Store(true)
					<-c.ctx.Done()
				}
				return nil
			}
			return func() exporter { return exporter{files.open(), before} }
		}
		c.open(0, machineOf(0))
		c.open(1, machineOf(1))
		c.submit(0, "")
		c.awaitCheckpoints(0, 1)
		primary := c.await(0, ready).Primary
		backup := 1 - primary
		failing[backup].Store(true)
		endless[primary].Store(true)
		require.NoError(t, os.RemoveAll(c.configs[2].Dir))
		require.NoError(t, replicate.Format(c.configs[2], replicate.LostDisk))
		c.open(2, machineOf(2))
		c.eventually(writing.Load)
		assert.Equal(t, "2", c.submit(backup, ""))
		assert.NotContains(t, c.log.String(), "far behind, so this node hands over",
			"the primary has waited for the slower rule about a backlog")
	})
}

// transactional is a store whose frozen state is a read transaction.
type transactional struct {
	onDisk
	isolated bool
	// open counts the frozen states, which are written when finish is closed.
	open   *atomic.Int32
	finish chan struct{}
	// overlaps counts the calls of Sync during a frozen state.
	overlaps *atomic.Int32
}

func newTransactional(isolated bool) transactional {
	return transactional{
		new(volume).open(), isolated, new(atomic.Int32), make(chan struct{}), new(atomic.Int32),
	}
}

func (s transactional) Traits() replicate.Traits {
	return replicate.Traits{IsolatedReads: s.isolated}
}

func (s transactional) Freeze() func(io.Writer) error {
	frozen := s.copy().open()
	s.open.Add(1)
	return func(w io.Writer) error {
		defer s.open.Add(-1)
		<-s.finish
		return frozen.Snapshot(w)
	}
}

// Sync fails like SQLite's wal_checkpoint, unless the store is isolated.
func (s transactional) Sync() error {
	if s.open.Load() == 0 {
		return nil
	}
	if s.overlaps.Add(1); !s.isolated {
		return errors.New("database is locked")
	}
	return nil
}

// The first command makes a checkpoint due.
func TestSyncOverlapsWithAFrozenSnapshotOnlyIfTheMachineAllowsIt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for _, isolated := range []bool{false, true} {
			store := newTransactional(isolated)
			c := started(t, 1, func() transactional { return store })
			ended := make(chan error, 1)
			go func() { ended <- c.nodes[0].BackupTo(c.ctx, io.Discard) }()
			c.eventually(func() bool { return store.open.Load() > 0 })
			for range 50 { // These take more than one tick.
				c.submit(0, "")
			}
			c.eventually(func() bool { return c.nodes[0].Status().Applied > 50 })
			c.submit(0, "")
			if isolated {
				c.awaitMetric(0, "snapshots_total")
			}
			close(store.finish)
			require.NoError(t, <-ended)
			c.awaitMetric(0, "snapshots_total")
			assert.Equal(t, isolated, store.overlaps.Load() > 0)
		}
	})
}

func TestCommandsGoOnDuringAnIsolatedRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 1, func() isolatedCounter { return isolatedCounter{&counter{}} })
		defer c.hold(0)()
		assert.Equal(t, "1", c.submit(0, ""))
		c.read(0, func(m isolatedCounter) { assert.Equal(t, 1, m.Count) })
	})
}

type isolatedCounter struct{ *counter }

func (isolatedCounter) Traits() replicate.Traits { return replicate.Traits{IsolatedReads: true} }
