package diskeval

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/diskimage"
	"github.com/viewstamp/viewstamp/internal/tla/eval"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// A real batch has records of several groups, and a place of Disk has one record. For example,
// batch 7 has ops 3 and 4 of our group, and batch 8 only records of others. They become three
// places: two prepares and a mark. This file makes such places, and a whole state from them.

// place is one place of the WAL in Disk.
type place struct {
	health diskimage.Health
	// batch is nil for a place that the node has not written.
	batch *diskimage.Batch
	// record is nil for a mark.
	record *diskimage.Record
	// opensNoHole makes the boot ignore the commit number of a prepare.
	opensNoHole bool
}

// layout is the disk of one group, in the terms of Disk.
type layout struct {
	places []place
	// ends has the last place of each batch, by its sequence number.
	ends map[int]int
	// witness is a place.
	witness int
	// copies has the view in each copy of the superblock.
	copies [2]int
	// snapshot is the last prepare that the newest intact snapshot covers. It is zero if that snapshot
	// is older than the reference, because no boot goes back behind its superblock.
	snapshot wire.Checksum
	// reference is the op of the snapshot that the superblock refers to.
	reference wire.Op
	// cache identifies the page cache of the next boot.
	cache uint64
}

// layoutOf maps a disk to Disk.
func layoutOf(d *Disk, group wire.GroupID) *layout {
	l := &layout{ends: map[int]int{}, reference: d.Image.Referenced(group), cache: d.Cache}
	if newest := d.Image.NewestSnapshot(group); newest.Op >= l.reference {
		l.snapshot = newest.Checksum
	}
	oldest := d.Fates[0].Sequence
	if recorded := d.Image.BatchIn(diskimage.BeginningPath); 0 < recorded && recorded < oldest {
		// An older record of the first batch makes the released files look deleted.
		l.places, l.ends[oldest-1] = []place{{health: diskimage.Empty}}, 1
	}
	for _, f := range d.Fates {
		l.places = append(l.places, placesOf(f, group)...)
		l.ends[f.Sequence] = len(l.places)
	}
	l.places = append(l.places, place{health: d.Fates[len(d.Fates)-1].HealthBehind(d.Image)})
	l.witness = l.ends[d.Image.BatchIn(diskimage.WitnessPath)]
	for k, name := range diskimage.Superblocks {
		entry, intact := diskimage.EntryOf(d.Image[name], group)
		if l.copies[k] = int(entry.View); !intact {
			l.copies[k] = maxView + 1 // Damaged.
		}
	}
	return l
}

// lacksSnapshot reports whether a fault has destroyed the snapshot that the superblock refers to.
func (l *layout) lacksSnapshot() bool { return l.snapshot.IsZero() && l.reference > 0 }

// placesOf returns the places of one batch.
func placesOf(f diskimage.Fate, group wire.GroupID) (places []place) {
	for i := range f.Records {
		if f.Records[i].Group == group {
			places = append(places, place{health: f.Of[i], batch: f.Batch, record: &f.Records[i]})
		}
	}
	if len(places) == 0 {
		return []place{{health: f.Health, batch: f.Batch}}
	}
	return places
}

// down returns the state in which a node with that disk is down.
func (t *text) down(l *layout) eval.State {
	s := t.initial(len(l.places) + 1)
	empty := t.At(s[t.variable("cache")], eval.Int(1))
	var boots []string
	var cells []eval.Value
	var before *diskimage.Batch
	parent, since := 0, 1
	for _, p := range l.places {
		if p.batch != nil && !slices.Contains(boots, p.batch.Boot) {
			boots = append(boots, p.batch.Boot)
		}
		if p.health.Legible() {
			cell := t.cell(p, len(boots), parent, l.ends[p.batch.Through])
			if t.changesCache(before, p.batch) {
				cell = t.With(cell, t.String("doubt"), eval.True)
			}
			if p.batch.Cache != l.cache && p.batch.Cache != diskimage.Sealed {
				since = len(boots) + 1
			}
			cells = append(cells, cell)
		} else {
			cells = append(cells, t.With(empty, t.String("health"), t.String(string(p.health))))
		}
		parent, before = len(boots), p.batch
	}
	wal := t.Sequence(append(cells, empty)...)
	s[t.variable("cache")], s[t.variable("disk")] = wal, wal
	s[t.variable("witness")] = eval.Int(l.witness)
	s[t.variable("witness_disk")] = eval.Int(l.witness)
	s[t.variable("copies")] = t.Sequence(eval.Int(l.copies[0]), eval.Int(l.copies[1]))
	s[t.variable("since")] = eval.Int(since)
	s[t.variable("snapshot")] = t.log(l.snapshot)
	// The superblock has only the op of its snapshot, and a boot reads only the length of reference.
	anyEntries := slices.Repeat([]eval.Value{t.entry(0)}, int(l.reference))
	s[t.variable("reference")] = t.Sequence(anyEntries...)
	s[t.variable("status")], s[t.variable("boot")] = t.String("down"), eval.Int(len(boots))
	return s
}

// changesCache reports whether a batch shows that reported writes may be missing before it.
func (t *text) changesCache(before, b *diskimage.Batch) bool {
	return t.replicated && before != nil && before.Boot != b.Boot && before.Cache != b.Cache &&
		before.Cache != diskimage.Sealed
}

// cell returns the content of a legible place.
func (t *text) cell(p place, boot, parent, through int) eval.Value {
	r := diskimage.Record{Kind: "mark"}
	if p.record != nil {
		r = *p.record
	} else if p.batch.Cache == diskimage.Sealed {
		r.Kind = "seal"
	}
	commit := t.prepares[r.Head].Commit
	if r.Kind == diskimage.State {
		commit = r.Base
	} else if p.opensNoHole {
		commit = 0
	}
	return t.Record([]eval.Field{
		{Name: "health", Value: t.String(string(p.health))},
		{Name: "kind", Value: t.String(string(r.Kind))},
		{Name: "boot", Value: eval.Int(boot)},
		{Name: "parent", Value: eval.Int(parent)},
		{Name: "through", Value: eval.Int(through)},
		{Name: "log_view", Value: eval.Int(int(r.LogView))},
		{Name: "log", Value: t.log(r.Head)},
		{Name: "commit", Value: eval.Int(int(commit))},
		{Name: "doubt", Value: eval.Bool(r.Untrusted || p.batch.Untrusted)},
		{Name: "doubtful", Value: t.Set(lists.Map(r.Doubtful, t.log)...)},
	}...)
}
