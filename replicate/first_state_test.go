package replicate_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/replicate"
)

// existing returns a database that has rows, and that no command has written.
func existing() *volume { return &volume{ledger: ledger{Count: 1000}} }

func rowsAt(c *cluster[onDisk], i int) (rows int) {
	c.t.Helper()
	c.read(i, func(d onDisk) { rows = d.Count })
	return rows
}

// slowRestore is a machine whose Restore calls a function first.
type slowRestore struct {
	onDisk
	before func()
}

func (m slowRestore) Restore(r io.Reader) error {
	m.before()
	return m.onDisk.Restore(r)
}

func TestCloseDuringTheFirstRestoreReportsNoFailure(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 1, func() replicate.Durable { return existing().open() })
		c.submit(0, "")
		files, begun, closing := &volume{}, make(chan struct{}), make(chan struct{})
		pause := sync.OnceFunc(func() {
			close(begun)
			<-closing
			time.Sleep(time.Second / 2) //nolint:forbidigo // Close goes on until it needs the machine.
		})
		add := func(address string) error { // The node cannot become a voter before Close.
			go func() { _ = c.nodes[0].AddMember(c.ctx, address) }()
			return nil
		}
		i := c.join(0, func() replicate.Durable { return slowRestore{files.open(), pause} }, add)
		<-begun
		close(closing)
		require.NoError(t, c.nodes[i].Close())
		c.open(i, func() replicate.Durable { return files.open() })
		assert.Equal(t, "1002", c.submit(i, ""))
	})
}

func TestAddedNodeGetsTheRowsOfAnExistingDatabase(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for _, commands := range []int{0, 5} {
			c := started(t, 1, existing().open)
			for range commands {
				c.submit(0, "")
			}
			added := c.add(new(volume).open)
			assert.Equal(t, 1000+commands, rowsAt(c, added))
		}
	})
}

func TestReplacedDiskGetsTheRowsThatAllFoundersBeganWith(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, func() onDisk { return existing().open() })
		c.submit(0, "")
		c.awaitCheckpoints(0, 1)
		c.replaceDisk(2, new(volume).open)
		assert.Equal(t, 1001, rowsAt(c, 2))
	})
}

func TestFounderWithAnotherFirstStateStops(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := formatted[onDisk](t, 3)
		for i, files := range []*volume{existing(), {}, {}} {
			c.open(i, files.open)
		}
		err := c.await(0, stopped).Err
		require.ErrorIs(t, err, replicate.ErrDiverged)
		require.ErrorContains(t, err, "keep the machine's files")

		// A supervisor starts the node again, and the operator reads only the last error.
		_ = c.nodes[0].Close() // It has failed.
		_, err = replicate.Open(c.listening(0), existing().open)
		require.ErrorIs(t, err, replicate.ErrDiverged)
		require.ErrorContains(t, err, "keep the machine's files")
	})
}

func TestCallersHearWhyDifferentFoundersTakeNoCommand(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := formatted[onDisk](t, 3)
		c.open(0, existing().open)
		c.open(1, new(volume).open)
		c.eventually(func() bool {
			briefly, cancel := context.WithTimeout(c.ctx, 100*time.Millisecond)
			defer cancel()
			_, err := c.nodes[0].Submit(briefly, nil)
			return errors.Is(err, context.DeadlineExceeded) &&
				strings.Contains(err.Error(), "the founders began with different states")
		})
		c.open(2, existing().open)
		assert.GreaterOrEqual(t, rowsAt(c, 0), 1000)
	})
}

func TestBackupOfAnEmptyLogHasTheExistingRows(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, file := started(t, 1, existing().open), filepath.Join(t.TempDir(), "backup")
		require.NoError(t, c.nodes[0].Backup(c.ctx, file))
		assert.Equal(t, "1001", restoredNode(t, file, new(volume).open).submit(0, ""))
	})
}

func TestImportedDatabaseIsTheFirstStateOfAllNodes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for name, index := range map[string]uint64{"no index": 0, "of a lost cluster": 70<<16 + 3} {
			file, source := filepath.Join(t.TempDir(), "backup"), existing()
			source.Index = index
			require.NoError(t, replicate.Import(source.open(), file), name)
			c := restored[onDisk](t, 3, file)
			c.openAll(onNewVolume)
			assert.Equal(t, "1001", c.submit(1, ""), name)
			assert.Equal(t, 1001, rowsAt(c, 0), name)
			c.replaceDisk(2, new(volume).open)
			assert.Equal(t, 1001, rowsAt(c, 2), name)
		}
	})
}

func TestImportTakesAMachineInMemoryAndRefusesBadInput(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "backup")
		require.ErrorContains(t, replicate.Import(nil, file), "the machine is nil")
		foreign := &volume{ledger: ledger{Index: 1 << 60}}
		require.ErrorContains(t, replicate.Import(foreign.open(), file), "the Index of a command")
		left, err := os.ReadDir(filepath.Dir(file))
		require.NoError(t, err)
		require.Empty(t, left)

		require.NoError(t, replicate.Import(&counter{Count: 7}, file))
		c := restoredNode(t, file, newCounter)
		assert.Equal(t, "8", c.submit(0, ""))
	})
}

// The state has no index until its first command, so an empty machine looks as if it had it.
func TestCheckpointWithoutAnIndexDoesNotTrustTheFiles(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "backup")
		require.NoError(t, replicate.Import(existing().open(), file))
		c := restoredNode(t, file, new(volume).open)
		c.eventually(func() bool { return c.nodes[0].Status().Applied > 1 }) // The cluster's identity.
		require.NoError(t, c.nodes[0].Close())
		c.open(0, new(volume).open)
		assert.Equal(t, 1000, rowsAt(c, 0))
	})
}

// undigested is a machine on disk without a digest. Its snapshots end with a layout, which is no
// part of the state.
type undigested struct {
	onDisk
	layout string
}

func (undigested) StateDigest() []byte { return nil }

func (u undigested) Snapshot(w io.Writer) error {
	_, err := fmt.Fprintf(w, `{"Count": %d, "Index": %d} %s`, u.Count, u.Index, u.layout)
	return err
}

func (v *volume) withLayout(layout string) func() undigested {
	return func() undigested { return undigested{v.open(), layout} }
}

func requireRefusedUnchanged[M replicate.Machine](c *cluster[M], i int, files *volume) {
	c.t.Helper()
	err := c.await(i, stopped).Err
	require.ErrorIs(c.t, err, replicate.ErrDiverged)
	require.ErrorContains(c.t, err, "keep the machine's files")
	require.Equal(c.t, existing().ledger, files.copy().ledger)
}

func requireRows(c *cluster[undigested], rows ...int) {
	c.t.Helper()
	for i, want := range rows {
		c.read(i, func(u undigested) { assert.Equal(c.t, want, u.Count, "node %d", i) })
	}
}

// requireSetAside requires that a node has kept a snapshot with some rows, and has named its file.
func requireSetAside[M replicate.Machine](c *cluster[M], i, rows int) {
	c.t.Helper()
	kept, _ := filepath.Glob(filepath.Join(c.configs[i].Dir, "set-aside", "first-state-*"))
	for _, file := range kept {
		text, err := os.ReadFile(file)
		require.NoError(c.t, err)
		if strings.Contains(string(text), fmt.Sprintf(`"Count": %d,`, rows)) {
			c.eventually(func() bool { return strings.Contains(c.log.String(), filepath.Base(file)) })
			return
		}
	}
	require.FailNow(c.t, "no copy has the rows", "node %d, %d rows: %v", i, rows, kept)
}

// The others have released the first ops at their restart, so node 0 can only go on with a snapshot
// of theirs. It cannot tell whether they began with its rows.
func TestLateFounderWithoutADigestKeepsACopyAndJoins(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		for _, rows := range []int{0, 1000} {
			c := formatted[undigested](t, 3)
			volumes := []*volume{existing(), {ledger: ledger{Count: rows}}, {ledger: ledger{Count: rows}}}
			for range 2 {
				c.closeAll()
				c.open(1, volumes[1].withLayout("b"))
				c.open(2, volumes[2].withLayout("b"))
				c.submit(1, "")
			}
			c.open(0, volumes[0].withLayout("a"))
			requireRows(c, rows+2, rows+2, rows+2)
			requireSetAside(c, 0, 1000)
		}
	})
}

func TestLateFounderIsRefusedAlsoAfterTheOthersHaveRestarted(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c, volumes := formatted[onDisk](t, 3), []*volume{existing(), {}, {}}
		for range 2 {
			c.closeAll()
			c.open(1, volumes[1].open)
			c.open(2, volumes[2].open)
			c.submit(1, "")
		}
		c.open(0, volumes[0].open)
		requireRefusedUnchanged(c, 0, volumes[0])
	})
}

// The snapshots do not show whether the states differ. The nodes restart before the first command,
// and then write other bytes again.
func TestFoundersWhoseSnapshotsAllDifferTakeOneStateAndKeepCopies(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c, volumes := formatted[undigested](t, 3), []*volume{{}, existing(), {ledger: ledger{Count: 7}}}
		for boot := range 2 {
			c.closeAll()
			c.open(0, volumes[0].withLayout(fmt.Sprint(boot, 0)))
			c.open(1, volumes[1].withLayout(fmt.Sprint(boot, 1)))
			requireRows(c, 1000, 1000)
			c.open(2, volumes[2].withLayout(fmt.Sprint(boot, 2)))
			requireRows(c, 1000, 1000, 1000)
		}
		for i, rows := range []int{0, 1000, 7} {
			requireSetAside(c, i, rows)
		}
	})
}

// The first command replaces a value that each constructor sets differently, such as a time.
func TestFoundersInMemoryMayBeginWithPlaceholders(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c, reset := formatted[*counter](t, 3), func(m *counter, _ replicate.Command) { m.Count = 0 }
		for i := range c.nodes {
			c.open(i, func() *counter { return &counter{Count: i, before: reset} })
		}
		for i := range c.nodes {
			assert.Equal(t, "1", c.submit(i, ""))
		}
		c.awaitLog(0, "return different states")
		c.fillLog(0)
		c.awaitCheckpoints(0, 1, 2)
		for i := range c.nodes {
			assert.Equal(t, 1, countAt(c, i))
		}
	})
}

// tooLargeForTheLog returns a layout that does not fit into an op, also when it is compressed.
func tooLargeForTheLog() string {
	noise := make([]byte, replicate.MaxBytes)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise) //nolint:forbidigo // It is seeded.
	return string(noise)
}

// The log has no copy of the cluster's first state, so a founder with other rows must fetch one.
// Node 0 is the first primary.
func TestFounderWithOtherRowsFetchesTheFirstState(t *testing.T) {
	t.Parallel()
	large := tooLargeForTheLog()
	for name, founders := range map[string]struct {
		rows    [3]int
		layouts [3]string
	}{
		"the primary differs": {[3]int{7, 1000, 1000}, [3]string{"", large, large}},
		"a backup differs":    {[3]int{1000, 1000, 7}, [3]string{large, large, ""}},
		"both backups differ": {[3]int{1000, 7, 8}, [3]string{large + "0", large, large}},
		"all but one backup":  {[3]int{7, 1000, 1000}, [3]string{"", large + "1", large + "2"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				if name != "the primary differs" {
					longtest.Skip(t)
				}
				c, credentials := formatted[undigested](t, 3), ticketedTLS()
				for i, rows := range founders.rows {
					if name == "a backup differs" {
						c.configs[i].TLS = credentials
					}
					c.open(i, (&volume{ledger: ledger{Count: rows}}).withLayout(founders.layouts[i]))
				}
				// A majority may choose before the largest state has been reported.
				rows, err := strconv.Atoi(c.submit(0, ""))
				require.NoError(t, err)
				require.Contains(t, founders.rows, rows-1)
				requireRows(c, rows, rows, rows)
				for i, own := range founders.rows {
					if own != rows-1 {
						requireSetAside(c, i, own)
					}
				}
			})
		})
	}
}

// unsendable is a machine that writes only a number of further snapshots.
type unsendable struct {
	undigested
	snapshotsLeft *atomic.Int64
}

func (u unsendable) Snapshot(w io.Writer) error {
	if u.snapshotsLeft.Add(-1) < 0 {
		return errors.New("no snapshot now")
	}
	return u.undigested.Snapshot(w)
}

// Only node 0 has the first state. Its disk would take the effects of a command with it, because
// the others could not apply that command.
func TestNoCommandIsTakenBeforeAMajorityHasTheFirstState(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c, snapshotsLeft := formatted[replicate.Durable](t, 3), new(atomic.Int64)
		snapshotsLeft.Store(1) // That one identifies the state.
		c.open(0, func() replicate.Durable {
			return unsendable{existing().withLayout(tooLargeForTheLog())(), snapshotsLeft}
		})
		c.open(1, func() replicate.Durable { return new(volume).withLayout("")() })
		c.awaitMetric(0, "snapshots_failed_total")
		briefly, cancel := context.WithTimeout(c.ctx, time.Second)
		defer cancel()
		_, err := c.nodes[0].Submit(briefly, nil)
		require.Error(t, err)
		assert.False(t, c.nodes[0].Status().Ready)

		snapshotsLeft.Store(math.MaxInt64)
		assert.Equal(t, "1001", c.submit(1, ""))
	})
}

// Node 2 starts after the first command.
func TestEqualFoundersWithOtherBytesGoOn(t *testing.T) {
	t.Parallel()
	large := tooLargeForTheLog()
	for name, layouts := range map[string][3]string{
		"a longer counter":      {"1", "1", "10"},
		"times of creation":     {"1", "2", "3"},
		"too large for the log": {large, large, large + "2"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				if name != "a longer counter" {
					longtest.Skip(t)
				}
				c := formatted[undigested](t, 3)
				c.open(0, existing().withLayout(layouts[0]))
				c.open(1, existing().withLayout(layouts[1]))
				c.submit(0, "")
				c.open(2, existing().withLayout(layouts[2]))
				requireRows(c, 1001, 1001, 1001)
				c.awaitCheckpoints(0, 1, 2)
			})
		})
	}
}

func TestEqualFoundersGoOnIfOnlySomeHaveADigest(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		for _, digesters := range []int{1, 2} {
			c := formatted[replicate.Durable](t, 3)
			for i := range c.nodes {
				c.open(i, func() replicate.Durable {
					if i < digesters {
						return new(volume).open()
					}
					return undigested{onDisk: new(volume).open()}
				})
			}
			c.submit(0, "")
			for i := range c.nodes {
				c.read(i, func(replicate.Durable) {})
			}
		}
	})
}

func TestDiskThatIsReplacedBeforeTheFirstCommandGetsTheFirstState(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, func() onDisk { return existing().open() })
		c.awaitReady()
		c.replaceDisk(2, new(volume).open)
		assert.Equal(t, 1000, rowsAt(c, 2))
	})
}

func TestIndexesRiseAcrossAnImportThatHasNotSeenThem(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		file, source := filepath.Join(t.TempDir(), "backup"), &volume{ledger: ledger{Index: 50_000_000}}
		require.NoError(t, replicate.Import(struct{ replicate.Machine }{source.open()}, file))
		c, files := restored[onDisk](t, 1, file), &volume{}
		for _, count := range []string{"1", "2"} {
			c.open(0, files.open)
			assert.Equal(t, count, c.submit(0, ""))
			assert.Greater(t, files.copy().Index, uint64(1)<<48)
			c.closeAll()
		}
	})
}

// Import sees no Durable, so the new log begins at op 2^32. The snapshot has a higher index.
func TestIndexThatImportHasNotSeenIsRefusedAtEachStart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		file, source := filepath.Join(t.TempDir(), "backup"), &volume{ledger: ledger{Index: 1 << 50}}
		require.NoError(t, replicate.Import(struct{ replicate.Machine }{source.open()}, file))
		config, files := restored[onDisk](t, 1, file).configs[0], &volume{}
		for range 2 {
			_, err := replicate.Open(config, files.open)
			require.ErrorContains(t, err, "pass the database to Import as a Durable")
		}
	})
}

func TestFounderOfAnotherVersionTakesTheClustersState(t *testing.T) {
	t.Parallel()
	for name, open := range map[string]func(*volume) replicate.Durable{
		"a digest":  func(v *volume) replicate.Durable { return v.open() },
		"no digest": func(v *volume) replicate.Durable { return v.withLayout("")() },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				if name != "no digest" {
					longtest.Skip(t)
				}
				c, volumes := formatted[replicate.Durable](t, 3), []*volume{existing(), existing(), {}}
				c.configs[2].Version = "v2"
				for i, files := range volumes {
					c.open(i, func() replicate.Durable { return open(files) })
				}
				assert.Equal(t, "1001", c.submit(0, ""))
				c.read(2, func(replicate.Durable) { assert.Equal(t, 1001, volumes[2].copy().Count) })
				requireSetAside(c, 2, 0)
			})
		})
	}
}

// Node 2 has the only database, and no space for a snapshot of it.
func TestDatabaseIsNotReplacedBeforeItHasACopy(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c, files, snapshotsLeft := formatted[replicate.Durable](t, 3), existing(), new(atomic.Int64)
		for i := range 2 {
			c.open(i, func() replicate.Durable { return new(volume).withLayout("")() })
		}
		c.open(2, func() replicate.Durable { return unsendable{files.withLayout("")(), snapshotsLeft} })
		c.submit(0, "")
		c.awaitLog(2, "keep a copy of the machine's first state")
		require.Equal(t, 1000, files.copy().Count)

		snapshotsLeft.Store(math.MaxInt64)
		c.read(2, func(replicate.Durable) { assert.Equal(t, 1, files.copy().Count) })
		requireSetAside(c, 2, 1000)
	})
}
