package coredrive

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/model/core"
)

const (
	// group is not the first group, which refuses to boot without its snapshot.
	group wire.GroupID = 1
	// never is more ticks than any run has.
	never = 1 << 20
	// backoffTicks is the longest wait of a timer that repeats.
	backoffTicks = 7
	// worksMax bounds the disk work of one flush. A run has a few ops, so more means a loop.
	worksMax = 1000
)

var (
	clusterID = wire.ClusterIDOf("coredrive")
	// timers make each retransmission due at once, and let no timeout end a view.
	timers = vsr.Timers{
		PrepareTicks: 1, CommitTicks: 1, ViewChangeTicks: 1, ProbeTicks: 1, RepairTicks: 1,
		HeartbeatTicks: never, ViewChangeStatusTicks: never, ProbeAttempts: never,
	}
)

// node is one host with its disk. Its methods that give an input do nothing once the cluster has
// reached its goal.
type node struct {
	*cluster

	// id is the replica.
	id int
	// disk has the WAL, the superblock and the snapshots.
	disk *memdisk.Disk
	// storage is nil while the process is down.
	storage *replica.Storage
	// host is nil while the process is down.
	host *replica.Host
	// boots counts the starts of the process.
	boots uint64
	// kernel counts the starts of the machine.
	kernel uint64
	// flips counts the corrupted bytes.
	flips int
	// done are the completions that the host has not got yet.
	done []replica.Completion
}

// model returns the judge's state of the replica.
func (n *node) model() *core.Replica { return &n.state.Replicas[n.id] }

// Send implements replica.Network.
func (n *node) Send(_ wire.GroupID, to wire.ReplicaID, m wire.Message) {
	if p, is := m.(*wire.Prepare); is {
		n.checksums[nameOf(&p.Header)] = p.Header.Checksum
	}
	n.network = append(n.network, &packet{Message: m, from: n.id, to: int(to)})
}

// Reply implements replica.Network. No client waits.
func (*node) Reply(*wire.Reply) {}

// HasBacklog implements replica.Network.
func (*node) HasBacklog(wire.ReplicaID) bool { return false }

func nameOf(h *wire.PrepareHeader) Name { return Name{core.Op(h.Op), core.View(h.View)} }

func (n *node) format() {
	n.disk = memdisk.New(uint64(n.id))
	n.disk.KeepNoLog()
	must(replica.Format(n.disk, clusterID))
}

func (n *node) kill() {
	n.disk.Kill()
	if n.storage != nil {
		_ = n.storage.Close() // It fails, because its files have died with the process.
	}
	n.storage, n.host, n.done = nil, nil, nil
}

func (n *node) discard() {
	n.kill()
	n.disk.Discard()
}

// boot starts the process as a server does. fresh is set at the first boot of a new cluster.
func (n *node) boot(fresh bool) {
	n.boots++
	options := replica.Options{
		Cluster: clusterID, Incarnation: wire.Incarnation{Lo: n.boots, Hi: uint64(n.id)},
		Kernel: wire.Uint128{Lo: n.kernel}, SkipSync: n.run.Replicated,
	}
	options.Log.FileBytes, options.Log.RecordsMax = 128<<10, 1<<10 // A small WAL boots quickly.
	var err error
	n.storage, err = replica.Open(n.disk, options)
	must(err)
	n.host, err = replica.NewHost(n.config(fresh), n.storage, statemachine.NewRegister(), n, n)
	must(err)
	n.host.EnablePreVote()
	if n.run.Defect != defectNoSeal {
		n.host.EnableSeals()
	}
}

func (n *node) config(fresh bool) replica.Config {
	config := replica.Config{
		GroupConfig: replica.GroupConfig{
			Group: group, Replica: wire.ReplicaID(n.id), ReplicaCount: n.run.Replicas, Fresh: fresh,
			Members: n.members,
		},
		Timers: timers, Sessions: replica.DefaultSessions(), Core: n.run.defects(),
		CheckpointOps: -1, // The run decides when a checkpoint is taken.
		NoPreflight:   true, RecordChoices: true,
		OnEvent: func(e vsr.Event) {
			if e.Action != vsr.EventRefuse {
				n.validate(record.Event(n.id, e))
			}
		},
	}
	config.Sessions.Capacity = 4
	if n.run.Replicated {
		config.Policy = vsr.PolicyReplicated
	}
	if n.run.Checkpoints {
		config.Suffix = 1 // Otherwise every message has the whole log, and no transfer is needed.
	}
	return config
}

func (n *node) awake() bool { return n.host != nil && !n.over() }

// work does one piece of an I/O queue's work, and holds back its completions. It reports whether
// there was any.
func (n *node) work(queue replica.Queue) bool {
	if !n.awake() || !n.storage.Ready(queue) {
		return false
	}
	done, err := n.storage.Work(queue)
	must(err)
	n.done = append(n.done, done...)
	return true
}

// workOff does all the work of an I/O queue, and holds back its completions.
func (n *node) workOff(queue replica.Queue) { n.repeat(func() bool { return n.work(queue) }) }

// complete gives the host its oldest completion, or else lets it execute. It reports whether the
// host had anything to do.
func (n *node) complete() bool {
	switch {
	case !n.awake():
		return false
	case len(n.done) > 0:
		done := n.done[0]
		n.done = n.done[1:]
		n.host.Complete(done)
	case n.host.Busy():
		n.host.Work()
	default:
		return false
	}
	return true
}

// flush finishes all the work of the disk.
func (n *node) flush() {
	n.repeat(func() bool {
		return n.complete() || slices.ContainsFunc(replica.Queues(), n.work)
	})
}

// sync finishes the work of the WAL, such as reads and syncs. It does nothing if that would store a
// prepare or a log, which is a step of its own.
func (n *node) sync() {
	if r := n.model(); r.Tip == r.Log && len(r.Filling) == 0 && r.Pending.Kind == 0 {
		n.repeat(func() bool {
			return n.complete() || n.work(replica.WALQueue) || n.work(replica.SegmentQueue)
		})
	}
}

func (n *node) repeat(work func() bool) {
	for i := 0; work(); i++ {
		if i == worksMax {
			n.fail("the disk of r%d works without end", n.id)
		}
	}
}

// tick lets time pass until the host sends a wanted message, or each of its timers has run out.
func (n *node) tick(wanted filter) {
	from := len(n.network)
	for i := 0; i < backoffTicks && n.awake() && !slices.ContainsFunc(n.network[from:], wanted); i++ {
		n.host.Tick()
	}
}

// receive delivers the wanted packets of all times to the host, the oldest first.
func (n *node) receive(wanted filter) {
	for _, p := range n.network {
		if p.to == n.id && wanted(p) {
			n.deliver(p)
		}
	}
}
