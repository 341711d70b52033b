package transfer

import (
	"fmt"
	"math/bits"

	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

// upTo is the set of the segments of ops 1 to n, as in [Replica.Segments].
func upTo(n uint8) uint8 { return 1<<(n+1) - 2 }

// intact is Transfer!Intact.
func (m *machine) intact(x *Replica) uint8 {
	if !m.Segments {
		return 0
	}
	return x.Segments | upTo(m.length[x.Executed])&^upTo(m.length[x.Snapshot])
}

// lacking is Transfer!Lacking: the segments of checkpoint e that x does not hold intact.
func (m *machine) lacking(x *Replica, e Entry) uint8 {
	if !m.Segments {
		return 0
	}
	return upTo(m.length[e]) &^ m.intact(x)
}

// obtainable is Transfer!Obtainable.
func (m *machine) obtainable(s *State) (set uint8) {
	for r := range m.N {
		if x := &s.Replicas[r]; x.live() {
			set |= m.intact(x)
		}
	}
	return set
}

// fetchSegment is Transfer!FetchSegment.
func (m *machine) fetchSegment(s *State, yield func(Action, State)) {
	for r := 0; r < m.N && m.Segments; r++ {
		x, wanted := &s.Replicas[r], uint8(0)
		if x.live() && !m.bug.NoSegmentRepair {
			wanted = m.lacking(x, x.Snapshot)
		}
		if x.Transfer.Stage == stageFetch {
			wanted |= m.lacking(x, x.Transfer.Target)
		}
		for set := wanted & m.obtainable(s); set != 0; set &= set - 1 {
			t := *s
			if m.bug.FetchReplacesSegments {
				t.Replicas[r].Segments = 0
			}
			t.Replicas[r].Segments |= set & -set
			yield(Action{FetchSegment, uint8(r), uint8(bits.TrailingZeros8(set))}, t)
		}
	}
}

// corruptSegment is Transfer!CorruptSegment.
func (m *machine) corruptSegment(s *State, yield func(Action, State)) {
	for r := 0; r < m.N && int(s.Crashes) < m.MaxCrash; r++ {
		x := &s.Replicas[r]
		for set := x.Segments & upTo(m.length[x.Snapshot]); set != 0; set &= set - 1 {
			t := *s
			t.Crashes++
			t.Replicas[r].Segments &^= set & -set
			yield(Action{CorruptSegment, uint8(r), uint8(bits.TrailingZeros8(set))}, t)
		}
	}
}

// segmentsHeld is Transfer!SegmentsHeld.
func (m *machine) segmentsHeld(s *State) error {
	lacking := 0
	for r := range m.N {
		lacking += bits.OnesCount8(m.lacking(&s.Replicas[r], s.Replicas[r].Snapshot))
	}
	if lacking > int(s.Crashes) {
		return fmt.Errorf("the checkpoints lack %d segments after %d faults", lacking, s.Crashes)
	}
	return nil
}

// allObtainable is Transfer!AllObtainable.
func (m *machine) allObtainable(s *State) bool {
	return scaffold.ForAll(m.N, func(r int) bool {
		return m.lacking(&s.Replicas[r], s.Replicas[r].Snapshot)&^m.obtainable(s) == 0
	})
}
