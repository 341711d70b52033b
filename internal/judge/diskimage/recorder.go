package diskimage

import (
	"bytes"
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Write is one change of a disk that Disk.tla has a step for. Only one of its kinds is set.
type Write struct {
	// Batch is a batch that was appended to the WAL.
	Batch *Batch
	// Sync is a sync of the WAL.
	Sync bool
	// Copy is 1 or 2 if that copy of the superblock was replaced.
	Copy int
	// Superblock is the new content of that copy.
	Superblock []byte
	// Snapshot is the op of a snapshot that has got its name.
	Snapshot wire.Op
	// Group is the group of that snapshot.
	Group wire.GroupID
	// ReleasedThrough is the last batch of a WAL file that was released.
	ReleasedThrough int
}

// Recorder follows the writes of a node, across its boots. The zero value has seen none.
type Recorder struct {
	// live has the batches that are not released, oldest first.
	live []*Batch
	// released has the older batches, which a fault can bring back.
	released []*Batch
	// operations wait for the next call of Collect.
	operations []memdisk.Operation
}

// Watch makes the recorder see the operations of a disk.
func (r *Recorder) Watch(disk *memdisk.Disk) {
	disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
		if op.Kind != memdisk.OperationRead && op.Kind != memdisk.OperationOpen {
			r.operations = append(r.operations, op)
		}
		return nil
	})
}

// Collect returns the writes since its last call, in order. It reads their content from the disk,
// so call it before the node overwrites them: after each piece of disk work, and after a boot.
func (r *Recorder) Collect(disk *memdisk.Disk) (writes []Write) {
	for _, op := range r.operations {
		ofWAL, renames := path.Ext(op.Path) == ExtLive, op.Kind == memdisk.OperationRename
		switch {
		case ofWAL && op.Kind == memdisk.OperationWrite:
			if b := parseBatch(op.Path, disk.Contents(op.Path, false), int(op.Offset)); r.add(b) {
				writes = append(writes, Write{Batch: b})
			}
		case ofWAL && op.Kind == memdisk.OperationSync:
			writes = append(writes, Write{Sync: true})
		case ofWAL && renames && len(r.live) > 0 && r.live[0].File == op.Path:
			n := lists.Count(r.live, func(b *Batch) bool { return b.File == op.Path })
			writes = append(writes, Write{ReleasedThrough: r.live[n-1].Sequence})
			r.released, r.live = append(r.released, r.live[:n]...), r.live[n:]
		case renames && path.Ext(op.To) == ExtSnapshot:
			group, last := snapshotOf(read(disk.Clone(0), op.To)) // A clone records no read.
			writes = append(writes, Write{Snapshot: last.Op, Group: group})
		case renames && slices.Contains(Superblocks[:], op.To):
			writes = append(writes, Write{
				Copy:       1 + slices.Index(Superblocks[:], op.To),
				Superblock: slices.Clone(disk.Contents(op.To, false)),
			})
		}
	}
	r.operations = r.operations[:0]
	return writes
}

// add appends a batch to the live ones, and reports whether it is new. A boot writes its unsynced
// batches again, and it writes its mark over the batches that it has not adopted.
func (r *Recorder) add(b *Batch) bool {
	if b == nil {
		return false
	}
	if i := slices.IndexFunc(r.live, func(o *Batch) bool { return o.Sequence == b.Sequence }); i >= 0 {
		if bytes.Equal(r.live[i].bytes[:batchHeaderBytes], b.bytes[:batchHeaderBytes]) {
			return false
		}
		r.live = slices.Clone(r.live[:i])
	}
	r.live = append(r.live, b)
	return true
}

// Fates says what is left of each live batch in an image, oldest first.
//
// A boot ignores a released file unless the first live file is missing. In that case, the result
// begins with the oldest released file that a fault has brought back.
func (r *Recorder) Fates(m Image) []Fate {
	hasFile := func(b *Batch) bool { return m[b.File] != nil }
	batches := r.live
	if i := slices.IndexFunc(r.released, hasFile); i >= 0 && !hasFile(r.live[0]) {
		batches = slices.Concat(r.released[i:], r.live)
	}
	return lists.Map(batches, func(b *Batch) Fate { return b.FateIn(m) })
}

// Destroyed returns the records that a correct boot may fail to find. Those are the damaged ones,
// and all behind an unreadable batch that no later one records as synced.
func Destroyed(fates []Fate) (lost []Record) {
	ended := false
	for i, f := range fates {
		vouches := func(later Fate) bool { return later.Health.Legible() && later.Through >= f.Sequence }
		ended = ended || !f.Health.Legible() && !slices.ContainsFunc(fates[i:], vouches)
		for j, record := range f.Records {
			if ended || f.Of[j] != Whole {
				lost = append(lost, record)
			}
		}
	}
	return lost
}
