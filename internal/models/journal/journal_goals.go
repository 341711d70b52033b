package journal

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/model/explore"
)

// goals are situations that a search must meet: without them the invariants would
// hold for nothing. Those that the bounds do not allow are left out. That every action
// is taken is seen on the edges of the graph, not in its states.
func (j *journal) goals() []explore.Goal[State] {
	var goals scaffold.Goals[State]
	when := goals.Add
	booted := func(s *State) bool { return s.Crashes > 0 && s.Status == Running }
	promised := func(s *State) bool {
		return s.PrepareOKs != [ViewMax + 1]Entries{}
	}
	writes, crashes := j.MaxBatch > 0 && j.MaxAhead > 0, j.MaxCrash > 0
	ops, views := j.MaxOp > 0 && writes && crashes, j.MaxView > 0 && writes && crashes

	when(ops, "Acknowledged", promised)
	when(views, "VotedLogView", func(s *State) bool { return s.SentLogView > 0 })
	when(ops, "KeptAcrossCrash", func(s *State) bool {
		return booted(s) && promised(s) && (!s.InDoubt || j.Policy == Replicated)
	})
	when(views, "WALAheadOfSuperblock", func(s *State) bool {
		return booted(s) && s.LogView > s.Superblock.LogView
	})
	when(crashes && writes && !j.Twin && (j.MaxOp > 0 || j.MaxView > 0), "CutInDoubt",
		func(s *State) bool { return booted(s) && s.InDoubt && s.Rots == 0 })
	when(views && j.MaxRot > 0 && !j.Twin, "LogLost", func(s *State) bool { return s.LogLost })
	when(crashes && j.MaxDamage > 0 && (views || j.Checkpoints && ops), "Damaged",
		func(s *State) bool { return s.Damages > 0 && s.Status != Down })
	when(crashes && j.MaxDamage > 0 && !j.Mirror && views, "Refused",
		func(s *State) bool { return s.Status == Refused })
	when(ops && j.Checkpoints, "Checkpointed", func(s *State) bool {
		return s.Superblock.Checkpoint > 0
	})
	when(ops && j.Checkpoints && j.MaxBatch > 1, "ReleasedAcrossCrash", func(s *State) bool {
		return booted(s) && s.Released > 0
	})
	when(crashes && j.Twin && ops, "IndexOnly", func(s *State) bool {
		return slices.ContainsFunc(s.WALCache[:], func(b Batch) bool {
			return b.Unreadable && !b.Illegible
		})
	})
	return goals
}
