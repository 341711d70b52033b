package consumergroups

import (
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/model/explore"
)

// goals are situations that a search must meet: without them the invariants would hold
// for nothing. Those that the bounds do not allow are left out.
func (m *machine) goals() []explore.Goal[State] {
	if m.MaxOp < 4 || m.N < 2 || m.Clients < 2 {
		return nil
	}
	var goals scaffold.Goals[State]
	add := goals.Add
	endedBy := func(k Kind) func(s *State) bool {
		return func(s *State) bool {
			return scaffold.Exists(s.LogLength, func(op uint8) bool {
				return s.Log[op].Kind == k && s.Ended>>(4*op)&0xe != 0
			})
		}
	}
	add(m.Capacity > 1, "TwoMembers", func(s *State) bool { return s.Group[1].Count == 2 })
	add(m.Capacity < m.Clients, "EvictedMember", endedBy(RegisterKind))
	add(m.Logouts, "LoggedOutMember", endedBy(LogoutKind))
	add(true, "Left", endedBy(LeaveKind))
	add(m.MaxPartitions > 0, "DealtAnewForPartitions", func(s *State) bool {
		return s.Group[1].Generation > 0 && int(s.Group[1].Partitions) != m.Partitions
	})
	add(m.MaxRestart > 0, "RestartedWithMembers", func(s *State) bool {
		return s.Restarts > 0 && s.Group[0].Count > 0 && s.Checkpoint.Group.Count > 0
	})
	return goals
}
