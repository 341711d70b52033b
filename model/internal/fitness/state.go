package fitness

import (
	"math/bits"
	"slices"

	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

// nodesMax bounds the constant N.
const nodesMax = 5

// Bug is a mutant, by its name in BugNames of Fitness.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug {
	return []Bug{"learners_count", "delay_ignored", "no_hub", "blames_in_overload"}
}

// Config holds the constants of Fitness.tla.
type Config struct {
	N        int
	Learners int
	Delays   bool
	Disks    bool
	Bugs     []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	return scaffold.First("Fitness", scaffold.In("N", c.N, 3, nodesMax),
		scaffold.In("Learners", c.Learners, 0, c.N-1), scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// State is a state of Fitness.tla. Bit a of a set stands for node a.
type State struct {
	Linked, Late, Blames [nodesMax]uint8
	Slow                 uint8
}

func (c Config) appendCanonical(dst []byte, s State) []byte {
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "blames", Value: scaffold.Function(0, s.Blames[:c.N], scaffold.Bits)},
		{Name: "late", Value: scaffold.Function(0, s.Late[:c.N], scaffold.Bits)},
		{Name: "linked", Value: scaffold.Function(0, s.Linked[:c.N], scaffold.Bits)},
		{Name: "slow", Value: scaffold.Bits(s.Slow)},
	})
}

func appendKey(dst []byte, s State) []byte {
	return append(append(append(append(dst, s.Linked[:]...), s.Late[:]...), s.Blames[:]...), s.Slow)
}

func in(set, a uint8) bool { return set&(1<<a) != 0 }

// cluster evaluates the definitions of the module in one state. Each method has the name of its
// definition.
type cluster struct {
	Config
	State
}

func (c *cluster) where(holds func(a uint8) bool) uint8 {
	return scaffold.Where[uint8](uint8(c.N), holds)
}

// union returns the union of the sets that a function gives for some nodes.
func (c *cluster) union(nodes uint8, of func(a uint8) uint8) (all uint8) {
	for a := range uint8(c.N) {
		if in(nodes, a) {
			all |= of(a)
		}
	}
	return all
}

func (c *cluster) voters() uint8 { return 1<<(c.N-c.Learners) - 1 }

func (c *cluster) votersAmong(nodes uint8) int { return bits.OnesCount8(nodes & c.voters()) }

func (c *cluster) isQuorum(nodes uint8) bool { return 2*c.votersAmong(nodes) > c.N-c.Learners }

func (c *cluster) isMajority(nodes uint8) bool {
	if c.has("learners_count") {
		return 2*bits.OnesCount8(nodes) > c.N
	}
	return c.isQuorum(nodes)
}

func (c *cluster) near(a uint8) uint8 { return c.Linked[a] | 1<<a }

func (c *cluster) up(o uint8) uint8 { return c.union(c.near(o), c.near) }

func (c *cluster) promptLinks(a uint8) uint8 { return c.near(a) &^ c.Late[a] }

func (c *cluster) prompt(a uint8) uint8 { return c.union(c.promptLinks(a), c.promptLinks) }

func (c *cluster) able(o uint8) uint8 { return c.up(o) &^ c.Slow }

// aroundHub is Core(o, Hub(o)), or empty if there is no hub.
func (c *cluster) aroundHub(o uint8) (core uint8) {
	able, slow, best := c.able(o), c.up(o)&c.Slow, -1
	for a := range uint8(c.N) {
		near := c.near(a) &^ slow
		rank := c.votersAmong(near)*(c.N+1) + c.votersAmong(c.union(near&able, c.near))
		if in(able, a) && rank > best {
			core, best = near, rank
		}
	}
	return core
}

func (c *cluster) remote(o uint8) uint8 {
	able, core := c.able(o), c.aroundHub(o)
	if c.has("no_hub") || !c.isMajority(core) {
		return 0
	}
	return able &^ core & c.where(func(a uint8) bool { return able&c.voters()&^c.up(a) != 0 })
}

func (c *cluster) fit(o uint8) uint8 {
	up, routes := c.up(o), c.prompt
	if c.has("delay_ignored") {
		routes = c.up
	}
	connected := c.where(func(a uint8) bool { return c.isMajority(routes(a) & (up | c.near(a))) })
	return c.able(o) &^ c.remote(o) & connected
}

func (c *cluster) unfit(o uint8) uint8 {
	if fit := c.fit(o); c.isMajority(fit) || c.has("blames_in_overload") {
		return c.up(o) &^ fit
	}
	return 0
}

func (c *cluster) atFault(o uint8) uint8 {
	up := c.up(o)
	return c.where(func(a uint8) bool {
		blamers := up & c.where(func(b uint8) bool { return in(c.Blames[b], a) })
		return in(blamers, a) || c.isMajority(blamers)
	})
}

func (c *cluster) unstable(o uint8) uint8 {
	atFault := c.atFault(o)
	if in(atFault, o) {
		return atFault
	}
	return atFault | c.Blames[o]
}

func (c *cluster) candidates(o uint8) uint8 {
	able, unstable := c.up(o)&c.voters(), c.unstable(o)
	if stable := able &^ unstable; c.isQuorum(stable) {
		return stable
	}
	if notFailing := able &^ (unstable & c.unfit(o)); c.isQuorum(notFailing) {
		return notFailing
	}
	return able
}

// primaries is Leaders.
func (c *cluster) primaries() uint8 {
	var asked [nodesMax]uint8
	for o := range uint8(c.N - c.Learners) {
		if candidates := c.candidates(o); c.isQuorum(candidates) {
			asked[o] = ^candidates
		}
	}
	return c.voters() & c.where(func(p uint8) bool {
		return !c.isQuorum(c.where(func(o uint8) bool { return in(asked[o], p) }))
	})
}

func (c *cluster) settled() bool {
	return scaffold.ForAll(uint8(c.N), func(o uint8) bool { return c.Blames[o] == c.unfit(o) })
}

func (c *cluster) hasHealthyQuorum() bool {
	return scaffold.Exists(c.voters()+1, func(q uint8) bool {
		lacksLink := c.where(func(a uint8) bool { return q&^c.promptLinks(a) != 0 })
		return c.isQuorum(q) && q&(c.Slow|lacksLink) == 0
	})
}
