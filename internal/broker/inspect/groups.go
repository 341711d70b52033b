package inspect

import (
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// metadataGroup is the group that knows of all others.
const metadataGroup wire.GroupID = 0

// CheckBoot refuses snapshots and segments that are not what the record refers to, but accepts
// damage to a partition, which a node repairs. It changes nothing, and reads of segments only what
// a boot reads.
//
// Errors: [*checkpoint.MismatchError]; [*segment.LostError]; a foreign file; the disk's.
func CheckBoot(disk storage.Disk, record superblock.Record) error {
	gone := goneGroups(disk, record)
	for _, g := range record.Groups {
		if g.Group == datadir.Identity || gone(g.Group) {
			continue
		}
		found, err := checkpoint.Inspect(disk, datadir.Snapshots(g.Group), g.Group, g.VsrState)
		if err == nil {
			config := segment.DefaultConfig(datadir.Segments(g.Group), g.Group)
			err = segment.Check(disk, config, markOf(&found.Snapshot))
		}
		damage := checkpoint.IsDamage(err) || segment.IsDamage(err)
		if err != nil && (!damage || g.Group == metadataGroup) {
			return err
		}
	}
	return nil
}

// markOf is how far a snapshot's segments reach. Those of hosts say it in the machine's state,
// others beside it.
func markOf(s *checkpoint.Snapshot) segment.Mark {
	if s.Segments != nil {
		return *s.Segments
	}
	if mark, ok := partition.MarkOf(s.State); ok {
		return mark
	}
	return segment.Mark{}
}

// goneGroups tells the groups whose removal the checkpoint of the metadata covers. No boot hosts
// them, and their files go before their place in the superblock does. Without a checkpoint that
// can be read there are none: what is wrong with it is said of its own group.
func goneGroups(disk storage.Disk, record superblock.Record) func(wire.GroupID) bool {
	state, _ := record.Find(metadataGroup)
	found, err := checkpoint.Inspect(disk, datadir.Snapshots(metadataGroup), metadataGroup, state)
	machine := metadata.New(metadata.DefaultLimits())
	known := err == nil && machine.Restore(found.Snapshot.State) == nil
	return func(id wire.GroupID) bool {
		_, exists := machine.Group(id)
		return known && !exists && id != metadataGroup && id <= machine.LastGroup()
	}
}
