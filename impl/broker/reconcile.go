package broker

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/segment"
	"github.com/viewstamp/viewstamp/impl/statemachine"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/statemachine/partition"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// pollBytes is how much a poll returns, unless a single batch is larger.
const pollBytes = 4 << 20

// reconcile starts and stops the replicas of partitions as the executed metadata has it, until
// the context is done. An error means that a group cannot be hosted here: the process ends,
// since it would be missing in that group's quorums without anybody noticing.
func (b *Broker) reconcile(ctx context.Context) error {
	for {
		var again time.Duration
		if b.runtime.Rejoining() || b.levelDue {
			again = groups.RejoinPause
		}
		if b.around.Clock.Wait(ctx, b.catalogue.changed, again); ctx.Err() != nil {
			return nil
		}
		if err := b.follow(ctx); err != nil {
			return err
		}
	}
}

// follow catches up with the metadata, once.
func (b *Broker) follow(ctx context.Context) error {
	now, err := b.look(ctx)
	if err != nil {
		return nil // The context has ended, and with it everything.
	}
	b.levelDue, err = b.holdLevel(*b.catalogue.levels.Load())
	if err != nil {
		return err
	}
	b.strangers = slices.DeleteFunc(b.strangers, func(id wire.GroupID) bool { return id <= now.last })
	if now.back {
		if err := b.runtime.Rejoin(now.last); err != nil {
			return err
		}
		if !b.runtime.Rejoining() {
			b.config.Log.Info("the replaced disk holds the metadata again", "groups", now.last)
		}
	}
	b.current = !now.catchingUp
	var created []replica.GroupConfig
	for _, change := range now.changes {
		if change.Kind == metadata.GroupCreated {
			created = append(created, b.runtime.GroupConfig(change.Group.ID, policyOf(change.Group.Options)))
		}
	}
	if err := b.storage.Register(created...); err != nil {
		return fmt.Errorf("host %d new groups: %w", len(created), err)
	}
	for _, change := range now.changes {
		if err := b.carryOut(ctx, change, now.op); err != nil {
			return err
		}
	}
	for _, id := range now.gone {
		if err := b.remove(ctx, id, now.op); err != nil {
			return err
		}
	}
	if !b.runtime.Rejoining() {
		b.followed.Store(&now.op)
	}
	b.catalogue.revisions.followed.raise(now.op)
	return nil
}

// outlook is what the metadata as it is executed here says of the groups.
type outlook struct {
	changes []metadata.Change
	// op is the last that was executed, last the highest group that there ever was.
	op   wire.Op
	last wire.GroupID
	// back says that a replaced disk has the metadata again.
	back bool
	// catchingUp says that the changes may be old ones.
	catchingUp bool
	// gone are groups that the disk has something of, and that exist no more.
	gone []wire.GroupID
}

// look asks the metadata. Groups that are gone but still on the disk were removed in an earlier
// boot. A number above the last is of a group that the metadata is yet to execute.
//
// Errors: the context ends.
func (b *Broker) look(ctx context.Context) (now outlook, err error) {
	err = b.catalogue.do(ctx, func() {
		machine, host := b.catalogue.machine, b.catalogue.group.Host()
		now.changes, now.op = machine.TakeChanges(), host.Sessions().Op()
		now.last, now.catchingUp = machine.LastGroup(), b.catchingUp()
		now.back = b.runtime.Restored()
		for _, id := range b.strangers {
			if _, exists := machine.Group(id); !exists && id <= now.last {
				now.gone = append(now.gone, id)
			}
		}
	})
	return now, err
}

func (b *Broker) carryOut(ctx context.Context, change metadata.Change, op wire.Op) error {
	id := change.Group.ID
	switch change.Kind {
	case metadata.GroupCreated:
		b.config.Log.Debug("partition created", "group", id, "stream", change.Group.Stream,
			"topic", change.Group.Topic, "partition", change.Group.Partition)
		g := b.newGroup(id)
		b.describer(ctx, change.Group)(&g.keeping)
		if b.current {
			g.runtime.Place()
		}
		return b.host(g, policyOf(change.Group.Options), b.newPartition(change.Group))
	case metadata.GroupRemoved:
		b.config.Log.Debug("partition removed", "group", id)
		return b.remove(ctx, id, op)
	case metadata.GroupChanged:
		b.keepAs(ctx, change.Group)
	}
	return nil
}

// policyOf is what acknowledgements of a partition promise. It is that of its creation.
func policyOf(options metadata.TopicOptions) vsr.Policy {
	if options.Durability == metadata.Persisted ||
		options.Version > 0 && options.OffsetDurability == metadata.Persisted {
		return vsr.PolicyPersisted
	}
	return vsr.PolicyReplicated
}

func (b *Broker) newPartition(g metadata.Group) statemachine.Machine {
	limit := pollBytes
	if b.catalogue.iggy.Load() {
		limit = wire.MaxBodyBytes - wire.HeaderBytes // Apache Iggy fills a frame.
	}
	return b.config.Machines.Partition(partition.Config{
		Stream: g.Stream, Topic: g.Topic, Partition: g.Partition, PollBytes: limit,
		Disk: b.around.Disk,
		Segments: segment.Config{
			Directory: datadir.Segments(g.ID), Group: g.ID,
			SegmentBytes: int64(g.Options.SegmentBytes), IndexBytes: 64 << 10,
		},
	})
}
