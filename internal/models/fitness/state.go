package fitness

import (
	"math/bits"
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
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

// In reports whether a set has a node.
func In(set, a uint8) bool { return set&(1<<a) != 0 }

// Cluster evaluates the definitions of the module in one state. Each method has the name of its
// definition.
type Cluster struct {
	Config
	State
}

func (c *Cluster) where(holds func(a uint8) bool) uint8 {
	return scaffold.Where[uint8](uint8(c.N), holds)
}

// union returns the union of the sets that a function gives for some nodes.
func (c *Cluster) union(nodes uint8, of func(a uint8) uint8) (all uint8) {
	for a := range uint8(c.N) {
		if In(nodes, a) {
			all |= of(a)
		}
	}
	return all
}

// Voters returns the nodes that are no learners.
func (c *Cluster) Voters() uint8 { return 1<<(c.N-c.Learners) - 1 }

func (c *Cluster) votersAmong(nodes uint8) int { return bits.OnesCount8(nodes & c.Voters()) }

func (c *Cluster) isQuorum(nodes uint8) bool { return 2*c.votersAmong(nodes) > c.N-c.Learners }

func (c *Cluster) isMajority(nodes uint8) bool {
	if c.has("learners_count") {
		return 2*bits.OnesCount8(nodes) > c.N
	}
	return c.isQuorum(nodes)
}

// Near returns a node and those to which it has a link.
func (c *Cluster) Near(a uint8) uint8 { return c.Linked[a] | 1<<a }

// Up returns the nodes that an observer hears, directly or through one other node.
func (c *Cluster) Up(o uint8) uint8 { return c.union(c.Near(o), c.Near) }

func (c *Cluster) promptLinks(a uint8) uint8 { return c.Near(a) &^ c.Late[a] }

func (c *Cluster) prompt(a uint8) uint8 { return c.union(c.promptLinks(a), c.promptLinks) }

func (c *Cluster) able(o uint8) uint8 { return c.Up(o) &^ c.Slow }

// aroundHub is Core(o, Hub(o)), or empty if there is no hub.
func (c *Cluster) aroundHub(o uint8) (core uint8) {
	able, slow, best := c.able(o), c.Up(o)&c.Slow, -1
	for a := range uint8(c.N) {
		near := c.Near(a) &^ slow
		rank := c.votersAmong(near)*(c.N+1) + c.votersAmong(c.union(near&able, c.Near))
		if In(able, a) && rank > best {
			core, best = near, rank
		}
	}
	return core
}

func (c *Cluster) remote(o uint8) uint8 {
	able, core := c.able(o), c.aroundHub(o)
	if c.has("no_hub") || !c.isMajority(core) {
		return 0
	}
	return able &^ core & c.where(func(a uint8) bool { return able&c.Voters()&^c.Up(a) != 0 })
}

func (c *Cluster) fit(o uint8) uint8 {
	up, routes := c.Up(o), c.prompt
	if c.has("delay_ignored") {
		routes = c.Up
	}
	connected := c.where(func(a uint8) bool { return c.isMajority(routes(a) & (up | c.Near(a))) })
	return c.able(o) &^ c.remote(o) & connected
}

// Unfit returns the nodes that an observer holds unfit to lead.
func (c *Cluster) Unfit(o uint8) uint8 {
	if fit := c.fit(o); c.isMajority(fit) || c.has("blames_in_overload") {
		return c.Up(o) &^ fit
	}
	return 0
}

func (c *Cluster) atFault(o uint8) uint8 {
	up := c.Up(o)
	return c.where(func(a uint8) bool {
		blamers := up & c.where(func(b uint8) bool { return In(c.Blames[b], a) })
		return In(blamers, a) || c.isMajority(blamers)
	})
}

// Unstable returns the nodes that an observer holds unstable.
func (c *Cluster) Unstable(o uint8) uint8 {
	atFault := c.atFault(o)
	if In(atFault, o) {
		return atFault
	}
	return atFault | c.Blames[o]
}

// Candidates returns the nodes that an observer lets lead.
func (c *Cluster) Candidates(o uint8) uint8 {
	able, unstable := c.Up(o)&c.Voters(), c.Unstable(o)
	if stable := able &^ unstable; c.isQuorum(stable) {
		return stable
	}
	if notFailing := able &^ (unstable & c.Unfit(o)); c.isQuorum(notFailing) {
		return notFailing
	}
	return able
}

// primaries is Leaders.
func (c *Cluster) primaries() uint8 {
	var asked [nodesMax]uint8
	for o := range uint8(c.N - c.Learners) {
		if candidates := c.Candidates(o); c.isQuorum(candidates) {
			asked[o] = ^candidates
		}
	}
	return c.Voters() & c.where(func(p uint8) bool {
		return !c.isQuorum(c.where(func(o uint8) bool { return In(asked[o], p) }))
	})
}

func (c *Cluster) settled() bool {
	return scaffold.ForAll(uint8(c.N), func(o uint8) bool { return c.Blames[o] == c.Unfit(o) })
}

func (c *Cluster) hasHealthyQuorum() bool {
	return scaffold.Exists(c.Voters()+1, func(q uint8) bool {
		lacksLink := c.where(func(a uint8) bool { return q&^c.promptLinks(a) != 0 })
		return c.isQuorum(q) && q&(c.Slow|lacksLink) == 0
	})
}
