package journal

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// witness is JournalBoot!Witness.
func (j *journal) witness(s *State) uint8 {
	switch {
	case !j.Erases:
		return 0
	case s.Rots > 0 && !s.StateSynced:
		return uint8(j.MaxBatch)
	}
	return s.Synced
}

// crash is JournalBoot!Crash: it takes what was in memory.
func (j *journal) crash(s *State) State {
	return State{
		Synced:  j.witness(s),
		WALDisk: s.WALDisk, WALCache: s.WALCache, Base: s.Base,
		SuperblockDisk: s.SuperblockDisk, SuperblockCache: s.SuperblockCache,
		SnapshotDisk: s.SnapshotDisk, SnapshotCache: s.SnapshotCache,
		Status:     Down,
		PrepareOKs: s.PrepareOKs, Owed: s.Owed, SentView: s.SentView, SentLogView: s.SentLogView,
		Adopted: s.Adopted, History: s.History, Committed: s.Committed, Released: s.Released,
		Crashes: s.Crashes + 1, Rots: s.Rots, Damages: s.Damages,
	}
}

// kill is JournalBoot!Kill: SIGKILL. The operating system keeps what it has, and a
// write under way may be cut short.
func (j *journal) kill(s *State, yield func(Action, State)) {
	yield(Action{Kind: Kill, Left: LeftNothing}, j.crash(s))
	if !j.canWrite(s) {
		return
	}
	batch := j.nextBatch(s)
	for _, left := range j.remains() {
		t := j.crash(s)
		t.WALCache[j.slot(batch.Sequence)] = batch.broken(left == LeftLegible)
		yield(Action{Kind: Kill, Left: left}, t)
	}
}

// remains says what a torn write can leave.
func (j *journal) remains() []Left {
	if j.Twin {
		return []Left{LeftTorn, LeftLegible}
	}
	return []Left{LeftTorn}
}

// powerLoss is JournalBoot!PowerLoss: each unsynced batch is kept, lost or torn, and
// of the changed files any may have reached the disk.
func (j *journal) powerLoss(s *State, yield func(Action, State)) {
	down := j.crash(s)
	if j.Policy == Replicated {
		for v := range down.Owed {
			down.Owed[v] &= s.BodiesSynced
		}
	}
	action := Action{Kind: PowerLoss, Slots: uint8(j.Slots)}
	for p := range j.Slots {
		action.Fate[p] = Kept
	}
	j.eachFate(&down, 0, false, action, func(a Action, t *State) {
		j.eachFile(s, a, t, yield)
	})
}

// eachFate decides what becomes of the slots from p on; torn says that some slot below
// is torn. Then the index of the torn ones may still be there (Twin).
func (j *journal) eachFate(
	s *State, p int, torn bool, a Action, visit func(Action, *State),
) {
	switch {
	case p == j.Slots:
		s.WALDisk = s.WALCache
		visit(a, s)
		return
	case s.WALCache[p] == s.WALDisk[p]:
		j.eachFate(s, p+1, torn, a, visit)
		return
	}
	kept := *s
	j.eachFate(&kept, p+1, torn, a, visit)
	lost := *s
	lost.WALCache[p] = s.WALDisk[p]
	a.Fate[p] = Lost
	j.eachFate(&lost, p+1, torn, a, visit)
	a.Fate[p] = Torn
	for _, left := range j.remains() {
		legible := left == LeftLegible
		if torn && legible != a.Legible { // All torn batches fare alike.
			continue
		}
		a.Legible = legible
		broken := *s
		broken.WALCache[p] = s.WALCache[p].broken(legible)
		j.eachFate(&broken, p+1, true, a, visit)
	}
}

// eachFile decides which of the changed superblock files, and whether the new snapshot,
// reached the disk. The state before the crash is s.
func (j *journal) eachFile(
	s *State, a Action, t *State, yield func(Action, State),
) {
	changed := scaffold.Where[uint8](len(s.SuperblockCache), func(k int) bool {
		return s.SuperblockCache[k] != s.SuperblockDisk[k]
	})
	for files := uint8(0); files < 4; files++ {
		if files&^changed != 0 {
			continue
		}
		a.Files = files
		for k := range t.SuperblockDisk {
			t.SuperblockDisk[k] = s.SuperblockDisk[k]
			if files&(1<<k) != 0 {
				t.SuperblockDisk[k] = s.SuperblockCache[k]
			}
		}
		t.SuperblockCache = t.SuperblockDisk
		a.Snapshot = false
		t.SnapshotDisk, t.SnapshotCache = s.SnapshotDisk, s.SnapshotDisk
		yield(a, *t)
		if s.SnapshotCache != s.SnapshotDisk {
			a.Snapshot = true
			t.SnapshotDisk, t.SnapshotCache = s.SnapshotCache, s.SnapshotCache
			yield(a, *t)
		}
	}
}

// decay is what can happen to the disk of a replica that is down.
func (j *journal) decay(s *State, yield func(Action, State)) {
	if int(s.Rots) < j.MaxRot {
		for p := range j.Slots {
			batch := &s.WALDisk[p]
			if *batch == s.WALCache[p] && !batch.Unreadable && batch.Sequence >= s.Base {
				j.rot(s, p, yield)
				j.misdirect(s, p, yield)
			}
		}
		j.erase(s, yield)
	}
	if int(s.Damages) < j.MaxDamage {
		j.damageSuperblock(s, yield)
		j.damageSnapshot(s, yield)
	}
}

// rot is JournalBoot!Rot: the batch in slot p becomes unreadable.
func (j *journal) rot(s *State, p int, yield func(Action, State)) {
	t := *s
	t.Rots++
	t.WALDisk[p] = s.WALDisk[p].broken(j.Twin)
	t.WALCache[p] = t.WALDisk[p]
	yield(Action{Kind: Rot, Number: uint8(p) + 1}, t)
}

// misdirect is JournalBoot!Misdirect: the write of the batch in slot p had gone to
// another slot, which shows it unless a younger one has been written there.
func (j *journal) misdirect(s *State, p int, yield func(Action, State)) {
	batch := s.WALDisk[p]
	if !j.Misdirects || j.slot(batch.Sequence) != p {
		return
	}
	for q := range j.Slots {
		there := s.WALDisk[q]
		if q == p || there != s.WALCache[q] {
			continue
		}
		t := *s
		t.Rots++
		t.WALDisk[p], t.WALCache[p] = Batch{}, Batch{}
		younger := there.Boot > batch.Boot ||
			there.Boot == batch.Boot && there.Sequence > batch.Sequence
		if !younger {
			t.WALDisk[q], t.WALCache[q] = batch, batch
		}
		yield(Action{Kind: Misdirect, Number: uint8(p) + 1, To: uint8(q) + 1}, t)
	}
}

// erase is JournalBoot!Erase: the batches from a synced one on vanish.
func (j *journal) erase(s *State, yield func(Action, State)) {
	for from := s.Base; j.Erases && from <= s.Synced; from++ {
		t := *s
		t.Rots++
		for p := range j.Slots {
			if s.WALCache[p].Sequence >= from {
				t.WALDisk[p], t.WALCache[p] = Batch{}, Batch{}
			}
		}
		yield(Action{Kind: Erase, Number: from}, t)
	}
}

// damageSuperblock is JournalBoot!DamageSuperblock: a file becomes unreadable.
func (j *journal) damageSuperblock(s *State, yield func(Action, State)) {
	for k, file := range s.SuperblockDisk {
		if file != s.SuperblockCache[k] || file.Sequence == 0 {
			continue
		}
		t := *s
		t.Damages++
		t.SuperblockDisk[k], t.SuperblockCache[k] = damagedSuperblock(), damagedSuperblock()
		yield(Action{Kind: DamageSuperblock, Number: uint8(k) + 1}, t)
	}
}

// damageSnapshot is JournalBoot!DamageSnapshot: the snapshot is gone.
func (j *journal) damageSnapshot(s *State, yield func(Action, State)) {
	if s.SnapshotDisk != s.SnapshotCache || s.SnapshotDisk == 0 {
		return
	}
	t := *s
	t.Damages++
	t.SnapshotDisk, t.SnapshotCache = 0, 0
	yield(Action{Kind: DamageSnapshot}, t)
}
