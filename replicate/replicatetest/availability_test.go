package replicatetest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/engine"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/recovery"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/util/combine"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/replicate"
)

// Under random faults a cluster may rightly stand still, so those runs cannot bound a pause. Here
// the network and the disks are healthy, commands and snapshots take time, and one event happens
// after the other. All checks of an ordinary run apply too.

// rows is a machine on disk that counts its commands.
type rows struct {
	// Count is the state.
	Count int
	// Index is that of the last command.
	Index uint64
	// file has both as of the last Sync.
	file string
}

func (r *rows) ApplyBatch(batch []replicate.Command) (results [][]byte, _ error) {
	for _, c := range batch {
		r.Count, r.Index = r.Count+1, c.Index
		results = append(results, fmt.Append(nil, r.Count))
	}
	return results, nil
}

func (r *rows) Sync() error {
	text, _ := json.Marshal(r)
	return os.WriteFile(r.file, text, 0o600)
}

func (*rows) Apply(replicate.Command) []byte  { panic("the node calls ApplyBatch") }
func (r *rows) Snapshot(w io.Writer) error    { return json.NewEncoder(w).Encode(r) }
func (r *rows) Restore(from io.Reader) error  { return json.NewDecoder(from).Decode(r) }
func (r *rows) AppliedIndex() (uint64, error) { return r.Index, nil }
func (*rows) Close() error                    { return nil }

// features is what a seed has drawn.
type features struct {
	// submitters call in a loop.
	submitters int
	// commandTicks and snapshotTicks are the costs at all nodes.
	commandTicks, snapshotTicks int
	// freezes and digests give the machine those methods.
	freezes, digests bool
	// shares makes each command in flight hold later ones back, so that they share a request.
	shares bool
	// imported starts the cluster from a backup.
	imported bool
}

// drill is one run.
type drill struct {
	*simulation
	features
	// resting keeps the callers from submitting.
	resting bool
	// answeredAt is the tick of the last result.
	answeredAt int
	// event names what is happening, and pauseMax is how long results may stop meanwhile.
	event    string
	pauseMax time.Duration
}

const (
	// plainPause allows for a view change, and for the commands that five nodes have in flight.
	plainPause = 3 * time.Second
	// hungPause adds the 3 s after which a machine is stuck to a view change.
	hungPause = 4500 * time.Millisecond
)

func (d *drill) open(directory string) (*engine.Machine, error) {
	r := &rows{file: filepath.Join(directory, "rows")}
	m := adaptMachine(r)
	if d.freezes {
		m.Freeze = func() func(io.Writer) error { return new(*r).Snapshot }
	}
	if d.digests {
		m.StateDigest = func() []byte { return fmt.Append(nil, r.Count) }
	}
	if text, err := os.ReadFile(r.file); err == nil {
		return m, json.Unmarshal(text, r)
	}
	return m, nil
}

func (d *drill) submit(c *client) {
	if d.resting {
		c.sleep(20)
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	// A caller stays with its node, so that not all of them end up waiting at a slow one.
	node := d.nodes[c.id%len(d.nodes)]
	if _, err := node.boot.engine.Submit(ctx, fmt.Append(nil, c.id)); err == nil {
		d.answeredAt = d.schedule.Now
	}
}

// install formats a node's disk, and fills it as replicate.Restore does if the state is imported.
func (d *drill) install(n *node) {
	n.commandTicks, n.snapshotTicks = d.commandTicks, d.snapshotTicks
	if !d.imported {
		n.format()
		return
	}
	source := &engine.Machine{Snapshot: func(w io.Writer) error {
		return new(replicaMachine).save(w, 0, d.reference.imageAfter(0))
	}}
	var data bytes.Buffer
	importer := engine.NewApplier(func() (*engine.Machine, error) { return source, nil }, nil)
	image, err := importer.Import(&data)
	require.NoError(d.t, err)
	manifest, err := engine.CheckBackup(&image.Snapshot)
	require.NoError(d.t, err)
	fill := func(disk storage.Disk, cluster wire.ClusterID) ([]superblock.GroupState, error) {
		require.NoError(d.t, statefile.Store{Disk: disk, Group: groups.First}.Copy(&manifest, &data))
		require.NoError(d.t, datadir.PinLevel(disk, engine.AutomaticLevel))
		state, err := (&recovery.Part{Snapshot: image.Snapshot}).WriteSnapshot(disk, cluster)
		return []superblock.GroupState{state}, err
	}
	n.Disk = memdisk.New(d.random.Uint64())
	n.Disk.KeepNoLog()
	id := groups.Identity{Cluster: clusterName, Replica: n.ID, Replicas: len(d.nodes)}
	require.NoError(d.t, recovery.WriteDisk(n.Disk, id, fill))
}

// until lets time pass, and fails if results stop or if no node is ready for too long.
func (d *drill) until(done func() bool) {
	readyAt := d.schedule.Now
	ended := d.await(func() bool {
		for _, n := range d.nodes {
			if n.boot.ready() {
				readyAt = d.schedule.Now
			}
		}
		if time.Duration(d.schedule.Now-min(d.answeredAt, readyAt))*tick > d.pauseMax {
			d.fail("%s: at tick %d, the last result was at %d and the last ready node at %d\n%s", d.event,
				d.schedule.Now, d.answeredAt, readyAt, d.describeNodes())
		}
		return done()
	})
	if !ended {
		d.fail("%s does not end\n%s", d.event, d.describeNodes())
	}
}

func (d *drill) pass(duration time.Duration) {
	end := d.schedule.Now + int(duration/tick)
	d.until(func() bool { return d.schedule.Now >= end })
}

// afterPrimary returns the node that would lead so many views after the present one.
func (d *drill) afterPrimary(views int) *node { return d.nodes[(d.view+views)%len(d.nodes)] }

func (d *drill) steadyLoad() {
	view := d.view
	if d.pass(8 * time.Second); d.view != view {
		d.fail("the primary has changed, although all machines are equally slow")
	}
}

// withSlowSuccessor does something while the next node in turn is far behind.
func (d *drill) withSlowSuccessor(do func()) {
	slow := d.afterPrimary(1)
	slow.commandTicks = 20 * (d.commandTicks + 1)
	d.until(func() bool { return !slow.boot.ready() })
	d.pass(2 * time.Second)
	do()
	d.pass(5 * time.Second)
	slow.commandTicks = d.commandTicks
}

func (d *drill) handOver() {
	d.withSlowSuccessor(func() {
		primary, slow, returned := d.afterPrimary(0), d.afterPrimary(1), false
		d.spawn(func() { returned = primary.boot.engine.HandOver(context.Background()) == nil })
		if d.until(func() bool { return returned }); d.afterPrimary(0) == slow {
			d.fail("the handover has chosen the machine that is far behind\n%s", d.describeNodes())
		}
	})
}

func (d *drill) shutDown() {
	d.pauseMax = hungPause
	d.withSlowSuccessor(func() { d.afterPrimary(0).boot.shutDown() })
}

func (d *drill) hang() {
	d.pauseMax = hungPause
	hung := d.afterPrimary(0)
	hung.boot.stuckUntil = d.schedule.Now + 800
	if d.pass(7 * time.Second); hung.boot.ready() || !hung.boot.engine.Stuck() {
		d.fail("node %d does not report that its machine hangs\n%s", hung.ID, d.describeNodes())
	}
}

// replaceDisk also requires that a backup sends the state. A primary would have to hand over.
func (d *drill) replaceDisk() {
	lost, view := d.afterPrimary(d.random.Between(1, 2)), d.view
	d.loseDisk(lost)
	d.until(func() bool { return lost.Up && lost.boot.engine.Status().Applied > 0 })
	if d.pass(3 * time.Second); d.view != view {
		d.fail("the primary has changed, although a backup could send the state")
	}
}

// settle stops the load until all machines have caught up. The load takes all of the primary's
// time, so a backup of the same speed would keep its backlog.
func (d *drill) settle() {
	d.resting = true
	busy := func(n *node) bool {
		status := n.boot.engine.Status()
		return !n.boot.ready() || n.replaced || status.Applied < status.Committed
	}
	if !d.await(func() bool { return !slices.ContainsFunc(d.nodes, busy) }) {
		d.fail("a node does not catch up after %s\n%s", d.event, d.describeNodes())
	}
	d.resting, d.answeredAt = false, d.schedule.Now
	d.pass(time.Second)
}

// begin starts the cluster and its load.
func (d *drill) begin(f features) {
	d.features = f
	d.app.validates = !d.imported // A trace must begin with an empty log.
	d.faults, d.sharing, d.votersMin = faults{}, combine.Limits{}, 3
	if d.shares { // The simulated round trip is so long that a node would otherwise share little.
		d.sharing = combine.Limits{
			Calls: 256, Bytes: commandBytesMax, Requests: 256, WindowMin: 1, WindowMax: 1,
		}
	}
	d.start(d.install, d.submitters)
	d.event, d.pauseMax = "the start", plainPause
	d.until(d.allReady)
}

// anyEvents draws the features, and three events.
func (d *drill) anyEvents() {
	r := d.random
	d.begin(features{
		submitters: r.Pick(5, 16, 256), commandTicks: r.Pick(1, 4), snapshotTicks: r.Pick(0, 1000),
		freezes: r.Chance(1, 2), digests: r.Chance(1, 2), imported: r.Chance(1, 2),
		shares: r.Chance(2, 3),
	})
	events := []struct {
		name string
		run  func()
	}{
		{"a steady load", d.steadyLoad},
		{"a handover", d.handOver},
		{"a shutdown", d.shutDown},
		{"a hung primary", d.hang},
		{"a lost disk", d.replaceDisk},
	}
	for _, i := range r.Perm(len(events))[:3] {
		d.event, d.pauseMax = events[i].name, plainPause
		events[i].run()
		d.settle()
	}
}

// runDrill plays a script, in which no event may take longer than patience.
func runDrill(t *testing.T, seed uint64, patience time.Duration, script func(*drill)) {
	t.Helper()
	var d drill
	app := &application{
		open: d.open, foundsOnSnapshots: true, patienceTicks: int(patience / tick),
		operation: func(c *client) func() { return func() { d.submit(c) } },
	}
	blocked := inBubble(t, func(t *testing.T) {
		d.simulation = newSimulation(t, app, seed, &counts{})
		defer d.end()
		defer d.recoverDefect()
		script(&d)
		d.resting = true
		d.finish()
	})
	require.Empty(t, d.failure, "%+v", d.features)
	require.False(t, blocked)
	t.Logf("%+v: %d commands, %d of them in shared requests", d.features, d.counts.commands,
		d.counts.combined)
}

func TestCommandsGoOnWithSlowMachines(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	first, count := Seeds(t, 24)
	for seed := first; seed-first < count; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			runDrill(t, seed, 90*time.Second, (*drill).anyEvents)
		})
	}
}

// Under load, a peer has a newer checkpoint each time that the new disk asks it again. A snapshot
// is thus of use only if the new disk waits for it.
func TestANewDiskOutwaitsFrozenSnapshotsThatAreAllSilent(t *testing.T) {
	t.Parallel()
	silences := longtest.Size([]int{1, 5, 7, 9, 10, 11, 14, 20, 23, 33, 55}, []int{10})
	for _, seconds := range silences {
		silence := time.Duration(seconds) * time.Second
		for _, seed := range []uint64{0, 22, 34, 36} { // All but the first starve if turns never grow.
			t.Run(fmt.Sprint(silence, "/seed=", seed), func(t *testing.T) {
				t.Parallel()
				runDrill(t, seed, 3*silence+15*time.Second, func(d *drill) {
					d.begin(features{
						submitters: 16, commandTicks: 4, snapshotTicks: int(silence / tick),
						freezes: true, digests: true, shares: true,
					})
					d.steadyLoad()
					d.event = "a lost disk"
					d.replaceDisk()
					d.settle()
				})
			})
		}
	}
}

func TestARangeOfSeedsIncludesBothEnds(t *testing.T) {
	t.Parallel()
	first, count, err := parseSeeds("100..199")
	require.NoError(t, err)
	require.Equal(t, []uint64{100, 100}, []uint64{first, count})
	for _, text := range []string{"7", "9..3", "-1..3", "1..x"} {
		_, _, err := parseSeeds(text)
		require.ErrorContains(t, err, "expected FIRST..LAST")
	}
}
