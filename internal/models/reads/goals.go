package reads

import (
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/model/explore"
)

// goals are situations that a search must meet: without them the invariants would hold
// for nothing. Those that the bounds do not allow are left out.
func (m *machine) goals() []explore.Goal[State] {
	if m.N < 3 || m.MaxOp == 0 || m.MaxView == 0 || m.MaxRead == 0 {
		return nil
	}
	var goals scaffold.Goals[State]
	add := goals.Add
	add(true, "AnsweredWithWhatItOwes", anyRead(func(_ *State, x *Read) bool {
		return x.Label == Linearizable && x.Floor > 0
	}))
	add(true, "WaitsForWhatItInherited", anyRead(func(s *State, x *Read) bool {
		return x.Label == Waiting && x.Index > s.CommitMax[x.At]
	}))
	add(true, "DeposedPrimaryHoldsARead", anyRead(func(s *State, x *Read) bool {
		// It owes an op that it has never heard of.
		return x.Label == Waiting && x.Floor > s.Log[x.At].Len
	}))
	add(true, "GivenUp", anyRead(func(_ *State, x *Read) bool { return x.Label == GivenUp }))
	add(true, "ConfirmedByAVoter", anyRead(func(s *State, x *Read) bool {
		return scaffold.Exists(m.N, func(r int) bool { // It has left the view since.
			return x.Confirmed&(1<<r) != 0 && s.View[r] > x.View
		})
	}))
	add(m.MaxRead > 1, "ReadAfterReadInANewView", anyRead(func(_ *State, x *Read) bool {
		return x.Label == Waiting && x.View > 0 && x.Seen > 0
	}))
	add(m.Asking, "BackupWaitsForTheIndex", anyRead(func(s *State, x *Read) bool {
		return x.Label == Indexed && x.Index > s.CommitMin[x.At]
	}))
	add(m.Asking, "IndexOutlivesItsView", anyRead(func(s *State, x *Read) bool {
		return x.Label == Indexed && s.View[x.At] > x.View
	}))
	add(m.Asking && m.Polls, "PollShowsAnAcknowledgedOp", anyRead(func(_ *State, x *Read) bool {
		return x.Label == Polled && x.Floor > 0
	}))
	add(m.Local, "OldLocalRead", anyRead(func(s *State, x *Read) bool {
		return x.Label == Serializable && x.Shown.Len < s.Acknowledged
	}))
	return goals
}

// anyRead returns the goal that some read satisfies is.
func anyRead(is func(s *State, x *Read) bool) func(s *State) bool {
	return func(s *State) bool {
		return scaffold.Exists(int(s.ReadCount), func(i int) bool { return is(s, &s.Reads[i]) })
	}
}
