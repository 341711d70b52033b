package host

import (
	"fmt"
	"math/bits"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// The roles.
const Absent, backup, Primary = "absent", "backup", "primary"

// State is a state of Host.tla, variable by variable. Bit op of Stored stands for that op.
type State struct {
	Role                                                string
	Views, Head, Commit, Base, Released, Fill, Promised int
	Stored                                              uint16
	RecordBase, RecordHead                              int
	Damaged, Recorded, Untrusted                        bool
}

// Has reports whether the WAL stores an op.
func (s *State) Has(op int) bool { return s.Stored&(1<<op) != 0 }

func (s *State) used() int { return bits.OnesCount16(s.Stored) }

// holdsThrough is Host!HoldsThrough.
func (s *State) holdsThrough(last int) bool {
	return scaffold.ForAllIn(s.Base+1, last, s.Has)
}

func appendKey(dst []byte, s State) []byte {
	return append(dst, s.Role[0], byte(s.Views), byte(s.Head), byte(s.Commit), byte(s.Base),
		byte(s.Released), byte(s.Fill), byte(s.Promised), byte(s.Stored), byte(s.Stored>>8),
		byte(s.RecordBase), byte(s.RecordHead), scaffold.Flags(s.Damaged, s.Recorded, s.Untrusted))
}

// fields returns the variables, sorted by name.
func (s *State) fields() []scaffold.Field {
	n, b := strconv.Itoa, scaffold.Bool
	return []scaffold.Field{
		{Name: "base", Value: n(s.Base)},
		{Name: "commit", Value: n(s.Commit)},
		{Name: "damaged", Value: b(s.Damaged)},
		{Name: "fill", Value: n(s.Fill)},
		{Name: "head", Value: n(s.Head)},
		{Name: "promised", Value: n(s.Promised)},
		{Name: "record_base", Value: n(s.RecordBase)},
		{Name: "record_head", Value: n(s.RecordHead)},
		{Name: "recorded", Value: b(s.Recorded)},
		{Name: "released", Value: n(s.Released)},
		{Name: "role", Value: strconv.Quote(s.Role)},
		{Name: "stored", Value: scaffold.Bits(s.Stored)},
		{Name: "untrusted", Value: b(s.Untrusted)},
		{Name: "views", Value: n(s.Views)},
	}
}

func appendCanonical(dst []byte, s State) []byte { return scaffold.AppendRecord(dst, s.fields()) }

func format(s State) []string {
	return lists.Map(s.fields(), func(f scaffold.Field) string { return f.Name + " = " + f.Value })
}

// invariants are those of Host.tla, in the order of its cfgs.
func (c Config) invariants() []explore.Property[State] {
	property := scaffold.Holds[State]
	longest := max(c.Fit, c.Pipeline)
	return []explore.Property[State]{
		property("NoStall", "the replica can neither execute nor drop its next op", c.noStall),
		property("RecordFits", fmt.Sprintf("the state record has more than %d headers", longest),
			func(s *State) bool { return s.RecordHead-s.RecordBase <= longest }),
		property("BaseCommitted", "the state record leaves out an uncommitted op",
			func(s *State) bool { return s.RecordBase <= s.Commit }),
		property("TrustedUnlessDamaged", "damage from before the group existed makes it untrusted",
			func(s *State) bool { return !s.Untrusted }),
		property("PrefixHeld", "the backup has acknowledged an op above one that it lacks",
			func(s *State) bool { return s.holdsThrough(s.Promised) }),
	}
}

// noStall is Host!NoStall.
func (c Config) noStall(s *State) bool {
	return s.Base >= s.Head || s.canCheckpoint() || s.canCommit() || s.canTransfer() ||
		c.CanLeave(s) || s.Fill > 0 && (c.HasSpace(s, s.Fill) || c.CanRefuse(s)) ||
		s.CanFill(s.Base+1) && c.HasSpace(s, s.Base+1)
}

// goals are the situations in which the rules matter.
func (c Config) goals() []explore.Goal[State] {
	return []explore.Goal[State]{
		{Name: "FillWithoutSpace", Reached: func(s State) bool {
			return s.Fill > 0 && !c.HasSpace(&s, s.Fill)
		}},
		{Name: "ShortenedRecord", Reached: func(s State) bool { return s.RecordBase > s.Base }},
		{Name: "StarvingPrimary", Reached: func(s State) bool { return c.CanLeave(&s) }},
		{Name: "CreatedAfterDamage", Reached: func(s State) bool {
			return s.Damaged && s.Role != Absent
		}},
	}
}
