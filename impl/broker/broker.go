package broker

import (
	"context"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/clienttable"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/statemachine"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/statemachine/partition"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// Broker is one boot of a process: a replica of each group, and the way of clients to them. Its
// methods may be called from any goroutine.
type Broker struct {
	config  Config
	around  Surroundings
	cluster wire.ClusterID
	storage *replica.Storage

	// runtime hosts the groups. Start adds the first, and then only reconcile changes them.
	runtime *groups.Node
	// strangers are the groups that the boot found on the disk, as long as the metadata has not come
	// as far as their creation.
	strangers []wire.GroupID
	// followed is the op of the metadata whose groups are all hosted; nil until there is one.
	followed atomic.Pointer[wire.Op]
	// current says that the groups which are being hosted were created just now, and are empty.
	current bool
	// catalogue is what there is, of all streams and users.
	catalogue *catalogue
	connected connected
	// levelDue reports that reconcile has more to do for the feature level.
	levelDue bool
	// nonce tells this boot from others. It is below 2^32, and not 0.
	nonce uint64
	// started is the time of the boot.
	started uint64
	// iggy says that the data directory was formatted for the Iggy profile.
	iggy bool
}

// New returns a broker without groups, which takes messages and drops them. The storage is that of
// a directory with an [Identity].
func New(config Config, storage *replica.Storage, around Surroundings) *Broker {
	if config.Machines == nil {
		config.Machines = plain{}
	}
	runtime := groups.New(groups.Config{
		Cluster: config.Cluster, Replica: config.Replica, Nodes: len(config.Addresses),
		Tick: config.Tick, Deadline: config.Deadline, Rebalance: config.Rebalance,
		OnReply: config.OnReply, Log: config.Log,
	}, storage, groups.Environment{
		Clock: around.Clock, Network: around.Network, Disk: around.Disk, Random: around.Random,
		Shard: func(id wire.GroupID) groups.Shard { return runtimeShard{around.Shard(id)} },
	})
	around.Clock = runtime.Clock()
	b := &Broker{
		config: config, around: around, cluster: wire.ClusterIDOf(config.Cluster), storage: storage,
		runtime: runtime, catalogue: newCatalogue(around, config.Hashes),
	}
	b.iggy = FormattedForIggy(storage.Groups())
	b.started = around.Clock.Now()
	b.nonce = uint64(uint32(b.runtime.DrawClient().Lo))
	return b
}

// Start hosts the group that knows of the others. Call it once, before tasks and sessions.
//
// Errors: those of [replica.NewHost]; the process must end.
func (b *Broker) Start() error {
	if err := b.runtime.LoadLevel(); err != nil {
		return err
	}
	c := b.catalogue
	c.machine.SetFigures(b.figures)
	c.machine.OnRevise(c.revisions.note)
	c.group = b.newGroup(metadata.MetadataGroup)
	c.group.attendance = newAttendance(c.machine, b.config.ticks(b.config.MemberAbsence),
		b.config.ticks(unnumberedAbsence))
	if err := b.host(c.group, vsr.PolicyPersisted, b.config.Machines.Metadata(c.machine)); err != nil {
		return err
	}
	c.revisions.pending = nil
	b.strangers = b.storage.Strangers()
	c.executed(c.group.Host().Sessions().Op())
	return nil
}

// Tasks are what a broker does that nobody asks for. Each returns nil when its context ends, or
// when it is done for good; after an error the process must end.
func (b *Broker) Tasks() []func(context.Context) error {
	return []func(context.Context) error{b.reconcile, b.vouch, b.handOver, b.found}
}

// Receive takes a message of another process to its group's shard. Whoever owns the connection has
// verified the frame and its sender (R20).
func (b *Broker) Receive(from wire.ReplicaID, m wire.Message) { b.runtime.Receive(from, m) }

// Group returns a group that is hosted here, else nil.
func (b *Broker) Group(id wire.GroupID) *Group { return groupOf(b.runtime.Group(id)) }

// host starts a group's replica.
func (b *Broker) host(g *Group, policy vsr.Policy, machine statemachine.Machine) error {
	config := b.config.Host(g.id)
	config.GroupConfig = b.runtime.GroupConfig(g.id, policy)
	config.Confirm, config.Log = !b.current, b.config.Log
	config.Grows = grows
	_, describes := machine.(authorizer)
	onExecute, onRestore := config.OnExecute, config.OnRestore
	config.OnExecute = func(h *wire.PrepareHeader, answers []clienttable.Answer) {
		if onExecute != nil {
			onExecute(h, answers)
		}
		own := h.Client.IsZero() && h.Operation != wire.OperationBatch
		g.keeping.soon = g.keeping.soon || own // There may be more to drop.
		if own || describes {                  // The other nodes wait for this op.
			g.runtime.AnnounceSoon()
		}
		g.gate.executedView = h.View
		g.count(h)
		g.moved(h.Op)
	}
	config.OnRestore = func(id wire.PrepareID) {
		if onRestore != nil {
			onRestore(id)
		}
		if g.id == metadata.MetadataGroup {
			b.catalogue.revisions.restored(id.Op)
		}
		g.moved(id.Op)
	}
	g.query = g.checkedQuery(queryOf(machine))
	g.keeping.machine, _ = machine.(retainer)
	g.keeping.every = max(b.config.ticks(b.config.Retention), 1)
	return g.runtime.Start(config, machine)
}

// remove stops a group's replica, if it has one here, and gives up what is on the disk of it: the
// metadata knows from op on that it is gone. Nobody is told of it any more.
func (b *Broker) remove(ctx context.Context, id wire.GroupID, op wire.Op) error {
	if g := b.Group(id); g != nil {
		b.runtime.Unlist(id)
		var closed error
		if g.shard.Do(ctx, func() { closed = g.runtime.Close() }) != nil {
			return nil // The context has ended, and with it everything.
		}
		if closed != nil {
			return closed
		}
	}
	b.catalogue.revisions.groups.Delete(id)
	b.storage.Forget(id, metadata.MetadataGroup, op)
	return nil
}

// grows reports whether an operation adds data, so that a nearly full disk refuses it.
func grows(o wire.Operation) bool {
	return partition.Sends(o) || o == protocol.OperationCreateTopic ||
		o == metadata.OperationCreateTopic2 || o == protocol.OperationCreatePartitions
}
