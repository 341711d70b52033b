package replicatetest

import (
	"context"
	"encoding/binary"
	"errors"
	"log/slog"
	"math/rand/v2"

	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/storage/memdisk"
	"github.com/viewstamp/viewstamp/impl/superblock"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/engine"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

const (
	clusterName = "replicatetest"
	// Small WAL files make a boot fast, and get reused within a run. They limit a command.
	walFileBytes, commandBytesMax = 128 << 10, 32 << 10
)

var (
	errCrashed = errors.New("the simulator has crashed it")
	ioQueues   = append(replica.Lanes(), replica.LaneData)
)

// node is a member of the cluster, across its boots and disks.
type node struct {
	sim  *simulation
	id   int
	disk *memdisk.Disk
	// replaced reports that the disk replaces a lost one, and that the node has not been ready since.
	replaced bool
	// boot is the latest one, which may be over.
	boot *boot
}

// boot is one incarnation of a node. It is the engine's event loop and network.
type boot struct {
	*node
	engine   *engine.Engine
	storage  *replica.Storage
	group    *groups.Group
	schedule groups.Schedule
	inbox    []groups.Event
	// machine is the state machine that the engine has made last.
	machine *replicaMachine
	// queued has the I/O queues whose next work is in the calendar.
	queued      map[replica.Lane]bool
	pausedUntil int
	cancel      context.CancelFunc
	// doomed reports that the process is dead, and that the simulator has yet to crash it.
	doomed, over bool
}

// format gives the node an empty disk.
func (n *node) format(replaces bool) {
	s := n.sim
	if n.disk != nil {
		n.disk.Discard()
	}
	n.disk = memdisk.New(s.random.Uint64())
	n.disk.KeepNoLog()
	state := groups.Identity{
		Cluster: clusterName, Replica: n.id, Replicas: len(s.nodes), Replaces: replaces,
	}.State()
	store, err := superblock.Format(n.disk, datadir.Superblock, state.Cluster, datadir.Log)
	if err == nil {
		err = errors.Join(datadir.PinLevel(n.disk, groups.LevelMax), store.Write(state))
	}
	if err != nil {
		s.failDefect("node %d cannot be formatted: %v", n.id, err)
	}
}

// start boots the node from its disk.
func (n *node) start() {
	s := n.sim
	if s.failed() {
		return
	}
	b := &boot{node: n, queued: make(map[replica.Lane]bool)}
	if err := b.open(); err != nil {
		s.failDefect("node %d cannot start: %v", n.id, err)
		return
	}
	n.boot = b
	ctx, cancel := context.WithCancel(context.Background())
	b.cancel = cancel
	for _, task := range b.engine.Tasks() {
		s.tasks.Spawn(func() {
			defer s.recoverDefect()
			b.check(task(ctx))
		})
	}
}

func (b *boot) open() (err error) {
	s := b.sim
	b.storage, err = replica.Open(b.disk, replica.Options{
		Cluster: wire.ClusterIDOf(clusterName), Incarnation: wire.Incarnation{Lo: s.random.Uint64() | 1},
		Log: wal.Config{FileBytes: walFileBytes, FilesMax: 1024}, DataLane: true,
	})
	if err != nil {
		return err
	}
	var seed [32]byte
	binary.LittleEndian.PutUint64(seed[:], s.random.Uint64())
	b.engine = engine.New(engine.Config{
		Config: groups.Config{
			Cluster: clusterName, Replica: wire.ReplicaID(b.id), Nodes: len(s.nodes), Tick: tick,
			Log: slog.New(slog.DiscardHandler),
		},
		Machine: b.newMachine, Host: replica.Config{Seed: s.random.Uint64(), Gather: true},
		BlockBytes: s.blockBytes, SnapshotSpacing: s.snapshotSpacing, Close: b.close,
		OnCall: func(c engine.Call) func([]byte, error) { return s.calls.begin(b, c) },
	}, b.storage, groups.Environment{
		Clock: s, Network: b, Disk: b.disk, Shard: func(wire.GroupID) groups.Shard { return b },
		Random: rand.NewChaCha8(seed), //nolint:forbidigo // It is seeded.
	})
	return b.engine.Start()
}

// check fails the run for an error that no injected fault explains.
func (b *boot) check(err error) {
	if err != nil && !b.doomed && !b.over {
		b.sim.failDefect("node %d has stopped: %v", b.id, err)
	}
}

// close serves a client's call of Node.Close. The node restarts later.
func (b *boot) close() error {
	b.engine.Stop(nil)
	b.doomed = true
	return nil
}

// stop ends the process. Its pending calls return when their clients next run.
func (b *boot) stop() {
	b.over = true
	b.engine.Stop(errCrashed)
	b.cancel()
	b.engine.Release()
	host := b.group.Host()
	b.sim.counts.transfers += int(host.Counters().Installed)
}

// crash stops the node unless it is down, and restarts it after a while.
func (n *node) crash(powerLoss bool) {
	s := n.sim
	if n.boot.over {
		return
	}
	n.boot.stop()
	n.disk.Inject(nil)
	s.counts.crashes++
	if powerLoss {
		s.counts.powerLosses++
		n.disk.PowerLoss(nil)
	} else {
		n.disk.Kill()
	}
	s.schedule.After(s.random.Skewed(300), n.start)
}

func (b *boot) ready() bool { return !b.over && b.engine.Status().Ready }

// running reports whether the node's event loop and disk make progress.
func (b *boot) running() bool {
	return !b.over && !b.doomed && b.sim.schedule.Now >= b.pausedUntil
}

func (b *boot) tick() {
	if !b.running() {
		return
	}
	b.storage.Tick()
	for _, g := range b.schedule.Due() {
		g.Tick()
	}
	if b.replaced && b.ready() && !b.engine.Runtime().Rejoining() {
		b.replaced = false
	}
}

// iterate is one iteration of the event loop. It then schedules the work of the disk.
func (b *boot) iterate() {
	s := b.sim
	if b.doomed && !b.over {
		b.crash(s.random.Chance(1, 2))
	}
	if !b.running() {
		return
	}
	events, host := b.inbox, b.group.Host()
	b.inbox = nil
	for i := range events {
		events[i].Handle()
	}
	for host.Busy() && !s.failed() {
		host.Work()
	}
	if view := int(host.Standing().LogView); view > s.view {
		s.counts.views++
		s.view = view
	}
	for _, queue := range ioQueues {
		if !b.queued[queue] && b.storage.Ready(queue) {
			b.queued[queue] = true
			s.schedule.After(s.diskTicks(queue), func() { b.work(queue) })
		}
	}
}

// work does the next job of an I/O queue.
func (b *boot) work(queue replica.Lane) {
	b.queued[queue] = false
	if !b.running() {
		return
	}
	done, err := b.storage.Work(queue)
	b.check(err)
	for _, completion := range done {
		if b.running() {
			b.group.Host().Complete(completion)
		}
	}
}

// Adopt implements groups.Shard.
func (b *boot) Adopt(g *groups.Group) {
	b.group = g
	b.schedule.Add(g)
}

// Drop implements groups.Shard. An engine never drops its group.
func (*boot) Drop(*groups.Group) {}

// Offer implements groups.Shard.
func (b *boot) Offer(e groups.Event) bool {
	if !b.over {
		b.inbox = append(b.inbox, e)
	}
	return !b.over
}

// Do implements groups.Shard. A task runs only between two iterations of the event loop.
func (*boot) Do(ctx context.Context, f func()) error {
	if ctx.Err() == nil {
		f()
	}
	return ctx.Err()
}

// Connected implements groups.Network. A crash is known at once, and a partition only in some runs.
func (b *boot) Connected(to wire.ReplicaID) bool {
	f, peer := &b.sim.faults, b.sim.nodes[to].boot
	broken := f.breaksConnections && (f.cut[b.id][to] || f.cut[to][b.id])
	return int(to) == b.id || peer != nil && !peer.over && !broken
}

// Send implements groups.Network. Each message passes through the codec.
func (b *boot) Send(to wire.ReplicaID, m wire.Message) bool {
	s := b.sim
	if b.over || b.doomed || !b.Connected(to) {
		return false
	}
	if s.faults.cut[b.id][to] || s.random.Chance(s.faults.lossPercent, 100) {
		return true
	}
	frame, peer := wire.Encode(m), s.nodes[to].boot
	s.counts.digest = s.counts.digest*31 + binary.LittleEndian.Uint64(frame) // It is a checksum.
	s.schedule.After(s.messageTicks(), func() {
		decoded, err := wire.Decode(frame)
		b.check(err)
		if err == nil && !peer.over {
			peer.engine.Runtime().Receive(wire.ReplicaID(b.id), decoded)
		}
	})
	return true
}
