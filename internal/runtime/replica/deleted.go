package replica

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/internal/storage/witness"
	"github.com/viewstamp/viewstamp/internal/util/wake"
)

// A deleted group leaves records in the WAL, files of its own and an entry in the superblock. None
// of this data can be removed immediately. Another group, the owner, records which groups exist; in
// a server that is the metadata group. A boot restarts the owner from its checkpoint, and so starts
// the deleted group again if that checkpoint is older than the deletion. The data is therefore
// removed only after a checkpoint of the owner covers the deletion.

// deletion records a deleted group whose data may still be on the disk.
type deletion struct {
	owner wire.GroupID
	// op is an op of the owner's log at which the group no longer exists.
	op wire.Op
	// swept is set once the removal of the files has begun.
	swept bool
	// files is the number of WAL files that must still be released before no record of the group
	// remains. It is 0, for unknown, until swept is set and the group's last record is appended.
	files int
}

// Forget marks the group id as deleted. op is the op of the deletion, in the log of the group
// owner. The deleted group's host, if it had one, must be closed. The I/O queues still report the
// work that is in flight for it.
//
// Mutant replica_gone_too_early releases the log before the owner's checkpoint covers the deletion.
func (s *Storage) Forget(id, owner wire.GroupID, op wire.Op) {
	s.unrepaired.drop(id)
	s.mu.Lock()
	if g := s.groups[id]; g != nil {
		g.deleted = true
	}
	delete(s.groups, id)
	delete(s.records, id)
	if _, known := s.gone[id]; !known {
		s.gone[id] = deletion{owner: owner, op: op}
	}
	s.mu.Unlock()
	s.walQueue.allowRelease()
}

// Unclaimed lists the unclaimed groups in ascending order: those with data on the disk that have no
// host and were not passed to [Storage.Forget]. Each will either get a host or prove to be deleted.
func (s *Storage) Unclaimed() []wire.GroupID {
	ids := datadir.Groups(s.Groups())
	s.mu.Lock()
	defer s.mu.Unlock()
	ids = slices.DeleteFunc(slices.AppendSeq(ids, maps.Keys(s.records)), func(id wire.GroupID) bool {
		_, gone := s.gone[id]
		return gone || s.groups[id] != nil
	})
	slices.Sort(ids)
	return slices.Compact(ids)
}

// goneTicks is how often the owner of deleted groups is asked for a checkpoint that covers the
// deletions, so that their space is freed even on an idle node.
const goneTicks = 256

// requestOwnerCheckpoints periodically asks for the checkpoints that deletions wait for.
func (s *Storage) requestOwnerCheckpoints() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ticks++
	if s.ticks%goneTicks != 0 {
		return
	}
	for _, d := range s.gone {
		if owner := s.groups[d.owner]; owner != nil && owner.released < d.op {
			owner.blocking.Checkpoint = true
		}
	}
}

// collectDeleted finds the deleted groups whose deletion a checkpoint of the owner covers. bases
// has, for each group, the op up to which the WAL may release its records. For each group that it
// finds, collectDeleted sets that op to wal.Gone, which releases all records. It returns the groups
// among them whose files are not being removed yet. The caller holds s.mu.
func (s *Storage) collectDeleted(bases map[wire.GroupID]wire.Op) (sweep []wire.GroupID) {
	for id, d := range s.gone {
		owner := s.groups[d.owner]
		if owner == nil || owner.released < d.op {
			continue
		}
		bases[id] = wal.Gone
		if !d.swept {
			d.swept = true
			s.gone[id] = d
			sweep = append(sweep, id)
		}
	}
	slices.Sort(sweep)
	return sweep
}

// expireDeletions forgets each deleted group whose last record has left the WAL. released is the
// number of files that the WAL has just released. If the entries stayed in s.gone, memory and the
// time of each release would grow with every group that was ever deleted. The caller holds both the
// storage's lock and that of the WAL's queue.
func (s *Storage) expireDeletions(released int) {
	if len(s.gone) == 0 {
		return
	}
	queued := s.walQueue.waitingGroups()
	for id, d := range s.gone {
		switch {
		case !d.swept || queued[id]: // A record that waits for space may go into any later file.
		case d.files == 0:
			d.files = s.log.Files()
			s.gone[id] = d
		case d.files > released:
			d.files -= released
			s.gone[id] = d
		default:
			delete(s.gone, id)
		}
	}
}

// waitingGroups returns the groups with a record that is not appended yet. The caller holds the
// lock.
func (l *walQueue) waitingGroups() map[wire.GroupID]bool {
	l.collect()
	groups := map[wire.GroupID]bool{}
	for _, jobs := range [][]logJob{l.jobs, l.held} {
		for i := range jobs {
			groups[jobs[i].record.Group] = true
		}
	}
	return groups
}

// firstGroup is the metadata group in a server. It has a host from the start of each boot. Another
// group may have to wait for its host until the first group has replayed the op that created it.
const firstGroup wire.GroupID = 0

// holder returns the group that must act before the WAL can release the records of group id. That
// is the owner if the group is deleted, the first group if it has no host yet, and otherwise the
// group itself. The caller holds s.mu.
//
// Source: R17; spec/LogSpace.tla Kept.
func (s *Storage) holder(id wire.GroupID) *group {
	if d, gone := s.gone[id]; gone {
		return s.groups[d.owner]
	}
	return cmp.Or(s.groups[id], s.groups[firstGroup])
}

// isGone reports whether a group is deleted, so that nothing more is written for it.
func (s *Storage) isGone(g *group) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return g.deleted
}

func (l *stateQueue) sweep(groups []wire.GroupID) {
	if len(groups) == 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sweeping = append(l.sweeping, groups...)
	wake.Up(l.wake)
}

// sweep removes the files of deleted groups, and then their entries in the superblock. After a
// crash in between, the next boot finds the entries and repeats the removal.
func (s *Storage) sweep(groups []wire.GroupID) error {
	s.segmentQueue.running.Lock()
	defer s.segmentQueue.running.Unlock()
	for _, id := range groups {
		for _, directory := range []string{
			datadir.Segments(id), datadir.Snapshots(id), datadir.Incoming(id),
		} {
			if err := s.removeAll(directory); err != nil {
				return fmt.Errorf("remove group %d: %w", id, err)
			}
		}
		datadir.RemoveFolders(s.disk, id)
	}
	err := s.super.Drop(groups...)
	switch {
	case isFull(err):
		s.stateQueue.sweepLater(groups)
		s.askForSpace()
		return nil
	case err != nil:
		return fmt.Errorf("remove groups: %w", err)
	}
	return nil
}

// sweepLater requeues a removal that found the disk full, and pauses the queue.
func (l *stateQueue) sweepLater(groups []wire.GroupID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sweeping = append(groups, l.sweeping...)
	l.full = true
}

// removeAll durably removes the files in a directory. It spares the witness files, which describe
// the WAL of the whole node.
func (s *Storage) removeAll(directory string) error {
	names, err := s.disk.List(directory)
	names = slices.DeleteFunc(names, func(name string) bool {
		return witness.Owns(path.Join(directory, name))
	})
	if err != nil || len(names) == 0 {
		return err
	}
	for _, name := range names {
		if err := storage.RemoveIfExists(s.disk, path.Join(directory, name)); err != nil {
			return err
		}
	}
	return s.disk.SyncDir(directory)
}

// Close closes the host's files and frees its cached data. Do not use the host afterwards.
//
// Errors: disk errors. The files are closed anyway.
func (h *Host) Close() error {
	// Give back the host's share of node-wide resources: its place in the line for checkpoints, its
	// report of a full disk, and the memory of its buffered messages and cached prepares.
	h.leaveLine()
	h.endShortage()
	h.takeEarly()
	h.hold(0)
	h.trimStash(0)
	h.DropBodies()
	h.dropReadAhead(len(h.walReads.ahead))
	var err error
	if h.files.store != nil {
		err = h.files.store.Close()
	}
	if err := multierr.Combine(err, h.sessions.Machine().Close()); err != nil {
		return fmt.Errorf("close host of group %d: %w", h.config.Group, err)
	}
	return nil
}
