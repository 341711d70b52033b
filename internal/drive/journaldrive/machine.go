package journaldrive

import (
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/drive"
	model "github.com/viewstamp/viewstamp/internal/models/journal"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// Counts says how much was compared. A comparison that counted nothing showed nothing.
type Counts struct {
	// Edges are the distinct ones of the graphs, Steps those of all paths.
	Edges, Steps int
	// Recoveries are the boots that were compared, Refusals those of them that were refused.
	Recoveries, Refusals int
	// Batches are those written.
	Batches int
	// Snapshots are those that became durable, Releases those of the log, Moves the batches that
	// were written again so that the oldest could go.
	Snapshots, Releases, Moves int
	// Discards are the recoveries that had something to discard, Doubts those in doubt, Trusting
	// those whose log the code trusts and the spec does not (see doc.go).
	Discards, Doubts, Trusting int
}

var (
	cluster    = wire.ClusterID{Lo: 7}
	errStopped = errors.New("the process crashes here")
	// errFurther ends a path: from here on the code's log has more in it than the model's.
	errFurther = errors.New("the code's log goes further")
)

// Machine has the disk of the model's replica, and the code that works on it.
type Machine struct {
	Counts

	config   model.Config
	observer model.Observer
	maker    Maker
	disk     *memdisk.Disk
	log      Log
	super    *superblock.Store

	boot   Boot
	places [model.SlotsMax]place // Of the batch that each slot shows, or of the next one.
	behind place                 // Behind the last batch.
	next   uint8                 // The sequence of the next batch.
	// sequences are the model's, by the code's.
	sequences map[Sequence]uint8
	// pending is an update of the superblock that the model has begun.
	pending *superblock.VsrState
	wrote   memdisk.Operation // The first or last write that is of interest.
	stop    func(memdisk.Operation) *memdisk.Fault
	past    past
}

// NewMachine returns the machine of the model's initial state. An error is that of the first
// boot on an empty disk.
func NewMachine(c model.Config, maker Maker) (*Machine, error) {
	m := &Machine{sequences: map[Sequence]uint8{}}
	fileBytes := int64(batchBytes*(2*c.Slots+1) + bootBytes*(c.MaxCrash+2))
	if err := m.start(c, maker, fileBytes, m.openLog); err != nil {
		return nil, fmt.Errorf("start a machine: %w", err)
	}
	m.cut(1)
	return m, nil
}

// start formats an empty disk, and boots from it with open.
func (m *Machine) start(
	c model.Config, maker Maker, fileBytes int64, open func() (Found, error),
) (err error) {
	m.config, m.observer, m.maker, m.disk = c, model.NewObserver(c), maker, memdisk.New(1)
	m.boot = Boot{FileBytes: fileBytes, Kernel: 1, Persisted: c.Policy == model.Persisted}
	m.disk.Inject(m.watch)
	m.super, err = superblock.Format(m.disk, directorySuperblock, cluster)
	if err == nil {
		_, err = open()
	}
	return err
}

// watch sees every operation of the disk, and strikes where a process is to die.
func (m *Machine) watch(op memdisk.Operation) *memdisk.Fault {
	switch {
	case op.Kind != memdisk.OperationWrite || !strings.HasSuffix(op.Path, ".wal"):
	case op.Bytes == bootBytes+sectorBytes, op.Bytes == batchBytes+sectorBytes:
		m.wrote = op
	}
	if m.stop != nil {
		return m.stop(op)
	}
	return nil
}

// openLog opens the log at a new boot.
func (m *Machine) openLog() (Found, error) {
	m.boot.Number++
	m.wrote = memdisk.Operation{}
	log, found, err := m.maker(m.disk, m.boot)
	if err != nil {
		return Found{}, err
	}
	if m.wrote.Bytes != bootBytes+sectorBytes {
		return Found{}, fmt.Errorf("boot wrote %s, expected a batch of its own", m.wrote)
	}
	m.log = log
	m.behind = place{m.wrote.Path, m.wrote.Offset + bootBytes}
	return found, nil
}

// cut gives the slots from a sequence on the places that their next batches would take.
func (m *Machine) cut(from uint8) {
	m.next = from
	for s := from; int(s) <= m.config.Slots; s++ {
		m.places[s-1] = place{m.behind.path, m.behind.offset + int64(s-from)*batchBytes}
	}
}

// Follow takes the steps of a path of the model with m's configuration, from its initial state
// on. The error is a [*drive.Mismatch] where the code differs from the model.
func (m *Machine) Follow(path Path) error {
	if err := drive.Follow(path, &m.Steps, m.act); !errors.Is(err, errFurther) {
		return err
	}
	return nil
}

// failed returns the mismatch of an operation that the model expects to succeed, or nil if it did.
func failed(what string, err error) error {
	if err == nil {
		return nil
	}
	return drive.Differ(what, "success", err.Error())
}

// act does what an action does, from s to t.
func (m *Machine) act(a action, s, t *state) error {
	switch a.Kind {
	case model.WriteBatch:
		if mismatch := m.append(s.Queue); mismatch != nil {
			return mismatch
		}
		return m.read(t.BodiesWritten)
	case model.SyncWAL:
		return failed("sync", m.log.Sync())
	case model.WriteSuperblock:
		m.pending = stateOf(t.SuperblockNext)
	case model.SyncSuperblock:
		return m.writeSuperblock()
	case model.Kill:
		return m.kill(a, s)
	case model.PowerLoss:
		return m.powerLoss(a, s)
	case model.Rot:
		return m.rot(a, s)
	case model.Misdirect:
		return m.misdirect(a, s)
	case model.DamageSuperblock:
		return m.damageSuperblock(a)
	case model.Boot:
		return m.recover(s, t)
	case model.AppendPrepare, model.RepairPrepare, model.AppendOther,
		model.EnterView, model.Adopt, model.MirrorSuperblock:
		// In memory only; or part of the code's one call that SyncSuperblock makes.
	case model.TakeSnapshot, model.SyncSnapshot, model.RepeatState,
		model.Release, model.DamageSnapshot, model.Erase:
		return drive.Differ("action", a, "not driven")
	}
	return nil
}

// append appends the batch that the model makes of its queue.
func (m *Machine) append(records model.Records) error {
	sequence, err := m.log.Append(recordsOf(records, m.Batches+1)...)
	if err != nil {
		return failed("append", err)
	}
	m.Batches++
	if m.wrote.Bytes != batchBytes+sectorBytes || m.wrote.Offset != m.behind.offset {
		return drive.Differ("place of the batch", m.behind, m.wrote)
	}
	m.places[m.next-1], m.sequences[sequence] = m.behind, m.next
	m.behind.offset += batchBytes
	m.next++
	return nil
}

// read compares which bodies the log finds: by op and checksum, and no others (R3).
func (m *Machine) read(stored model.Entries) (found error) {
	model.EachLog(func(entry model.Log) {
		if entry == 0 || found != nil {
			return
		}
		body, err := m.log.Read(group, idOf(entry))
		if want := stored&(1<<entry) != 0; want != (err == nil) {
			found = drive.Differ(fmt.Sprintf("body of %v is stored", entry.Views()), want, err)
		} else if want && string(body) != string(bodyOf(entry)) {
			found = drive.Differ(fmt.Sprintf("body of %v", entry.Views()), "its own", "another")
		}
	})
	return found
}

func stateOf(s model.Superblock) *superblock.VsrState {
	return &superblock.VsrState{
		Cluster: cluster, ReplicaCount: 1, View: wire.View(s.View), LogView: wire.View(s.LogView),
	}
}

func (m *Machine) writeSuperblock() error {
	err := m.super.Write(superblock.GroupState{Group: group, VsrState: *m.pending})
	m.pending = nil
	return failed("superblock", err)
}

// breakOff writes the pending update until so many of its files have been replaced.
func (m *Machine) breakOff(files int) error {
	if m.pending == nil {
		return nil
	}
	if files == 2 {
		return m.writeSuperblock()
	}
	// Any operation from one rename to the next will do: they take turns.
	kinds := []memdisk.OperationKind{
		memdisk.OperationRename, memdisk.OperationCreate, memdisk.OperationWrite,
		memdisk.OperationSync,
	}
	at, seen := kinds[m.Steps%len(kinds)], 0
	m.stop = func(op memdisk.Operation) *memdisk.Fault {
		if op.Kind != at || path.Dir(op.Path) != directorySuperblock {
			return nil
		}
		if seen++; seen != files+1 {
			return nil
		}
		return &memdisk.Fault{Err: errStopped, Bytes: int(op.Bytes / 2)}
	}
	err := m.super.Write(superblock.GroupState{Group: group, VsrState: *m.pending})
	m.stop, m.pending = nil, nil
	if !errors.Is(err, errStopped) {
		return drive.Differ("superblock", errStopped, err)
	}
	return nil
}

// openSuperblock returns what the superblock says; refused if boot is.
func (m *Machine) openSuperblock() (s superblock.VsrState, refused bool, err error) {
	store, err := superblock.Open(m.disk, directorySuperblock, cluster)
	var unreadable superblock.Unreadable
	switch {
	case errors.As(err, &unreadable):
		return s, true, nil
	case err != nil:
		return s, false, fmt.Errorf("open the superblock: %w", err)
	}
	m.super = store
	s, _ = store.Record().Find(group)
	return s, false, nil
}

// flip makes a byte of a file unreadable.
func flip(d *memdisk.Disk, at place) error {
	return d.FlipBits(at.path, at.offset, 0xff)
}
