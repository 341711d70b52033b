package reads

import (
	"cmp"
	"fmt"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/model/explore"
)

// invariants are those of Reads.tla, in the order of its cfgs. The comments of the
// module name the mutants that break each.
func (m *machine) invariants() []explore.Property[State] {
	return scaffold.Always([]scaffold.Invariant[State]{
		{"ReadFresh", readFresh},
		{"ReadOrder", readOrder},
		{"ReadReal", readReal},
		{"SerializablePrefix", serializablePrefix},
		{"RangeExact", rangeExact},
		{"NoStall", m.noStall},
	})
}

// eachRead visits the reads of a label, numbered from 1, until visit returns an error.
func (s *State) eachRead(label ReadLabel, visit func(i int, x *Read) error) error {
	for i := range int(s.ReadCount) {
		if x := &s.Reads[i]; x.Label == label {
			if err := visit(i+1, x); err != nil {
				return err
			}
		}
	}
	return nil
}

// eachLinearizable visits the reads of Reads!Linearizable.
func (s *State) eachLinearizable(visit func(i int, x *Read) error) error {
	return cmp.Or(s.eachRead(Linearizable, visit), s.eachRead(Polled, visit))
}

// readFresh is Reads!ReadFresh: a linearizable read shows what was acknowledged when it
// arrived.
func readFresh(s *State) error {
	return s.eachLinearizable(func(i int, x *Read) error {
		if x.Shown.Len < x.Floor {
			return fmt.Errorf("read %d shows the log up to op %d, but op %d was acknowledged "+
				"before it arrived", i, x.Shown.Len, x.Floor)
		}
		return nil
	})
}

// readOrder is Reads!ReadOrder: it shows what any linearizable read had shown.
func readOrder(s *State) error {
	return s.eachLinearizable(func(i int, x *Read) error {
		if x.Shown.Len < x.Seen {
			return fmt.Errorf("read %d shows the log up to op %d, but a read had shown op %d "+
				"before it arrived", i, x.Shown.Len, x.Seen)
		}
		return nil
	})
}

// readReal is Reads!ReadReal: a linearizable read shows committed ops only.
func readReal(s *State) error { return s.eachLinearizable(s.showsCommitted) }

// serializablePrefix is Reads!SerializablePrefix: so does a local read.
func serializablePrefix(s *State) error { return s.eachRead(Serializable, s.showsCommitted) }

func (s *State) showsCommitted(i int, x *Read) error {
	if !x.Shown.begins(s.Committed) {
		return fmt.Errorf("read %d shows %v, but the committed log is %v", i, x.Shown, s.Committed)
	}
	return nil
}

// rangeExact is Reads!RangeExact: a poll ends at the op that the primary has named.
func rangeExact(s *State) error {
	return s.eachRead(Polled, func(i int, x *Read) error {
		if x.Shown.Len != x.Index {
			return fmt.Errorf("poll %d shows the log up to op %d, but the primary has named op %d",
				i, x.Shown.Len, x.Index)
		}
		return nil
	})
}

// noStall is Reads!NoStall: a read that waits at a primary which a replication quorum
// follows, or at a backup of that view, can be answered, or a step brings it nearer.
func (m *machine) noStall(s *State) error {
	err := s.eachRead(Indexed, func(i int, x *Read) error {
		at := int(x.At)
		if s.Status[at] != Normal || s.View[at] != x.View || m.canAnswer(s, i-1) ||
			canExecute(s, at) || m.canReceivePrepare(s, at) ||
			s.CommitMax[at] < s.Commits[x.View] {
			return nil
		}
		return fmt.Errorf("read %d waits forever at backup %d for op %d", i, at, x.Index)
	})
	if err != nil {
		return err
	}
	return s.eachRead(Waiting, func(i int, x *Read) error {
		inView, moves := 0, false
		for r := range m.N {
			if s.Status[r] != Normal || s.View[r] != x.View {
				continue
			}
			inView++
			moves = moves || m.canConfirm(s, r, i-1) || m.canReceivePrepare(s, r)
		}
		at := int(x.At)
		if inView < m.replication() || moves || m.canAnswer(s, i-1) ||
			m.canAnswerIndex(s, i-1) || canExecute(s, at) || m.canCommit(s, at) {
			return nil
		}
		return fmt.Errorf("read %d waits forever at replica %d, which %d replicas of %d follow",
			i, at, inView, m.N)
	})
}
