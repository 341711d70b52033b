package penalty

import (
	"math/bits"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// The bounds of the constants N and Memory.
const NodesMax, memoryMax = 5, 60

// Bug is a mutant, by its name in BugNames of Penalty.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug {
	return []Bug{
		"one_lapse_deposes", "shutdown_lapses", "lapses_in_overload", "route_loss_ignored",
		"penalty_too_high", "avoids_too_many",
	}
}

// Config holds the constants of Penalty.tla.
type Config struct {
	N      int
	Memory int
	Bugs   []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	return scaffold.First("Penalty",
		scaffold.In("N", c.N, 3, NodesMax),
		scaffold.In("Memory", c.Memory, 2, memoryMax),
		scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// Condition is the fault that a node has.
type Condition uint8

// The conditions, in the order of the actions that bring them about.
const (
	Sound Condition = iota
	Slow
	Hung
	Short
	Leaving
	Down
)

var conditionNames = [...]string{"sound", "slow", "hung", "short", "leaving", "down"}

// Conditions has the condition of each node.
type Conditions [NodesMax]Condition

// State is a state of Penalty.tla, which explains each variable.
type State struct {
	Condition   Conditions
	Penalty     [NodesMax]int
	Lapses, Age int
	Repeated    bool
}

func (c Config) appendCanonical(dst []byte, s State) []byte {
	name := func(condition Condition) string { return strconv.Quote(conditionNames[condition]) }
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "age", Value: scaffold.Number(s.Age)},
		{Name: "condition", Value: scaffold.Function(0, s.Condition[:c.N], name)},
		{Name: "lapses", Value: scaffold.Number(s.Lapses)},
		{Name: "penalty", Value: scaffold.Function(0, s.Penalty[:c.N], scaffold.Number)},
		{Name: "repeated", Value: scaffold.Bool(s.Repeated)},
	})
}

func appendKey(dst []byte, s State) []byte {
	for a, condition := range s.Condition {
		dst = append(dst, byte(condition), byte(s.Penalty[a]))
	}
	return append(dst, byte(s.Lapses), byte(s.Age), scaffold.Flags(s.Repeated))
}

// Each of the following methods has the name of a definition of the module. Bit a of a set stands
// for node a.

// watched is the set of node 1, whose history the state has.
const watched uint8 = 1 << 1

func (c Config) isQuorum(nodes uint8) bool { return 2*bits.OnesCount8(nodes) > c.N }

func (c Config) in(all Conditions, some ...Condition) uint8 {
	return scaffold.Where[uint8](c.N, func(a int) bool { return slices.Contains(some, all[a]) })
}

func (c Config) up(all Conditions) uint8 { return c.in(all, Sound, Slow, Hung, Short, Leaving) }

func (c Config) slow(all Conditions) uint8 { return c.in(all, Slow, Hung) }

func (c Config) unfit(all Conditions) uint8 {
	if !c.isQuorum(c.up(all) &^ c.slow(all)) {
		return 0
	}
	return c.slow(all)
}

func (c Config) lost(before, after Conditions) uint8 {
	if !c.isQuorum(c.up(after)) {
		return 0
	}
	return c.up(before) &^ c.up(after)
}

func (c Config) failed(before, after Conditions) uint8 {
	return c.lost(before, after) &^ c.in(before, Leaving)
}

func (c Config) lapsing(before, after Conditions) uint8 {
	unfit := c.unfit(after)
	if c.has("lapses_in_overload") {
		unfit = c.slow(after)
	}
	switch {
	case c.has("route_loss_ignored"):
		return unfit
	case c.has("shutdown_lapses"):
		return unfit | c.lost(before, after)
	}
	return unfit | c.failed(before, after)
}

// Unstable returns the nodes that have failed too often of late.
func (c Config) Unstable(s *State) uint8 {
	tolerated := c.Memory
	if c.has("one_lapse_deposes") {
		tolerated = 0
	}
	return scaffold.Where[uint8](c.N, func(a int) bool { return s.Penalty[a] > tolerated })
}

func (c Config) able(s *State) uint8 { return c.in(s.Condition, Sound, Slow, Short) }

// Candidates returns the nodes that may lead.
func (c Config) Candidates(s *State) uint8 {
	able, short, unstable := c.able(s), c.in(s.Condition, Short), c.Unstable(s)
	failing := unstable & c.unfit(s.Condition)
	for _, nodes := range [...]uint8{short | unstable, short, unstable, failing} {
		if nodes&able != 0 && (c.isQuorum(able&^nodes) || c.has("avoids_too_many")) {
			return able &^ nodes
		}
	}
	return able
}
