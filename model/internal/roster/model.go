package roster

import (
	"math/bits"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

// Bug is a mutant, by its name in BugNames of Roster.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug { return []Bug{"admits_any_directory", "claims_forever", "raise_keeps_peers"} }

const peersMax, directoriesMax = 6, 7

// Config holds the constants of Roster.tla.
type Config struct {
	PeerCount, Quorum, MaxDirectory, MaxGeneration int
	Bugs                                           []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	return scaffold.First("Roster", scaffold.In("PeerCount", c.PeerCount, 1, peersMax),
		scaffold.In("Quorum", c.Quorum, c.PeerCount/2+1, c.PeerCount),
		scaffold.In("MaxDirectory", c.MaxDirectory, 1, directoriesMax),
		scaffold.In("MaxGeneration", c.MaxGeneration, 0, 100), scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// State is a state of Roster.tla. Directories count from 1, and bit n of a set stands for n.
type State struct {
	Formatted, Replacing, Displaced uint8
	Generation, Met, Earlier        [directoriesMax + 1]uint8
	Admitted, Recorded              [peersMax]uint8
}

func in(set, member uint8) bool { return set&(1<<member) != 0 }

func (c Config) settled(s *State, d uint8) bool {
	exists := d >= 1 && d <= s.Formatted
	return exists && (!in(s.Replacing, d) || bits.OnesCount8(s.Met[d]) >= c.Quorum)
}

func (c Config) appendCanonical(dst []byte, s State) []byte {
	end := c.MaxDirectory + 1
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "admitted", Value: scaffold.Function(0, s.Admitted[:c.PeerCount], scaffold.Number)},
		{Name: "displaced", Value: scaffold.Bits(s.Displaced)},
		{Name: "earlier", Value: scaffold.Function(1, s.Earlier[1:end], scaffold.Bits)},
		{Name: "formatted", Value: scaffold.Number(s.Formatted)},
		{Name: "generation", Value: scaffold.Function(1, s.Generation[1:end], scaffold.Number)},
		{Name: "met", Value: scaffold.Function(1, s.Met[1:end], scaffold.Bits)},
		{Name: "recorded", Value: scaffold.Function(0, s.Recorded[:c.PeerCount], scaffold.Number)},
		{Name: "replacing", Value: scaffold.Bits(s.Replacing)},
	})
}

// ActionKind names an action of Roster.tla.
type ActionKind uint8

// The actions, in the order of Roster!Next.
const (
	FormatNew ActionKind = iota + 1
	FormatReplacement
	Meet
)

var actionNames = scaffold.Names[ActionKind]{"", "FormatNew", "FormatReplacement", "Meet"}

// Action is an action with its arguments. Only Meet has some.
type Action struct {
	Kind            ActionKind
	Directory, Peer uint8
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return actionNames.Of(a.Kind) }

// String returns the label, as in Meet(2, 0).
func (a Action) String() string {
	if a.Kind != Meet {
		return a.Name()
	}
	return scaffold.Label(a.Name(), scaffold.Number(a.Directory), scaffold.Number(a.Peer))
}

func (c Config) actions() []Action {
	all := []Action{{Kind: FormatNew}, {Kind: FormatReplacement}}
	for _, d := range scaffold.Range(1, c.MaxDirectory) {
		for p := range uint8(c.PeerCount) {
			all = append(all, Action{Meet, d, p})
		}
	}
	return all
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.actions(), Action.String), scaffold.Call)
}

// step returns the state after an action, and whether the action is enabled.
func (c Config) step(s State, a Action) (t State, enabled bool) {
	if a.Kind == Meet {
		return c.meet(s, a.Directory, a.Peer)
	}
	if int(s.Formatted) == c.MaxDirectory {
		return s, false
	}
	t = s
	t.Formatted++
	t.Earlier[t.Formatted] = scaffold.Where[uint8](t.Formatted,
		func(d uint8) bool { return c.settled(&s, d) })
	if a.Kind == FormatReplacement {
		t.Replacing |= 1 << t.Formatted
	}
	return t, true
}

func (c Config) meet(s State, d, p uint8) (t State, enabled bool) {
	other := s.Admitted[p] != d
	if d > s.Formatted || !other && in(s.Met[d], p) {
		return s, false
	}
	t = s
	claims := !c.settled(&s, d) || in(s.Replacing, d) && c.has("claims_forever")
	if other && claims && s.Generation[d] <= s.Recorded[p] {
		t.Generation[d] = s.Recorded[p] + 1
		if !c.has("raise_keeps_peers") {
			t.Met[d] = 0
		}
	}
	t.Met[d] |= 1 << p
	t.Admitted[p], t.Recorded[p] = d, t.Generation[d]
	if other {
		t.Displaced |= 1 << d
	}
	admits := !other || t.Generation[d] > s.Recorded[p] || c.has("admits_any_directory")
	return t, admits && int(t.Generation[d]) <= c.MaxGeneration
}

func (c Config) oldStaysOut(s *State) bool {
	return scaffold.ForAllIn(1, s.Formatted, func(d uint8) bool {
		if !in(s.Replacing, d) || !c.settled(s, d) {
			return true
		}
		return scaffold.ForAllIn(1, s.Formatted, func(old uint8) bool {
			return !in(s.Earlier[d], old) || s.Generation[old] < s.Generation[d]
		})
	})
}

// Model returns the model of Roster.tla.
func Model(c Config) explore.Model[State, Action] {
	actions, first := c.actions(), State{Formatted: 1}
	for p := range c.PeerCount {
		first.Admitted[p] = 1
	}
	return explore.Model[State, Action]{
		Name: "Roster", Key: c.appendCanonical, Canonical: c.appendCanonical,
		Init: func() []State { return []State{first} },
		Next: func(s State, yield func(Action, State)) {
			for _, a := range actions {
				if t, enabled := c.step(s, a); enabled {
					yield(a, t)
				}
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("BlankRefused", "a blank directory has taken the place of a known one",
				func(s *State) bool { return s.Displaced&^s.Replacing == 0 }),
			scaffold.Holds("OldStaysOut", "a settled replacement does not outrank an older directory",
				c.oldStaysOut),
		},
		Sometimes: []explore.Goal[State]{
			{Name: "ReplacedTwice", Reached: func(s State) bool {
				return s.Earlier[s.Formatted]&s.Replacing != 0 && in(s.Replacing, s.Formatted) &&
					c.settled(&s, s.Formatted)
			}},
		},
	}
}
