package recovery

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/process"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
	"github.com/viewstamp/viewstamp/internal/storage/overlay"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// Survivor is the data directory of a stopped node.
type Survivor struct {
	Name string
	// Files is the directory, which cannot be written.
	Files datadir.OwnReadOnly

	storage *replica.Storage
	// record is the superblock as it was found, and identity is its entry that identifies the node.
	record   superblock.Record
	identity superblock.VsrState
	members  memberlist.Stored
	// isBlank is the result of [Survivor.blank].
	isBlank bool
	memory  memory
}

// Groups returns the groups of which the directory has a replica.
func (s *Survivor) Groups() []wire.GroupID { return datadir.Groups(s.record.Groups) }

// Copy is one directory's copy of one group: its checkpoint and its log.
type Copy struct {
	replica.Remains
	From *Survivor
}

// Survivors are the data directories that are left of one cluster. The zero value has none.
type Survivors struct {
	All     []*Survivor
	Cluster wire.ClusterID

	open []io.Closer
	// witnesses has an entry for each group that [Survivors.Replay] has read.
	witnesses map[wire.GroupID]witnesses
}

// Add locks a directory, and runs the recovery of its WAL in memory. It refuses a directory with a
// higher feature level than levelMax.
func (v *Survivors) Add(name string, levelMax uint8) error {
	if err := datadir.Check(name, os.O_RDONLY); err != nil {
		return err
	}
	lock, err := process.LockDirectory(name)
	if err != nil {
		return err
	}
	v.open = append(v.open, lock)
	shared, err := process.ExcludeOtherHosts(name, false)
	if err != nil {
		return err
	}
	v.open = append(v.open, shared)
	all, err := storage.OpenReadOnly(name)
	if err != nil {
		return err
	}
	files := datadir.OwnReadOnly{ReadOnly: all}
	disk := overlay.New(files)
	v.open = append(v.open, files, disk)
	level, _ := datadir.Level(disk) // superblock.Read reports the same error.
	outcome, err := superblock.Read(disk, datadir.Superblock, datadir.Log)
	if err := cmp.Or(err, datadir.CheckLevel("it", level, levelMax)); err != nil {
		return err
	}
	found, _ := outcome.(superblock.Present) // Else replica.Open says what is wrong.
	// The ID 1 is a placeholder for a directory without a readable superblock. replica.Open needs a
	// nonzero ID to get as far as reporting that fault.
	v.Cluster = cmp.Or(v.Cluster, found.Record.Cluster, wire.ClusterID{Lo: 1})
	if len(v.All) > 0 && cmp.Or(found.Record.Cluster, v.Cluster) != v.Cluster {
		return fmt.Errorf("it belongs to another cluster than %s: omit one", v.All[0].Name)
	}
	s := &Survivor{Name: name, Files: files, record: found.Record}
	s.identity, _ = found.Record.Find(datadir.Identity)
	s.members, _ = memberlist.Read(disk) // A directory whose list is corrupt may still have its logs.
	for _, other := range v.All {
		if a, b := s.members.List, other.members.List; a != nil && b != nil && a.Contradicts(b) {
			return fmt.Errorf("it belongs to another cluster of the same name than %s: omit one",
				other.Name)
		}
	}
	// All writes go to the overlay, in memory, so any nonzero incarnation will do. New WAL files are
	// small, and the limits are high enough for any node's WAL.
	s.storage, err = replica.Open(disk, replica.Options{
		Cluster: v.Cluster, Incarnation: wire.Incarnation{Lo: ^uint64(0)},
		Log: wal.Config{FileBytes: 64 << 10, FilesMax: 1 << 20, RecordsMax: 1 << 30}, Salvage: true,
	})
	if err == nil {
		err = s.readMemory(disk)
	}
	if err == nil {
		s.isBlank = s.blank()
		v.All = append(v.All, s)
	}
	return err
}

// Close unlocks the directories.
func (v *Survivors) Close() {
	for _, c := range slices.Backward(v.open) {
		_ = c.Close() // Nothing was written.
	}
}

// Replay passes the copies of a group to the function replay, best first, until that function
// accepts one. An error of that function marks the copy as corrupt. Like a view change, Replay
// prefers the latest log view and then the longest log (R12). The other copies supply the ops that
// this log has lost. persisted says whether the group's durability policy is persisted.
//
// Replay reports whether a copy was usable. The note is text to append to the group's line in the
// report for the operator. It names the copies that are corrupt, and the ops that the chosen copy
// lacks and another copy had.
func (v *Survivors) Replay(
	group wire.GroupID, persisted bool, replay func(Copy) error,
) (usable bool, note string) {
	var copies []Copy
	corrupt := map[*Survivor]bool{}
	passOver := func(from *Survivor, err error) {
		corrupt[from] = true
		note += fmt.Sprintf("; the copy in %s is corrupt (%v)", from.Name, err)
	}
	for _, from := range v.All {
		if remains, found, err := from.storage.Salvage(group); err != nil {
			passOver(from, err)
		} else if found {
			copies = append(copies, Copy{remains, from})
		}
	}
	slices.SortStableFunc(copies, func(a, b Copy) int {
		return cmp.Or(cmp.Compare(b.LogView, a.LogView), cmp.Compare(b.Last, a.Last),
			cmp.Compare(b.Snapshot.Prepare.Op, a.Snapshot.Prepare.Op))
	})
	for i := range copies {
		// complete may substitute another directory's checkpoint. If replay rejects that one, only the
		// other directory is marked, and this copy is tried again.
		for !corrupt[copies[i].From] {
			c := v.complete(group, copies[i], copies, corrupt)
			if err := replay(c); err != nil {
				passOver(c.From, err)
				continue
			}
			v.noteWitnesses(group, persisted, corrupt)
			return true, note + v.leftBehind(group, copies, i)
		}
	}
	v.noteWitnesses(group, persisted, corrupt)
	return false, note
}

// Next returns the prepare that follows executed in a copy's log. It takes the body from any
// directory, and returns nil if none has it intact. The checksum of executed is zero if no op has
// been executed yet or if that op was skipped. The parent checksum is then not compared.
func (v *Survivors) Next(group wire.GroupID, c *Copy, executed wire.PrepareID) *wire.Prepare {
	for _, from := range v.All {
		p, err := from.storage.Read(group, c.Log[executed.Op+1])
		if err == nil && (executed.Checksum.IsZero() || p.Header.Parent == executed.Checksum) {
			return p
		}
	}
	return nil
}

// LostOps returns the text of a report for a log that ends before a missing op.
func LostOps(missing, last wire.Op) string {
	return fmt.Sprintf("; LOST: ops %d to %d, because op %[1]d has no copy", missing, last)
}
