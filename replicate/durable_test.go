package replicate_test

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/replicate"
)

// ledger is the state of an [onDisk].
type ledger struct {
	Count  int
	Index  uint64
	Filled lastFiller
}

// volume stands in for the files of an [onDisk], and counts the calls of its machines.
type volume struct {
	mu sync.Mutex
	ledger
	applied, snapshots, restores int
}

// onDisk is a counter whose every batch is durable. Its snapshots differ from those of other nodes.
type onDisk struct{ *volume }

func (v *volume) open() onDisk { return onDisk{v} }

// copy returns the files, without the counts of calls.
func (v *volume) copy() *volume {
	v.mu.Lock()
	defer v.mu.Unlock()
	return &volume{ledger: v.ledger}
}

// onNewVolume gives each machine empty files of its own.
func onNewVolume() onDisk { return new(volume).open() }

func (v *volume) calls() (applied, snapshots, restores int) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.applied, v.snapshots, v.restores
}

func (onDisk) Apply(replicate.Command) []byte { panic("the node calls ApplyBatch") }

func (d onDisk) ApplyBatch(commands []replicate.Command) (results [][]byte, _ error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, c := range commands {
		d.Index, d.applied = c.Index, d.applied+1
		if !d.Filled.isRepeat(c) {
			d.Count++
		}
		results = append(results, strconv.AppendInt(nil, int64(d.Count), 10))
	}
	return results, nil
}

func (d onDisk) Snapshot(w io.Writer) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.snapshots++
	_, err := fmt.Fprintf(w, `{"Count": %d, "Index": %d, "Filled": %d, "Pages": "%p"}`,
		d.Count, d.Index, d.Filled, d.volume)
	return err
}

func (d onDisk) Restore(r io.Reader) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.restores++
	return json.NewDecoder(r).Decode(&d.ledger)
}

func (d onDisk) AppliedIndex() (uint64, error) { return d.Index, nil }
func (d onDisk) StateDigest() []byte           { return fmt.Append(nil, d.Count) }
func (onDisk) Sync() error                     { return nil }
func (onDisk) Close() error                    { return nil }

var _ replicate.Durable = onDisk{}

// killedCopy returns a node's configuration, with a copy of its directory as a kill would leave it.
// The node must be idle.
func (c *cluster[M]) killedCopy(i int) replicate.Config {
	c.t.Helper()
	config := c.configs[i]
	c.eventually(func() bool { // A file may vanish during the copy.
		config.Dir = c.t.TempDir()
		return os.CopyFS(config.Dir, os.DirFS(c.configs[i].Dir)) == nil
	})
	return config
}

func TestMachineOnDiskGetsOnlyTheCommandsThatItLacks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		files := &volume{}
		c := started(t, 1, files.open)
		c.submit(0, "")
		require.NoError(t, c.nodes[0].Close()) // The checkpoint has one command.
		c.open(0, files.open)
		c.submit(0, "")
		behindLog := files.copy()
		c.submit(0, "")
		killed := c.killedCopy(0)
		require.NoError(t, c.nodes[0].Close())
		applied, snapshots, restores := files.calls()
		assert.Equal(t, []int{3, 0, 0}, []int{applied, snapshots, restores})

		c.configs[0] = killed
		c.open(0, behindLog.open)
		assert.Equal(t, "4", c.submit(0, ""))
		applied, _, restores = behindLog.calls()
		assert.Equal(t, []int{2, 0}, []int{applied, restores})
	})
}

func TestMachineOnDiskMustBelongToItsDirectory(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		files := &volume{}
		c := started(t, 1, files.open)
		c.submit(0, "")
		require.NoError(t, c.nodes[0].Close())
		_, err := replicate.Open(c.listening(0), new(volume).open)
		require.ErrorContains(t, err, "the machine's files are lost or old")
		require.ErrorContains(t, err, "a copy from another node")
		require.ErrorContains(t, err, "only while enough other nodes are ready")
		_, err = replicate.Open(c.listening(0), newCounter)
		require.ErrorContains(t, err, "it needs a Durable machine")
		_, err = replicate.Open(formatted[onDisk](t, 1).listening(0), files.open)
		require.ErrorContains(t, err, "remove the machine's files")
	})
}

// withoutSync has a Sync that is not that of a Durable.
type withoutSync struct{ onDisk }

func (withoutSync) Sync() {}

func TestMachineThatIsAlmostDurableIsRefused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		open := func() withoutSync { return withoutSync{new(volume).open()} }
		_, err := replicate.Open(formatted[withoutSync](t, 1).listening(0), open)
		require.ErrorContains(t, err, "add the method Sync() error")
	})
}

// storesOp takes a command's op for its index.
type storesOp struct{ onDisk }

func (d storesOp) ApplyBatch(commands []replicate.Command) ([][]byte, error) {
	results, err := d.onDisk.ApplyBatch(commands)
	d.Index = commands[len(commands)-1].Op
	return results, err
}

func TestMachineThatStoresAWrongIndexStopsItsNode(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := formatted[storesOp](t, 1)
		newMachine := func() storesOp { return storesOp{new(volume).open()} }
		node, err := replicate.Open(c.listening(0), newMachine)
		require.NoError(t, err)
		defer func() { _ = node.Close() }()
		_, err = node.Submit(c.ctx, nil)
		require.Error(t, err)
		require.ErrorContains(t, node.Wait(), "store the Index of each batch's last command")
	})
}

func TestAForeignFileInTheDataDirectoryStopsNoStart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		config := formatted[onDisk](t, 1).listening(0)
		require.NoError(t, os.WriteFile(filepath.Join(config.Dir, "NOBACKUP"), nil, 0o600))
		node, err := replicate.Open(config, new(volume).open)
		require.NoError(t, err)
		require.NoError(t, node.Close())
	})
}

func TestMachineInMemoryMovesToDisk(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 1, newCounter)
		c.submit(0, "")
		require.NoError(t, c.nodes[0].Close())
		files := &volume{}
		for _, want := range []string{"2", "3"} {
			node, err := replicate.Open(c.listening(0), files.open)
			require.NoError(t, err)
			result, err := node.Submit(c.ctx, nil)
			require.NoError(t, err)
			assert.Equal(t, want, string(result))
			require.NoError(t, node.Close())
		}
		_, _, restores := files.calls()
		assert.Equal(t, 1, restores)
	})
}

func TestMachineOnDiskWritesASnapshotOnlyForAPeer(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c, volumes := formatted[onDisk](t, 3), []*volume{{}, {}, {}}
		for i, v := range volumes {
			c.open(i, v.open)
		}
		c.await(2, ready)
		commands := c.fillLog(0) + c.fillLog(0)
		for i := range 2 {
			c.eventually(func() bool { return c.nodes[i].Metrics()["snapshots_total"] >= 1 })
		}
		if c.nodes[2].Metrics()["transfers_total"] == 0 { // On a busy computer it may have lagged.
			_, snapshots, _ := volumes[0].calls()
			assert.Zero(t, snapshots)
		}
		replacement := &volume{}
		c.replaceDisk(2, replacement.open)
		c.await(2, ready)
		assert.Equal(t, strconv.Itoa(commands+1), c.submit(2, ""))
		c.read(2, func(d onDisk) { assert.Equal(t, commands+1, d.Count) })
		assert.Zero(t, c.nodes[0].Metrics()["snapshot_mismatches_total"])
	})
}

// physical has snapshots that differ between nodes, as copies of a database file do.
type physical struct{ *hooked }

func (p physical) StateDigest() []byte { return fmt.Append(nil, p.Count) }

func TestDigestsAreComparedInPlaceOfSnapshots(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := formatted[physical](t, 3)
		for i := range c.nodes {
			c.open(i, func() physical {
				return physical{&hooked{
					counter: *skewed(i / 2)(),
					snapshot: func(w io.Writer) error {
						_, err := fmt.Fprint(w, "free pages of node ", i)
						return err
					},
				}}
			})
		}
		c.await(2, ready)
		for c.nodes[2].Status().Err == nil && c.ctx.Err() == nil {
			c.fillLog(0)
			pass(time.Second)
		}
		require.ErrorIs(t, c.nodes[2].Wait(), replicate.ErrDiverged, "only its contents differ")
		c.submit(0, "")
		c.submit(1, "")
	})
}
