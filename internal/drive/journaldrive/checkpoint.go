package journaldrive

import (
	"errors"
	"fmt"
	"math/bits"
	"path"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/drive"
	model "github.com/viewstamp/viewstamp/internal/models/journal"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

const directorySnapshots = "snapshots"

// Keeper is a [Machine] with snapshots, whose log is released. Each batch has a file of its own,
// so that a release of batches is one of files, and files are used again as the model's slots are.
type Keeper struct {
	Machine

	// pairings are those of the snapshots taken, by op.
	pairings [model.OpMax + 1]wire.PrepareID
	// newest is where the last batch lies.
	newest place
}

// NewKeeper returns the keeper of the model's initial state. An error is that of the first boot
// on an empty disk.
func NewKeeper(c model.Config, maker Maker) (*Keeper, error) {
	k := &Keeper{}
	if err := k.start(c, maker, batchBytes, k.open); err != nil {
		return nil, fmt.Errorf("start the checkpoint driver: %w", err)
	}
	return k, nil
}

func (k *Keeper) open() (found Found, err error) {
	k.boot.Number++
	k.log, found, err = k.maker(k.disk, k.boot)
	return found, err
}

// Follow takes the steps of a path of the model, as [Machine.Follow] does.
func (k *Keeper) Follow(path Path) error { return drive.Follow(path, &k.Steps, k.act) }

func (k *Keeper) act(a action, s, t *state) error {
	switch a.Kind {
	case model.WriteBatch:
		if mismatch := k.append(s); mismatch != nil {
			return mismatch
		}
		return k.read(t.BodiesWritten)
	case model.SyncWAL:
		return failed("sync", k.log.Sync())
	case model.WriteSuperblock:
		return k.pair(t.SuperblockNext)
	case model.SyncSuperblock:
		return k.paired(t)
	case model.SyncSnapshot:
		return k.snapshot(s)
	case model.Release:
		return k.release(s, t)
	case model.Kill:
		return k.kill(a, s)
	case model.PowerLoss:
		return k.powerLoss(a, s)
	case model.Boot:
		return k.recover(t)
	case model.AppendPrepare, model.RepairPrepare, model.AppendOther,
		model.EnterView, model.Adopt, model.MirrorSuperblock,
		model.TakeSnapshot, model.RepeatState:
		// In memory only; or part of the code's one call at the step that makes it durable.
	case model.Rot, model.Misdirect, model.DamageSuperblock,
		model.DamageSnapshot, model.Erase:
		return drive.Differ("action", a, "not driven")
	}
	return nil
}

// append appends the batch that the model makes of its queue. Both groups have a say in when its
// file may go: the other one by a state record in each batch.
func (k *Keeper) append(s *state) error {
	made := recordsOf(s.Queue, k.Batches+1)
	last := len(made) - 1
	size := len(made[last].Body)
	made[last] = record(kindState, otherGroup, wire.PrepareID{}, make([]byte, size))
	if _, err := k.log.Append(made...); err != nil {
		return failed("append", err)
	}
	k.Batches++
	name, offset, size64 := k.log.NewestPlace()
	k.newest = place{path.Join(directoryLog, name), offset}
	k.places[k.slot(s.Written+1)] = k.newest
	if offset != 0 || size64 != batchBytes {
		return drive.Differ("place of the batch", "a file of its own", k.newest)
	}
	return nil
}

// snapshotOf is the snapshot of the first ops of a log: its state are the log's views.
func snapshotOf(committed model.Log) checkpoint.Snapshot {
	return checkpoint.Snapshot{
		Cluster: cluster, Group: group, Prepare: idOf(committed), State: committed.Views(),
	}
}

// snapshot makes durable what the model has taken: all phases of a file in one.
func (k *Keeper) snapshot(s *state) error {
	id, err := checkpoint.Write(k.disk, directorySnapshots, snapshotOf(s.Committed))
	if err != nil {
		return failed("snapshot", err)
	}
	k.pairings[s.SnapshotCache] = id
	k.Snapshots++
	return nil
}

// pair begins an update of the superblock. It may name durable snapshots only.
func (k *Keeper) pair(next model.Superblock) error {
	k.pending = stateOf(next)
	if next.Checkpoint > 0 {
		k.pending.Checkpoint = k.pairings[next.Checkpoint]
		if k.pending.Checkpoint.IsZero() {
			return drive.Differ("checkpoint reference", next.Checkpoint, "no such snapshot is durable")
		}
	}
	return nil
}

// paired ends it, and removes the snapshots before.
func (k *Keeper) paired(t *state) error {
	if mismatch := k.writeSuperblock(); mismatch != nil {
		return mismatch
	}
	if t.Superblock.Checkpoint == 0 || t.SnapshotCache != t.Superblock.Checkpoint {
		return nil
	}
	op := wire.Op(t.Superblock.Checkpoint)
	return failed("remove snapshots", checkpoint.Clean(k.disk, directorySnapshots, op))
}

// release lets go of what the model lets go of: the code has one call for all that may go.
func (k *Keeper) release(s, t *state) error {
	const all = wire.Op(1 << 40)
	_, err := k.log.Release(map[wire.GroupID]wire.Op{
		group: wire.Op(s.Superblock.Checkpoint), otherGroup: all,
	})
	if err != nil {
		return failed("release", err)
	}
	k.Releases++
	if err := k.compareFiles(s, t); err != nil {
		return err
	}
	return k.readBut(t.BodiesWritten, s.Queue)
}

// compareFiles compares which of the batches in s have their files still, with what is live in t.
func (k *Keeper) compareFiles(s, t *state) error {
	names, err := k.disk.List(directoryLog)
	if err != nil {
		return failed("read the disk", err)
	}
	for n := s.Base; n <= s.Written; n++ {
		name := path.Base(k.places[k.slot(n)].path)
		if want, got := n >= t.Base, slices.Contains(names, name); want != got {
			return drive.Differ(fmt.Sprintf("batch %d is live", n), want, got)
		}
	}
	return nil
}

// readBut is read, but for the entries that are about to be written again: the model counts them
// as not stored yet.
func (k *Keeper) readBut(stored model.Entries, queue model.Records) error {
	for _, r := range queue.All[:queue.Count] {
		if r.Kind != model.Prepare {
			continue
		}
		stored &^= 1 << r.Entry
		if _, err := k.log.Read(group, idOf(r.Entry)); err == nil {
			stored |= 1 << r.Entry
		}
	}
	return k.read(stored)
}

// spare reads the file that the next batch will take.
func (k *Keeper) spare() ([]byte, error) {
	names, err := k.disk.List(directoryLog)
	if err != nil {
		return nil, failed("read the disk", err)
	}
	first := slices.IndexFunc(names, func(name string) bool {
		return strings.HasSuffix(name, ".spare")
	})
	if first < 0 {
		return make([]byte, batchBytes), nil
	}
	b, err := readBatch(k.disk, place{path.Join(directoryLog, names[first]), 0})
	if err != nil {
		return nil, failed("read the disk", err)
	}
	return b, nil
}

// kill ends the process. What is under way leaves what the model says of it.
func (k *Keeper) kill(a action, s *state) error {
	if mismatch := k.breakOff(shown(s, s.SuperblockCache)); mismatch != nil {
		return mismatch
	}
	if s.SnapshotCache != s.SnapshotDisk { // It can be seen, and its name is not durable.
		if mismatch := k.breakSnapshot(s, memdisk.OperationSyncDir); mismatch != nil {
			return mismatch
		}
	}
	if a.Left == model.LeftNothing {
		k.disk.Kill()
		return nil
	}
	before, mismatch := k.spare()
	if mismatch != nil {
		return mismatch
	}
	if mismatch := k.append(s); mismatch != nil {
		return mismatch
	}
	k.disk.Kill()
	return k.tear(a, s, k.newest, before)
}

// powerLoss ends the process and the kernel below it. A batch begins a file, which flushes the
// one before: only the newest batch can be lost ([Keepable]).
func (k *Keeper) powerLoss(a action, s *state) error {
	if mismatch := k.breakOff(bits.OnesCount8(a.Files)); mismatch != nil {
		return mismatch
	}
	if s.SnapshotCache != s.SnapshotDisk {
		if a.Snapshot {
			if mismatch := k.snapshot(s); mismatch != nil {
				return mismatch
			}
		} else {
			kinds := []memdisk.OperationKind{
				memdisk.OperationCreate, memdisk.OperationWrite, memdisk.OperationSync,
				memdisk.OperationRename,
			}
			if mismatch := k.breakSnapshot(s, kinds[k.Steps%len(kinds)]); mismatch != nil {
				return mismatch
			}
		}
	}
	fate := model.Kept
	if s.Written > 0 {
		fate = a.Fate[k.slot(s.Written)]
	}
	k.boot.Kernel++
	k.disk.PowerLoss(func(u memdisk.Unsynced) bool {
		if u.Kind != memdisk.UnsyncedSector || u.Path != k.newest.path {
			return true
		}
		return survives(fate, a.Legible, s.WALCache[k.slot(max(s.Written, 1))].Records, u.Sector)
	})
	return nil
}

func (k *Keeper) slot(sequence uint8) int { return (int(sequence) - 1) % k.config.Slots }

// breakSnapshot writes the snapshot that the model has taken up to an operation of a kind.
func (k *Keeper) breakSnapshot(s *state, kind memdisk.OperationKind) error {
	k.stop = func(op memdisk.Operation) *memdisk.Fault {
		if op.Kind != kind || !strings.HasPrefix(op.Path, directorySnapshots) {
			return nil
		}
		return &memdisk.Fault{Err: errStopped, Bytes: int(op.Bytes / 2)}
	}
	_, err := checkpoint.Write(k.disk, directorySnapshots, snapshotOf(s.Committed))
	k.stop = nil
	if !errors.Is(err, errStopped) {
		return drive.Differ("snapshot", errStopped, err)
	}
	return nil
}

// recover boots the code and compares what it finds with the model's state t.
func (k *Keeper) recover(t *state) error {
	k.Recoveries++
	said, refused, err := k.openSuperblock()
	if err != nil {
		return failed("boot", err)
	}
	if said.Cluster.IsZero() { // Nothing was ever said of the group.
		said.Cluster = cluster
	}
	found, err := checkpoint.Recover(k.disk, directorySnapshots, group, said)
	refused = refused || errors.As(err, new(*checkpoint.MismatchError))
	if want := t.Status == model.Refused; want != refused {
		return drive.Differ("boot is refused", want, refused)
	}
	if refused {
		k.Refusals++
		return nil
	}
	if err != nil {
		return failed("boot", err)
	}
	if want := wire.Op(t.SnapshotCache); found.Checkpoint.Op != want {
		return drive.Differ("checkpoint", want, found.Checkpoint.Op)
	}
	k.pairings[t.SnapshotCache] = found.Checkpoint
	if want := wire.Op(t.Superblock.Checkpoint); said.Checkpoint.Op != want {
		return drive.Differ("checkpoint reference", want, said.Checkpoint.Op)
	}
	report, err := k.open()
	if err != nil {
		return failed("boot", err)
	}
	return k.compare(t, said, found.Snapshot, report)
}

// compare compares what a boot has found of the log, on top of the snapshot's.
func (k *Keeper) compare(
	t *state, said superblock.VsrState, below checkpoint.Snapshot, found Found,
) error {
	l, err := k.replay(found.Records)
	if err != nil {
		return failed("replay", err)
	}
	l.Headers = slices.Concat(below.State, l.Headers[min(len(below.State), len(l.Headers)):])
	if mismatch := compareLog(t, l, uint8(said.View), uint8(said.LogView)); mismatch != nil {
		return mismatch
	}
	if mismatch := k.read(t.BodiesWritten); mismatch != nil {
		return mismatch
	}
	if found.Reasons != 0 {
		k.Discards++
	}
	if found.Doubt {
		k.Doubts++
	}
	return k.compareTrust(t, found.Doubt)
}
