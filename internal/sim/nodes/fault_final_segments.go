package nodes

import (
	"path"
	"slices"
	"strings"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
)

// These kinds of final damage give a partition the wrong files, as a faulty restore or a
// misdirected write could. All checksums in those files are valid.

// writeTwin copies the checkpointed batches of a partition to a new disk, with one difference. If
// foreign is set, they belong to another group. Otherwise the first batch has another timestamp. It
// returns the paths of the segments, oldest first, or none if the process has no suitable
// partition.
func (p *process) writeTwin(foreign bool) (other *memdisk.Disk, names []string) {
	group, ok := p.partition()
	if !ok {
		return nil, nil
	}
	snapshot, _, ok := p.onlySnapshot(group)
	mark, marked := partition.MarkOf(snapshot.State)
	if !ok || !marked {
		return nil, nil
	}
	config := segmentConfig(group)
	own, _, err := segment.Open(p.Disk, config, mark)
	if foreign {
		config.Group++
	}
	other = memdisk.New(0)
	log, _, opened := segment.Open(other, config, segment.Mark{})
	if err == nil && opened == nil {
		opened = own.Scan(func(b segment.Batch) bool {
			if b.Offset == 0 && !foreign {
				b.Timestamp--
			}
			err = log.Append(b)
			return err == nil
		})
		err = multierr.Combine(err, log.Sync())
	}
	if err := multierr.Combine(err, opened); err != nil {
		p.s.fail(FailStorage, "process %d: %v", p.ID, err)
	}
	return other, segmentFiles(other, group)
}

// partition returns a partition that never deletes messages, and that has existed since the start.
func (p *process) partition() (wire.GroupID, bool) {
	i := slices.Index(p.s.plan.shape.workloads[:p.s.plan.initialGroups()], workload(partitionLog{}))
	return wire.GroupID(max(i, 0)), i >= 0 && !p.s.gone(wire.GroupID(i))
}

// segmentFiles returns the paths of a partition's segment files, oldest first.
func segmentFiles(d *memdisk.Disk, group wire.GroupID) (paths []string) {
	names, _ := d.List(datadir.Segments(group)) // After an error the list is empty.
	for _, name := range names {
		if path.Ext(name) == ".log" {
			paths = append(paths, path.Join(datadir.Segments(group), name))
		}
	}
	return paths
}

// forkSegments replaces the first segment, or all, by those of another history. It may remove their
// indexes too.
func (p *process) forkSegments() bool {
	chance := p.s.random.timing
	other, names := p.writeTwin(false)
	all, indexed := chance.Chance(1, 2), chance.Chance(1, 2)
	for i, name := range names {
		if (all || i == 0) && !p.overwrite(name, 0, other.Contents(name, false)) {
			return false
		}
		if !indexed {
			_ = p.Disk.Remove(strings.TrimSuffix(name, ".log") + ".index") // The last may have none.
		}
	}
	return len(names) > 0
}

// misdirectSegment overwrites the first half of a partition's first segment with that of another
// partition. A boot does not read those bytes, so only a poll can notice.
func (p *process) misdirectSegment() bool {
	other, names := p.writeTwin(true)
	return len(names) > 1 && p.s.plan.space.padding == 0 &&
		p.overwrite(names[0], 0, other.Contents(names[0], false)[:segmentBytes/2])
}

// hidesFirstMessage reports whether a poll for the partition's first message fails.
func (p *process) hidesFirstMessage() bool {
	group, _ := p.partition()
	_, err := p.hostOf(group).Query(uint32(protocol.CodePoll), pollBody(0, 1))
	return err != nil
}

// renumberPartition makes the next boot open a partition's directory under the next partition
// number.
func (p *process) renumberPartition() bool {
	group, ok := p.partition()
	if _, _, has := p.onlySnapshot(group); !ok || !has {
		return false
	}
	p.renumbered++
	return true
}
