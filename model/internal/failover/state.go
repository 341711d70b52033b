package failover

import (
	"math/bits"
	"slices"

	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

const (
	// replicasMax bounds the constant N.
	replicasMax = 9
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
		size = scaffold.In("N", c.N, replicasMax, replicasMax)
	}
	known := []string{NetworkAny, networkTwoWay, networkRing}
	return scaffold.First("Failover", size, scaffold.Known(c.Bugs, Bugs()),
		scaffold.Refuse(!slices.Contains(known, c.Network), "Network is %q, expected one of %q",
			c.Network, known),
		scaffold.Refuse(c.Lag && c.Split, "Lag and Split are both TRUE, expected at most one"))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// set is a set of replicas. Bit r stands for replica r.
type set uint16

func in(replicas set, r uint8) bool { return replicas&(1<<r) != 0 }

func (s set) count() int { return bits.OnesCount16(uint16(s)) }

// State is a state of Failover.tla.
type State struct {
	Hears                  [replicasMax]set
	View                   [replicasMax]uint8
	Hung, Behind, Changing set
}

func (c Config) appendCanonical(dst []byte, s State) []byte {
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

// cluster evaluates the definitions of the module in one state. Each method has the name of its
// definition.
type cluster struct {
	Config
	State
}

func (c *cluster) where(holds func(r uint8) bool) (replicas set) {
	for r := range uint8(c.N) {
		if holds(r) {
			replicas |= 1 << r
		}
	}
	return replicas
}

func (c *cluster) replicationQuorum() int { return (c.N + 1) / 2 }

func (c *cluster) isViewChangeQuorum(replicas set) bool {
	return replicas.count() >= c.N-c.replicationQuorum()+1
}

func (c *cluster) primary(v uint8) uint8 { return v % uint8(c.N) }

func (c *cluster) working(r uint8) bool { return !in(c.Hung, r) }

func (c *cluster) isPrimary(p uint8) bool { return !in(c.Changing, p) && c.primary(c.View[p]) == p }

func (c *cluster) linked(a, b uint8) bool { return in(c.Hears[b], a) && in(c.Hears[a], b) }

func (c *cluster) reaches(a, b uint8) bool {
	if a == b || in(c.Hears[b], a) {
		return true
	}
	return c.PreVote && !c.has("no_relay") &&
		c.where(func(h uint8) bool { return c.linked(a, h) && c.linked(h, b) }) != 0
}

func (c *cluster) exchanges(a, b uint8) bool { return c.reaches(a, b) && c.reaches(b, a) }

func (c *cluster) healthy() (all set) {
	for h := range uint8(c.N) {
		around := c.where(func(r uint8) bool { return c.working(r) && (r == h || c.linked(h, r)) })
		if c.working(h) && c.isViewChangeQuorum(around) {
			all |= around
		}
	}
	return all
}

func (c *cluster) partners(r, v uint8) set {
	return c.where(func(s uint8) bool { return c.working(s) && c.View[s] <= v && c.exchanges(r, s) })
}

func (c *cluster) canCommit(p uint8) bool {
	acknowledging := c.partners(p, c.View[p]) &^ c.Behind
	return c.working(p) && acknowledging.count() >= c.replicationQuorum()
}

func (c *cluster) canVote(r, v uint8) bool {
	return c.isViewChangeQuorum(c.where(func(s uint8) bool {
		return c.working(s) && c.View[s] <= v && c.reaches(s, r)
	}))
}

func (c *cluster) voters(v uint8) set {
	return c.partners(c.primary(v), v) & c.where(func(r uint8) bool { return c.canVote(r, v) })
}

func (c *cluster) canStart(v uint8) bool {
	voters := c.voters(v)
	return in(voters, c.primary(v)) && c.isViewChangeQuorum(voters)
}

func (c *cluster) sendsHeartbeats(p uint8) bool {
	return c.canCommit(p) || !c.PreVote || c.has("stalled_primary_beats")
}

func (c *cluster) timedOut(r uint8) bool {
	switch p := c.primary(c.View[r]); {
	case c.isPrimary(r):
		return false
	case c.View[p] > c.View[r], !c.reaches(p, r):
		return true
	case c.View[p] == c.View[r] && c.isPrimary(p):
		return !c.sendsHeartbeats(p)
	}
	return !c.canStart(c.View[r])
}

func (c *cluster) grants(s, r uint8) bool {
	earlier := c.LaterViews && c.View[s] < c.View[r] && !c.has("refuses_later_view")
	return c.View[s] <= c.View[r] && c.exchanges(r, s) && (earlier || c.timedOut(s))
}

func (c *cluster) counted(s, r uint8) bool {
	return !c.LaterViews || !in(c.Changing, r) || c.View[s] == c.View[r] || c.has("counts_any_grant")
}

func (c *cluster) granting(r uint8) set {
	return c.where(func(s uint8) bool { return c.counted(s, r) && c.grants(s, r) })
}
