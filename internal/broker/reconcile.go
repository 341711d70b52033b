package broker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// The metadata decides which partitions exist, and every node must host a replica of each. Starting
// and stopping replicas does I/O, so it cannot happen while the metadata executes an op. A
// background task follows the executed metadata instead.

// pollBytes limits the messages in the reply to a poll, unless a single batch is larger. It bounds
// the memory that one consumer takes.
const pollBytes = 4 << 20

// reconcile starts and stops the replicas of partitions to match the executed metadata, until the
// context ends. It runs whenever the metadata changes. It also runs periodically while work is
// left: a replaced disk is catching up, a feature level must be stored or reported, or new
// partitions wait for space. It returns an error if a group cannot be hosted. The process must then
// end, or that group would silently lack a replica.
func (b *Broker) reconcile(ctx context.Context) error {
	for {
		var pause time.Duration
		if b.runtime.Rejoining() || b.levelDue || len(b.postponed) > 0 {
			pause = groups.RejoinPause
		}
		if b.env.Clock.Wait(ctx, b.meta.changed, pause); ctx.Err() != nil {
			return nil
		}
		if err := b.applyChanges(ctx); err != nil {
			return err
		}
	}
}

// applyChanges starts, updates and stops partitions for the metadata's changes since the last call.
// It also records a newly proposed feature level, and tells the runtime when a replaced disk has
// the metadata again. Finally it publishes the op up to which the partitions match the metadata.
// While new partitions are postponed, it publishes only that the running partitions have their
// current options.
func (b *Broker) applyChanges(ctx context.Context) error {
	taken, err := b.takeChanges(ctx)
	if err != nil {
		return nil // The node is stopping.
	}
	b.levelDue, err = b.holdLevel(*b.meta.levels.Load())
	if err != nil {
		return err
	}
	b.unclaimed = slices.DeleteFunc(b.unclaimed, func(id wire.GroupID) bool {
		return id <= taken.last
	})
	if taken.restored {
		if err := b.runtime.Rejoin(taken.last); err != nil {
			return err
		}
		if !b.runtime.Rejoining() {
			b.config.Log.Info("the replaced disk holds the metadata again", "groups", taken.last)
		}
	}
	b.noteExcess(taken.partitions)
	b.startsEmpty = !taken.catchingUp && len(b.postponed) == 0
	if err := b.registerOrPostpone(&taken); err != nil {
		return err
	}
	for _, change := range withLastDescriptions(taken.changes) {
		if err := b.applyChange(ctx, change, taken.op); err != nil {
			return err
		}
	}
	for _, id := range taken.gone {
		if err := b.removeGroup(ctx, id, taken.op); err != nil {
			return err
		}
	}
	b.meta.revisions.describedThrough.raise(taken.op)
	if len(b.postponed) > 0 {
		return nil
	}
	if !b.runtime.Rejoining() {
		b.hostedThrough.Store(&taken.op)
		b.runtime.Follow(taken.members)
	}
	b.meta.revisions.reconciledThrough.raise(taken.op)
	return nil
}

// withLastDescriptions replaces the partition's description in each change by the newest
// description in the list. No partition then runs with options that a later change in the list has
// replaced.
func withLastDescriptions(changes []metadata.Change) []metadata.Change {
	last := map[wire.GroupID]metadata.Group{}
	for _, change := range changes {
		if change.Kind != metadata.GroupRemoved {
			last[change.Group.ID] = change.Group
		}
	}
	for i := range changes {
		if change := &changes[i]; change.Kind != metadata.GroupRemoved {
			change.Group = last[change.Group.ID]
		}
	}
	return changes
}

// registerOrPostpone prepares the storage for the partitions that have been created. If the disk
// has no room for that, it postpones all changes of those partitions. The next call tries them
// again. The other changes stay in taken.changes, because a deletion may free the space.
func (b *Broker) registerOrPostpone(taken *groupChanges) error {
	waited := len(b.postponed) > 0
	taken.changes, b.postponed = append(b.postponed, taken.changes...), nil
	var created []metadata.Group
	isNew := map[wire.GroupID]bool{}
	for _, change := range taken.changes {
		if change.Kind == metadata.GroupCreated {
			created, isNew[change.Group.ID] = append(created, change.Group), true
		}
	}
	err := b.register(created, taken.members)
	if !errors.Is(err, storage.ErrFull) || errors.Is(err, superblock.ErrPoisoned) {
		return err
	}
	if !waited {
		b.config.Log.Warn("the disk is full; new partitions wait for space", "partitions", len(created))
	}
	taken.changes = slices.DeleteFunc(taken.changes, func(change metadata.Change) bool {
		if isNew[change.Group.ID] {
			b.postponed = append(b.postponed, change)
		}
		return isNew[change.Group.ID]
	})
	return nil
}

// register adds new partitions to the storage. They begin in an epoch (a set of voters) that the
// executed member list defines, so register stores that list first (R30). executed is nil if the
// members have never changed.
func (b *Broker) register(created []metadata.Group, executed *members.List) error {
	if len(created) > 0 && executed != nil {
		if err := b.runtime.StoreMembers(executed); err != nil {
			return err
		}
	}
	var configs []replica.GroupConfig
	for _, g := range created {
		configs = append(configs, b.runtime.GroupConfig(g.ID, policyOf(g.Options)))
	}
	if err := b.storage.Register(configs...); err != nil {
		return fmt.Errorf("host %d new groups: %w", len(created), err)
	}
	return nil
}

// groupChanges is what reconcile reads from the executed metadata in one round.
type groupChanges struct {
	// changes lists the partitions that were created, changed or removed, in order.
	changes []metadata.Change
	// op is the last executed op.
	op wire.Op
	// partitions is the number of partitions as of op.
	partitions int
	// last is the highest group that was ever created.
	last wire.GroupID
	// members is the list of the cluster's nodes as of op. It is nil if that list has never changed.
	members *members.List
	// restored is set if this node's disk was replaced by an empty one, and the node has now fetched
	// the metadata from its peers.
	restored bool
	// catchingUp is set if the changes may be old, so that a created partition may already have
	// data.
	catchingUp bool
	// gone are deleted groups that still have data on the disk.
	gone []wire.GroupID
}

// takeChanges collects the changes from the metadata. It also finds the deleted groups whose files
// an earlier boot has left on the disk. A group on the disk whose number is above the last created
// one is kept, because the metadata has not executed its creation yet.
//
// Errors: the context ends.
func (b *Broker) takeChanges(ctx context.Context) (now groupChanges, err error) {
	err = b.meta.do(ctx, func() {
		machine, host := b.meta.machine, b.meta.group.Host()
		now.changes, now.op = machine.TakeChanges(), host.Sessions().Op()
		now.partitions = machine.Partitions()
		now.last, now.catchingUp = machine.LastGroup(), b.catchingUp()
		now.restored, now.members = b.runtime.Restored(), host.ExecutedMembers()
		for _, id := range b.unclaimed {
			if _, exists := machine.Group(id); !exists && id <= now.last {
				now.gone = append(now.gone, id)
			}
		}
	})
	return now, err
}

func (b *Broker) applyChange(ctx context.Context, change metadata.Change, op wire.Op) error {
	id := change.Group.ID
	switch change.Kind {
	case metadata.GroupCreated:
		b.config.Log.Debug("partition created", "group", id, "stream", change.Group.Stream,
			"topic", change.Group.Topic, "partition", change.Group.Partition)
		g := b.newGroup(id)
		b.partitionUpdater(ctx, change.Group, op)(&g.retention)
		g.retention.topic = b.sizes.add(change.Group, &g.retention.counters)
		if b.startsEmpty {
			g.runtime.Place()
		}
		return b.startReplica(g, policyOf(change.Group.Options), b.newPartition(change.Group))
	case metadata.GroupRemoved:
		b.config.Log.Debug("partition removed", "group", id)
		return b.removeGroup(ctx, id, op)
	case metadata.GroupChanged:
		b.updatePartition(ctx, change.Group, op)
	}
	return nil
}

// policyOf returns a partition's durability policy, which is fixed at its creation. Messages and
// consumer offsets share one log, so that log is persisted if either must be. Topics of version 0
// ignore the option for offsets.
func policyOf(options topicconfig.TopicOptions) vsr.Policy {
	if options.Durability == topicconfig.Persisted ||
		options.Version > 0 && options.OffsetDurability == topicconfig.Persisted {
		return vsr.PolicyPersisted
	}
	return vsr.PolicyReplicated
}

func (b *Broker) newPartition(g metadata.Group) Machine {
	limit := pollBytes
	if b.meta.iggy.Load() {
		limit = wire.MaxBodyBytes - wire.HeaderBytes // Apache Iggy fills a frame.
	}
	return b.config.Machines.Partition(partition.Config{
		Stream: g.Stream, Topic: g.Topic, Partition: g.Partition, PollBytes: limit,
		Disk: b.env.Disk,
		Segments: segment.Config{
			Directory: datadir.Segments(g.ID), Group: g.ID,
			SegmentBytes: int64(g.Options.SegmentBytes), IndexBytes: 64 << 10,
		},
	})
}
