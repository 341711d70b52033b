package broker

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/clienttable"
	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/internal/detector"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/statemachine"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/statemachine/partition"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Broker is one boot of a process: a replica of each group, and the way of clients to them. Its
// methods may be called from any goroutine.
type Broker struct {
	config  Config
	around  Surroundings
	cluster wire.ClusterID
	storage *replica.Storage

	// groups maps an id to its *Group. Start changes it, and then reconcile alone; replaced and
	// strangers are theirs too.
	groups   sync.Map
	replaced replaced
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
	peers     peers
	clock     *clusterClock // It is also around.Clock.
	// heldLevel is the feature level that the data directory is pinned to. levelDue reports that
	// reconcile has more to do for it.
	heldLevel atomic.Uint32
	levelDue  bool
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
	clock := newClusterClock(around.Clock, &config)
	around.Clock = clock
	b := &Broker{
		config: config, around: around, cluster: wire.ClusterIDOf(config.Cluster), storage: storage,
		replaced:  replaced{upTo: groupsBefore(storage.Groups())},
		catalogue: newCatalogue(around, config.Hashes),
		clock:     clock,
	}
	b.iggy = FormattedForIggy(storage.Groups())
	b.started = around.Clock.Now()
	b.nonce = uint64(uint32(b.drawClient().Lo))
	b.peers.Detector = detector.New(config.Replica, len(config.Addresses))
	return b
}

// Start hosts the group that knows of the others. Call it once, before tasks and sessions.
//
// Errors: those of [replica.NewHost]; the process must end.
func (b *Broker) Start() error {
	level, err := datadir.Level(b.around.Disk)
	if err != nil {
		return fmt.Errorf("read the feature level: %w", err)
	}
	b.heldLevel.Store(uint32(level))
	c := b.catalogue
	c.machine.SetFigures(b.figures)
	c.machine.OnRevise(c.revisions.note)
	c.group = b.newGroup(metadata.MetadataGroup)
	c.group.attendance = newAttendance(c.machine, b.config.ticks(b.config.MemberAbsence),
		b.config.ticks(unnumberedAbsence))
	if err := b.host(c.group, vsr.PolicyPersisted, b.config.Machines.Metadata(c.machine)); err != nil {
		return err
	}
	b.peers.Start(detector.Times{
		Interval: c.group.timers.CommitTicks, Timeout: c.group.timers.HeartbeatTicks,
	})
	c.revisions.pending = nil
	b.strangers = b.storage.Strangers()
	c.executed(c.group.host.Sessions().Op())
	return nil
}

// Tasks are what a broker does that nobody asks for. Each returns nil when its context ends, or
// when it is done for good; after an error the process must end.
func (b *Broker) Tasks() []func(context.Context) error {
	return []func(context.Context) error{b.reconcile, b.vouch, b.handOver, b.found}
}

// Receive takes a message of another process to its group's shard. Whoever owns the connection has
// verified the frame and its sender (R20).
func (b *Broker) Receive(from wire.ReplicaID, m wire.Message) {
	b.peers.Heard(from)
	if relay, is := m.(*wire.Relay); is {
		b.receiveRelay(from, relay)
	} else {
		b.dispatch(from, m)
	}
}

// dispatch takes a message that a node has sent for this one, directly or by a relay.
func (b *Broker) dispatch(from wire.ReplicaID, m wire.Message) {
	if b.hearHeartbeat(from, m) {
		return
	}
	g := b.Group(m.GroupID())
	if g == nil {
		return // It does not exist here, or not yet: its sender sends again (R10).
	}
	e := Event{group: g}
	if request, ok := m.(*wire.Request); ok {
		e.asked = asked{request: request, from: from}
	} else {
		e.message = m
	}
	g.shard.Offer(e)
}

// Group returns a group that is hosted here, else nil.
func (b *Broker) Group(id wire.GroupID) *Group {
	found, _ := b.groups.Load(id)
	g, _ := found.(*Group)
	return g
}

func (b *Broker) newGroup(id wire.GroupID) *Group {
	return &Group{broker: b, id: id, shard: b.around.Shard(id), waiting: make(map[question]asked)}
}

func (b *Broker) groupConfig(id wire.GroupID, policy vsr.Policy) replica.GroupConfig {
	return replica.GroupConfig{
		Group: id, Replica: b.config.Replica, ReplicaCount: len(b.config.Addresses), Policy: policy,
		Fresh: b.replaced.fresh(id),
	}
}

// host starts a group's replica.
func (b *Broker) host(g *Group, policy vsr.Policy, machine statemachine.Machine) (err error) {
	config := b.config.Host(g.id)
	config.GroupConfig = b.groupConfig(g.id, policy)
	g.timers = cmp.Or(config.Timers, vsr.DefaultTimers())
	config.Confirm, config.Log = !b.current, b.config.Log
	config.Grows = grows
	config.Limits.Registers = cmp.Or(config.Limits.Registers, config.Limits.Pipeline,
		replica.DefaultLimits().Pipeline)
	_, describes := machine.(authorizer)
	onExecute, onRestore := config.OnExecute, config.OnRestore
	config.OnExecute = func(h *wire.PrepareHeader, answers []clienttable.Answer) {
		if onExecute != nil {
			onExecute(h, answers)
		}
		own := h.Client.IsZero() && h.Operation != wire.OperationBatch
		g.keeping.soon = g.keeping.soon || own // There may be more to drop.
		g.announces = g.announces || own || describes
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
	if g.host, err = replica.NewHost(config, b.storage, machine, b.around.Clock, g); err != nil {
		return err
	}
	g.shard.Adopt(g)
	b.groups.Store(g.id, g)
	return nil
}

// remove stops a group's replica, if it has one here, and gives up what is on the disk of it: the
// metadata knows from op on that it is gone. Nobody is told of it any more.
func (b *Broker) remove(ctx context.Context, id wire.GroupID, op wire.Op) error {
	if g := b.Group(id); g != nil {
		b.groups.Delete(id)
		var closed error
		if g.shard.Do(ctx, func() { closed = g.leave() }) != nil {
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
