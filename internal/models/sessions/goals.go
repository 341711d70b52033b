package sessions

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/model/explore"
)

// goals are situations that a search must meet: without them the invariants would hold
// for nothing. Those that the bounds do not allow are left out.
func (m *machine) goals() []explore.Goal[State] {
	if m.MaxRegister == 0 || m.MaxOp < 2 || m.MaxRequest == 0 {
		return nil
	}
	var goals scaffold.Goals[State]
	add := goals.Add
	add(true, "PositiveAnswerTaken", func(s *State) bool { return s.Confirmed[0] != 0 })
	add(m.Ring < m.MaxRequest && m.MaxOp > 2, "ReplyFellOutOfTheRing",
		m.anyRow(func(w *Row) bool { return w.Watermark > w.ReplyCount }))
	add(m.MaxRegister > 1, "SessionRebound",
		m.anyRow(func(w *Row) bool { return w.Session > w.Born }))
	add(m.MaxRegister > 1 && m.MaxOp > 2, "ReplayedAfterRebind",
		m.anyRow(func(w *Row) bool { return w.BoundWatermark > 0 }))
	add(m.MaxRegister > 1 && m.Shape == Numbered, "RefusedForEver", func(s *State) bool {
		return s.Refused[0] != 0
	})
	add(m.Clients > m.Capacity, "SessionEvicted", func(s *State) bool {
		return m.anyEnding(s, Evicted)
	})
	add(m.Logouts, "LoggedOut", func(s *State) bool { return m.anyEnding(s, LoggedOut) })
	add(m.Clients > m.Capacity, "ClientLearnsOver", func(s *State) bool {
		return s.Client[0].Phase == SessionOver
	})
	again := m.Shape == Numbered && m.MaxRegister > 1 && m.MaxOp > 2
	add(m.Clients > m.Capacity && again, "BornAgain",
		func(s *State) bool { // After an eviction: the outcome of what was open is unknown.
			return m.anyEnding(s, Evicted) && s.Client[0].Phase == On &&
				s.Client[0].Registration > 1 && s.Client[0].Born == s.Client[0].Session
		})
	add(m.MaxRestart > 0, "RestoredWithRows", func(s *State) bool {
		return s.Restarts > 0 && s.CommitMin[0] == s.CheckpointOp && s.CheckpointOp > 0 &&
			s.CheckpointTable.Rows != [slotsMax]Row{}
	})
	add(m.Misuse, "ForeignExecuted", func(s *State) bool {
		return m.executions(s, 1, 0) != 0
	})
	add(m.Intruders, "IdTaken", func(s *State) bool { return s.Client[0].Phase == Taken })
	add(m.Intruders, "IntruderHasARow",
		m.anyRow(func(w *Row) bool { return w.Owner == otherUser }))
	add(m.MaxCapacity > m.Capacity, "TableGrown", func(s *State) bool {
		return int(s.Table[0].Slots) > m.Capacity
	})
	twoSlots := m.Capacity > 1 && m.MaxOp > 2 || m.MaxCapacity > 1 && m.MaxOp > 3
	add(m.MaxCapacity > 0 && twoSlots && m.Clients > 1, "EvictedByResize", func(s *State) bool {
		return scaffold.Exists(int(s.LogLength), func(i int) bool {
			return m.at(s, i+1).Kind == ResizeKind && s.Ended[i] != 0
		})
	})
	return goals
}

// anyRow returns the goal that some replica has a matching row.
func (m *machine) anyRow(is func(w *Row) bool) func(s *State) bool {
	return func(s *State) bool {
		return scaffold.Exists(m.N, func(r int) bool {
			used := func(w Row) bool { return w.Client != 0 && is(&w) }
			return slices.ContainsFunc(s.Table[r].Rows[:], used)
		})
	}
}

// anyEnding reports whether some session ended for that reason.
func (m *machine) anyEnding(s *State, why Why) bool {
	is := func(bit int) bool { return endingAt(bit).Why == why }
	return scaffold.Exists(len(s.Ended), func(i int) bool {
		return slices.ContainsFunc(scaffold.Members(s.Ended[i]), is)
	})
}
