package memberlist

import (
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// ActionKind names an action of MemberList.tla.
type ActionKind uint8

// The actions, in the order of MemberList!Next.
const (
	Meet ActionKind = iota + 1
	Found
	Add
	Promote
	Remove
	Retire
	Join
	Replace
	Lose
	Revert
	Reinstall
	Reformat
	CreateGroup
	AdoptLog
	Execute
	Rejoin
)

// ActionNames are the module's names of the kinds.
var ActionNames = scaffold.Names[ActionKind]{
	"", "Meet", "Found", "Add", "Promote", "Remove", "Retire", "Join", "Replace", "Lose", "Revert",
	"Reinstall", "Reformat", "CreateGroup", "AdoptLog", "Execute", "Rejoin",
}

// Action is an action with its arguments.
type Action struct {
	Kind ActionKind
	// Directory is the first argument, or 0 if that is no directory.
	Directory uint8
	// Other is the second directory of Meet, or else the node that the action names.
	Other uint8
}

func (k ActionKind) namesDirectory() bool {
	return k != Replace && k != Reformat && k != CreateGroup
}

func (k ActionKind) namesNode() bool {
	return k == Promote || k == Remove || k == Join || k == Replace
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return ActionNames.Of(a.Kind) }

// String returns the label, as in Meet(2,1).
func (a Action) String() string {
	var arguments []string
	if a.Kind.namesDirectory() {
		arguments = append(arguments, scaffold.Number(a.Directory))
	}
	if a.Kind == Meet || a.Kind.namesNode() {
		arguments = append(arguments, scaffold.Number(a.Other))
	}
	return scaffold.Label(a.Name(), arguments...)
}

// Actions lists each action within the bounds.
func (c Config) Actions() (all []Action) {
	for _, kind := range ActionNames.All() {
		directories, others := []uint8{0}, []uint8{0}
		if kind.namesDirectory() {
			directories = scaffold.Range(1, c.MaxDirectory)
		}
		if kind == Meet {
			others = directories
		} else if kind.namesNode() {
			others = scaffold.Range(0, c.NodeCount-1)
		}
		for _, d := range directories {
			for _, other := range others {
				all = append(all, Action{kind, d, other})
			}
		}
	}
	return all
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.Actions(), Action.String), scaffold.Call)
}

// Model returns the model of MemberList.tla.
func Model(c Config) explore.Model[State, Action] {
	actions := c.Actions()
	var goals scaffold.Goals[State]
	goals.Add(c.Reinstalls && c.FounderCount > 1, "FoundedBesideLeftover",
		func(s *State) bool { return s.Founded.Has(2) })
	goals.Add(c.Reinstalls && c.FounderCount == 1, "Claimed",
		func(s *State) bool { return s.Claimed != 0 })
	goals.Add(c.MaxGroup > 0, "Rejoined", func(s *State) bool {
		return s.directories(func(d uint8) bool { return s.Directories[d].UpTo != c.Unknown() }) != 0
	})
	return explore.Model[State, Action]{
		Name: "MemberList", Key: c.AppendKey, Canonical: c.AppendCanonical,
		Init: func() []State { return []State{c.initial()} },
		Next: func(s State, yield func(Action, State)) {
			for _, a := range actions {
				if a.Directory > s.Formatted {
					continue
				}
				if t, enabled := c.Step(&s, a); enabled {
					yield(a, t)
				}
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("OwnList", "a directory holds a list of another installation", ownList),
			scaffold.Holds("NoSecondCluster", "a cluster of one node serves at a member's address",
				c.noSecondCluster),
			scaffold.Holds("PlaceKept", "a second directory has taken a running member's place",
				placeKept),
			scaffold.Holds("NoStaleServer", "a node serves alone while a peer has a newer list",
				c.noStaleServer),
			scaffold.Holds("FoundersConnect", "two founders that run refuse each other",
				c.foundersConnect),
			scaffold.Holds("VotersExist", "a voter has never had a directory",
				func(s *State) bool { return s.holders(0).includes(s.NewestList().Voters) }),
			scaffold.Holds("VotersKnow", "the old voters have left before the new ones knew of it",
				votersKnow),
			scaffold.Holds("NewGroupsAreNew", "a group of a lost disk is new to its replacement",
				newGroupsAreNew),
		},
		Sometimes: goals,
	}
}

func ownList(s *State) bool {
	return s.directories(func(d uint8) bool {
		own := &s.Directories[d]
		return (own.Version > 0 || s.Named.Has(d)) && own.Source != own.Meant
	}) == 0
}

func (c Config) noSecondCluster(s *State) bool {
	return c.FounderCount > 1 || !s.Founded.Has(2) || s.directories(func(d uint8) bool {
		return s.Runs(d) && s.Directories[d].Meant == 1 && s.list(d).Members.Has(0)
	}) == 0
}

func placeKept(s *State) bool {
	return s.directories(func(d uint8) bool {
		return s.Directories[d].Meant == s.Current && scaffold.Exists(nodesMax, func(n int) bool {
			k := s.Directories[d].Known[n]
			return k != 0 && k != s.At[n] && !s.Lost.Has(k)
		})
	}) == 0
}

// anyPair reports whether a condition holds for some two directories.
func (s *State) anyPair(holds func(d, e uint8) bool) bool {
	return s.directories(func(d uint8) bool {
		return s.directories(func(e uint8) bool { return holds(d, e) }) != 0
	}) != 0
}

func (c Config) settled(s *State) bool {
	return !s.anyPair(func(d, e uint8) bool {
		_, enabled := c.Step(s, Action{Meet, d, e})
		return enabled
	})
}

func (c Config) noStaleServer(s *State) bool {
	return !s.anyPair(func(d, e uint8) bool {
		return s.isAlone(d) && s.Dials(e, d) && s.Known(e, d) == d &&
			s.Directories[e].Version > s.Directories[d].Version
	}) || !c.settled(s)
}

func (c Config) foundersConnect(s *State) bool {
	return !s.anyPair(func(d, e uint8) bool {
		return s.Replacing&(only(d)|only(e)) == 0 && s.Directories[d].Meant == s.Directories[e].Meant &&
			s.Dials(d, e) && s.Dials(e, d) && s.Known(d, e) != e
	}) || !c.settled(s)
}

// holders returns the nodes n for which Held(n, version) is true.
func (s *State) holders(version uint8) (nodes Set) {
	for _, d := range s.Directories[1 : s.Formatted+1] {
		if d.Source == s.Current && d.Version >= version {
			nodes |= only(d.Node)
		}
	}
	return nodes
}

func votersKnow(s *State) bool {
	return scaffold.ForAllIn(1, s.Newest[s.Current], func(v uint8) bool {
		before := s.Lists[s.Current][v-1]
		retires := before.Old != 0 && s.Lists[s.Current][v].Old == 0
		return !retires || (s.holders(v-1)&before.Voters).Count() >= before.Voters.quorum()
	})
}

func newGroupsAreNew(s *State) bool {
	return scaffold.ForAllIn(1, s.Formatted, func(d uint8) bool {
		return !s.Replacing.Has(d) || scaffold.ForAllIn(1, d-1, func(e uint8) bool {
			return !s.Lost.Has(e) || s.Node(e) != s.Node(d) ||
				s.Directories[e].Executed <= s.Directories[d].UpTo
		})
	})
}
