package wal

import (
	"errors"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// Need is what a group must do before the oldest file can go.
type Need struct {
	// Checkpoint: the file has an op above the group's checkpoint, with no flushed copy behind.
	Checkpoint bool
	// State: no flushed state record of the group lies behind the file.
	State bool
}

// Files returns how many files have batches.
func (l *Log) Files() int { return len(l.files) }

// Blocking says what keeps the oldest file, if it is not the only one: the groups that need a
// checkpoint at a later op than the one given, or a newer state record. The checkpoints are as in
// [Log.Release].
func (l *Log) Blocking(checkpoints map[wire.GroupID]wire.Op) map[wire.GroupID]Need {
	if len(l.files) < 2 {
		return nil
	}
	return l.needs(checkpoints)
}

// needs says what keeps the oldest file.
func (l *Log) needs(checkpoints map[wire.GroupID]wire.Op) map[wire.GroupID]Need {
	needs := map[wire.GroupID]Need{}
	oldest, next := l.files[0], l.files[1].first
	for group, op := range oldest.highest {
		if checkpoints[group] == Gone {
			continue
		}
		n := Need{
			Checkpoint: op > checkpoints[group] && !oldest.moved,
			State:      !l.stateSince(group, next),
		}
		if n != (Need{}) {
			needs[group] = n
		}
	}
	if oldest.moved {
		for _, x := range l.uncopied(oldest, checkpoints) {
			n := needs[x.group]
			n.Checkpoint = true
			needs[x.group] = n
		}
	}
	if oldest.marked {
		for group := range l.marked(checkpoints) {
			if checkpoints[group] != Gone && !l.stateSince(group, next) {
				n := needs[group]
				n.State = true
				needs[group] = n
			}
		}
	}
	return needs
}

// marked are the groups that a mark of doubt stands for, as long as they have no newer state
// record: all, those too of which the log has no record, since all that it had may be lost (R15).
func (l *Log) marked(checkpoints map[wire.GroupID]wire.Op) map[wire.GroupID]bool {
	groups := map[wire.GroupID]bool{}
	for group := range checkpoints {
		groups[group] = true
	}
	for _, f := range l.files {
		for group := range f.highest {
			groups[group] = true
		}
	}
	return groups
}

// Pressed says that the groups which keep the oldest file should be asked to let it go: half of the
// files or of the index are in use, or the disk has no room for more.
//
// Source: R17; spec/LogSpace.tla AsksOf.
func (l *Log) Pressed() bool {
	return 2*len(l.files) > l.config.FilesMax || 2*l.records > l.config.RecordsMax || l.starved
}

// Brimming says that prepares have begun their last file, or the last quarter of the index.
func (l *Log) Brimming() bool {
	return len(l.files) >= l.config.FilesMax || 4*l.records > 3*l.config.RecordsMax
}

// leaveOnlyFile goes on in a second file if the first takes most of the index, as state records and
// moves may: only a file with another behind it can go, and no prepare may find room to begin one.
// Without room on the disk it stays as it is.
//
// Source: R17; spec/LogSpace.tla, where a log that is full has two files at least.
func (l *Log) leaveOnlyFile() error {
	if len(l.files) > 1 || 4*l.records <= 3*l.config.RecordsMax {
		return nil
	}
	switch err := l.write(nil, 0, reservePrepare, wayCached); {
	case errors.Is(err, ErrFull):
		return nil
	case err != nil:
		return err
	}
	return l.Sync()
}

// Tight says that it is time for [Log.Move]. Soon no prepare will find room, though a quarter of
// the log is of no use: an op that a view change has cut is never covered if its group stays idle.
// Or not even a state record will: the file that is kept back for it is more than half full. The
// checkpoints are as in [Log.Release].
//
// Source: R17; spec/LogSpace.tla Tight.
func (l *Log) Tight(checkpoints map[wire.GroupID]wire.Op) bool {
	files := len(l.files)
	if files > l.config.FilesMax && 2*l.offset > l.config.FileBytes {
		return true
	}
	if l.starved && files > 1 { // The last spare must hold what is moved, and the state records.
		bytes, _ := l.needed(l.files[:1], checkpoints)
		if 2*bytes > l.config.FileBytes {
			return false
		}
	} else if !l.Brimming() {
		return false
	}
	return l.Sparse(checkpoints)
}

// Sparse reports that at least a quarter of the log is garbage, so moving the rest frees space.
// The checkpoints are as in [Log.Release].
//
// Source: R17; spec/LogSpace.tla Sparse.
func (l *Log) Sparse(checkpoints map[wire.GroupID]wire.Op) bool {
	files := len(l.files)
	bytes, records := l.needed(l.files, checkpoints)
	return 4*bytes <= 3*int64(files-1)*l.config.FileBytes && 2*records <= l.config.RecordsMax
}

// covered says that a file has no op above the checkpoints.
func (f *file) covered(checkpoints map[wire.GroupID]wire.Op) bool {
	for group, op := range f.highest {
		if op > checkpoints[group] {
			return false
		}
	}
	return true
}

// needed is what it would take to move files: their ops above the checkpoints, each once, and the
// newest state record of each group. A boot finds an op twice if a death came after its move.
//
// Source: R17; spec/LogSpace.tla NeededOps.
func (l *Log) needed(files []*file, checkpoints map[wire.GroupID]wire.Op) (int64, int) {
	bytes, records := int64(0), 0
	for _, f := range files {
		if f.moved || f.covered(checkpoints) {
			continue
		}
		for i := range f.bodies {
			b := &f.bodies[i]
			if b.id.Op <= checkpoints[b.group] || l.copied(f, named{b.group, b.id}) {
				continue
			}
			left := l.config.FileBytes - bytes%l.config.FileBytes
			size := int64(b.size) + 2*indexBytes
			if size > l.config.FileBytes/movesInFile { // It has a batch to itself.
				size = int64(batchSize(1, int(b.size)))
			}
			if size > left {
				bytes += left
			}
			bytes, records = bytes+size, records+1
		}
	}
	for group, state := range l.states {
		if checkpoints[group] != Gone {
			bytes, records = bytes+int64(batchSize(1, int(state.bytes))), records+1
		}
	}
	return bytes, records
}
