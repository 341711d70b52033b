package membership

import (
	"bytes"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Rules are the constants, with the mutants as switches.
type Rules struct {
	Config
	bug switches
}

func newRules(c Config) *Rules {
	scaffold.MustValidate(c)
	return &Rules{c, scaffold.Switches[switches](c.Bugs)}
}

// Cluster evaluates the definitions of the module in one state. Each method has the name of its
// definition.
type Cluster struct {
	*Rules
	State
}

// First returns the first view of an epoch.
func (r *Rules) First(e uint8) uint8 { return e * uint8(r.Span) }

// Epoch returns the epoch of a view.
func (r *Rules) Epoch(v uint8) uint8 { return v / uint8(r.Span) }

func (r *Rules) endsAt(l Log, n, v uint8) bool {
	return n >= 1 && n <= l.Head && r.Epoch(l.At(n).To) > r.Epoch(v)
}

func (r *Rules) where(holds func(r uint8) bool) NodeSet {
	return scaffold.Where[NodeSet](r.Nodes(), holds)
}

// VotersOf returns the voters of a view.
func (c *Cluster) VotersOf(v uint8) NodeSet { return c.voters[c.Epoch(v)] }

// Primary returns the primary of a view.
func (c *Cluster) Primary(v uint8) (p uint8) {
	voters := c.VotersOf(v)
	for place := int(v) % c.Span % voters.Size(); !voters.Has(p) || place > 0; p++ {
		if voters.Has(p) {
			place--
		}
	}
	return p
}

func (c *Cluster) size(e uint8) int {
	if c.bug.OldQuorumSizes {
		e = 0
	}
	return c.voters[e].Size()
}

func (c *Cluster) replicationQuorum(e uint8) int {
	return [...]int{1: 1, 2: 2, 3: 2, 4: 2, 5: 3}[c.size(e)]
}

func (c *Cluster) nackQuorum(e uint8) int { return c.size(e) - c.replicationQuorum(e) + 1 }

func (c *Cluster) viewChangeQuorum(e uint8) int {
	if c.size(e) == 2 {
		return 2
	}
	return c.nackQuorum(e)
}

func (c *Cluster) few(s NodeSet, e uint8) bool {
	return (c.voters[e] & s).Size() < c.replicationQuorum(e)
}

func (c *Cluster) opening(v uint8) uint8 { return c.View[c.First(c.Epoch(v))].startHead }

// Leads reports whether a node is the primary of its view, in the normal status.
func (c *Cluster) Leads(r uint8) bool {
	return c.Node[r].Status == Normal && c.Primary(c.Node[r].View) == r
}

func (c *Cluster) follows(r uint8) bool { return c.Node[r].Status == Normal && !c.Leads(r) }

func (c *Cluster) holders(l Log, n uint8) NodeSet {
	return c.where(func(s uint8) bool { return c.Node[s].holds(l, n) })
}

func (c *Cluster) isVoter(r uint8) bool { return c.VotersOf(c.Node[r].View).Has(r) }

func (c *Cluster) serves(v uint8) bool {
	p := &c.Node[c.Primary(v)]
	return p.View == v && p.Status == Normal
}

func (c *Cluster) executed(r uint8) uint8 {
	n := &c.Node[r]
	op := min(n.Held, c.View[n.View].Commit)
	if op > 0 && n.Log.At(op).To > 0 && !c.bug.CheckpointForgetsChange {
		return op - 1
	}
	return op
}

func (c *Cluster) ended(r uint8) bool {
	n := &c.Node[r]
	forgotten := c.bug.CheckpointForgetsChange && n.Checkpoint == n.Log.Head
	return c.endsAt(n.Log, n.Log.Head, n.View) && !forgotten
}

func (c *Cluster) inView(v uint8) NodeSet {
	return c.where(func(r uint8) bool {
		counts := c.VotersOf(v).Has(r) || c.bug.LearnerConfirms
		return counts && c.Node[r].Status != Wiped && c.Node[r].View == v
	})
}

func (c *Cluster) withStatus(s status) NodeSet {
	return c.where(func(r uint8) bool { return c.Node[r].Status == s })
}

func (c *Cluster) blank() NodeSet { return c.withStatus(Wiped) &^ c.Replaced }

// Acknowledge is Membership!WithAck, for the view that r is in.
func (c *Cluster) Acknowledge(r uint8) {
	if !c.isVoter(r) && !c.bug.LearnerAcknowledges && !c.bug.ChangeByNewVoters {
		return
	}
	n, v := &c.Node[r], &c.View[c.Node[r].View]
	op := n.Held
	if c.bug.NoOpOverHole && c.Epoch(n.View) > 0 {
		op = v.Log.Head
	}
	v.prepareOKs[r] = max(v.prepareOKs[r], op)
}

// vote is Membership!WithVote, for the view that r is in.
func (c *Cluster) vote(r uint8) {
	n, v := &c.Node[r], &c.View[c.Node[r].View]
	m := vote{r, n.LogView, n.Log, n.Held, n.Claimed, n.Trusted}
	v.votes = lists.With(v.votes, m, func(a, b vote) int {
		return bytes.Compare(a.appendKey(nil), b.appendKey(nil))
	})
}

// discardUnusable removes the votes and acknowledgements that Membership!Send does not keep.
func (c *Cluster) discardUnusable() {
	for v := range c.Views() {
		if len(c.View[v].votes) == 0 && c.View[v].prepareOKs == [NodesMax]uint8{} {
			continue
		}
		p := &c.Node[c.Primary(v)]
		if p.View > v || p.View == v && p.Status != ViewChange {
			c.View[v].votes = nil
		}
		if !c.serves(v) {
			c.View[v].prepareOKs = [NodesMax]uint8{}
		}
	}
}
