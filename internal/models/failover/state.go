package failover

import (
	"math/bits"
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

const (
	// ReplicasMax bounds the constant N.
	ReplicasMax = 9
	// enumeratedMax bounds N if the initial state chooses among networks, which are too many beyond.
	enumeratedMax = 5
)

// Bug is a mutant, by its name in BugNames of Failover.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug {
	return []Bug{
		"leaves_alone", "stalled_primary_beats", "commit_withheld", "refuses_later_view",
		"counts_any_grant", "no_relay",
	}
}

// Config holds the constants of Failover.tla.
type Config struct {
	N          int
	PreVote    bool
	Lag        bool
	LaterViews bool
	Split      bool
	Network    string
	Bugs       []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	size := scaffold.In("N", c.N, 3, enumeratedMax)
	if c.Network == networkRing {
		size = scaffold.In("N", c.N, ReplicasMax, ReplicasMax)
	}
	known := []string{NetworkAny, NetworkTwoWay, networkRing}
	return scaffold.First("Failover", size, scaffold.Known(c.Bugs, Bugs()),
		scaffold.Refuse(!slices.Contains(known, c.Network), "Network is %q, expected one of %q",
			c.Network, known),
		scaffold.Refuse(c.Lag && c.Split, "Lag and Split are both TRUE, expected at most one"))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// Set is a set of replicas. Bit r stands for replica r.
type Set uint16

// In reports whether a set has a replica.
func In(replicas Set, r uint8) bool { return replicas&(1<<r) != 0 }

func (s Set) count() int { return bits.OnesCount16(uint16(s)) }

// State is a state of Failover.tla.
type State struct {
	Hears                  [ReplicasMax]Set
	View                   [ReplicasMax]uint8
	Hung, Behind, Changing Set
}

// AppendCanonical appends a state as TLC prints it.
func (c Config) AppendCanonical(dst []byte, s State) []byte {
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "behind", Value: scaffold.Bits(s.Behind)},
		{Name: "changing", Value: scaffold.Bits(s.Changing)},
		{Name: "hears", Value: scaffold.Function(0, s.Hears[:c.N], scaffold.Bits)},
		{Name: "hung", Value: scaffold.Bits(s.Hung)},
		{Name: "view", Value: scaffold.Function(0, s.View[:c.N], scaffold.Number)},
	})
}

// appendKey identifies a state. Saved searches hold hashes of keys, so the key of up to five
// replicas must keep its bytes. More replicas have a single network, which the key can omit.
func (c Config) appendKey(dst []byte, s State) []byte {
	for _, heard := range s.Hears[:enumeratedMax] {
		dst = append(dst, byte(heard))
	}
	dst = append(dst, s.View[:max(c.N, enumeratedMax)]...)
	dst = append(dst, byte(s.Hung), byte(s.Behind), byte(s.Changing))
	if c.N > enumeratedMax {
		dst = append(dst, byte(s.Hung>>8), byte(s.Behind>>8), byte(s.Changing>>8))
	}
	return dst
}

// Cluster evaluates the definitions of the module in one state. Each method has the name of its
// definition.
type Cluster struct {
	Config
	State
}

// Where returns the replicas for which a condition holds.
func (c *Cluster) Where(holds func(r uint8) bool) Set {
	return scaffold.Where[Set](uint8(c.N), holds)
}

func (c *Cluster) replicationQuorum() int { return (c.N + 1) / 2 }

func (c *Cluster) isViewChangeQuorum(replicas Set) bool {
	return replicas.count() >= c.N-c.replicationQuorum()+1
}

func (c *Cluster) primary(v uint8) uint8 { return v % uint8(c.N) }

// Working reports whether a replica does not hang.
func (c *Cluster) Working(r uint8) bool { return !In(c.Hung, r) }

// IsPrimary reports whether a replica is the primary of a view that has started.
func (c *Cluster) IsPrimary(p uint8) bool { return !In(c.Changing, p) && c.primary(c.View[p]) == p }

func (c *Cluster) linked(a, b uint8) bool { return In(c.Hears[b], a) && In(c.Hears[a], b) }

// Reaches reports whether the messages of a arrive at b.
func (c *Cluster) Reaches(a, b uint8) bool {
	if a == b || In(c.Hears[b], a) {
		return true
	}
	return c.PreVote && !c.has("no_relay") &&
		c.Where(func(h uint8) bool { return c.linked(a, h) && c.linked(h, b) }) != 0
}

// Exchanges reports whether messages arrive in both directions.
func (c *Cluster) Exchanges(a, b uint8) bool { return c.Reaches(a, b) && c.Reaches(b, a) }

func (c *Cluster) healthy() (all Set) {
	for h := range uint8(c.N) {
		around := c.Where(func(r uint8) bool { return c.Working(r) && (r == h || c.linked(h, r)) })
		if c.Working(h) && c.isViewChangeQuorum(around) {
			all |= around
		}
	}
	return all
}

func (c *Cluster) partners(r, v uint8) Set {
	return c.Where(func(s uint8) bool { return c.Working(s) && c.View[s] <= v && c.Exchanges(r, s) })
}

// CanCommit reports whether a primary gets the acknowledgements of a quorum.
func (c *Cluster) CanCommit(p uint8) bool {
	acknowledging := c.partners(p, c.View[p]) &^ c.Behind
	return c.Working(p) && acknowledging.count() >= c.replicationQuorum()
}

func (c *Cluster) canVote(r, v uint8) bool {
	return c.isViewChangeQuorum(c.Where(func(s uint8) bool {
		return c.Working(s) && c.View[s] <= v && c.Reaches(s, r)
	}))
}

func (c *Cluster) voters(v uint8) Set {
	return c.partners(c.primary(v), v) & c.Where(func(r uint8) bool { return c.canVote(r, v) })
}

func (c *Cluster) canStart(v uint8) bool {
	voters := c.voters(v)
	return In(voters, c.primary(v)) && c.isViewChangeQuorum(voters)
}

func (c *Cluster) sendsHeartbeats(p uint8) bool {
	return c.CanCommit(p) || !c.PreVote || c.has("stalled_primary_beats")
}

func (c *Cluster) timedOut(r uint8) bool {
	switch p := c.primary(c.View[r]); {
	case c.IsPrimary(r):
		return false
	case c.View[p] > c.View[r], !c.Reaches(p, r):
		return true
	case c.View[p] == c.View[r] && c.IsPrimary(p):
		return !c.sendsHeartbeats(p)
	}
	return !c.canStart(c.View[r])
}

func (c *Cluster) grants(s, r uint8) bool {
	earlier := c.LaterViews && c.View[s] < c.View[r] && !c.has("refuses_later_view")
	return c.View[s] <= c.View[r] && c.Exchanges(r, s) && (earlier || c.timedOut(s))
}

func (c *Cluster) counted(s, r uint8) bool {
	return !c.LaterViews || !In(c.Changing, r) || c.View[s] == c.View[r] || c.has("counts_any_grant")
}

func (c *Cluster) granting(r uint8) Set {
	return c.Where(func(s uint8) bool { return c.counted(s, r) && c.grants(s, r) })
}
