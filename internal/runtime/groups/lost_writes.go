package groups

import (
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
)

// If all voters have voted, a view starts even if all their logs are untrusted, that is, may lack
// acknowledged ops (R15). After a power loss that rule is correct, because the logs have lost only
// writes that were not synced. It is wrong if each WAL has provably lost its end or a whole file,
// which had been synced: the view would then lack acknowledged ops. A replica with proof of such a
// loss therefore asks the other voters whether they have lost writes too. It ignores all votes, and
// so starts no view, until some voter answers no. That answer is called a denial.
//
// For example, an operator deletes the newest WAL file of nodes 0 and 1. Node 2 answers no, so any
// node may start a view, and that view has node 2's ops. If node 2 has lost its file too, no view
// starts.
//
// To the core an ignored vote is a lost message, so the rule cannot harm safety. A node of an
// earlier release does not know the question. It answers with another status, which counts as a
// denial.

const (
	// codeLostWrites asks a voter whether its log has provably lost writes. It has no body.
	codeLostWrites uint32 = 0x4000_0180
	// statusLostWrites is the answer of a voter whose log has lost writes.
	statusLostWrites uint32 = 0x4000_0180
	// denialTicks is how long a denial counts. It expires because its sender may lose writes
	// later. The time is long enough to bridge several lost questions or answers.
	denialTicks = 200
)

// lostWrites is the state of a replica that has lost writes, and asks the other voters.
type lostWrites struct {
	// asker is the client ID in its questions. It is zero before the first question.
	asker wire.ClientID
	// deniedUntil is the tick up to which the last denial counts.
	deniedUntil uint64
	// confirmed has the voters whose last answer was that they have lost writes too.
	confirmed members.Nodes
}

// askOfLostWrites periodically sends the question to the other voters, if this replica has lost
// writes. It runs at each tick.
func (g *Group) askOfLostWrites() {
	if !g.host.HasLostWrites() {
		return
	}
	l, n := &g.lostWrites, g.node
	if l.asker.IsZero() {
		l.asker = n.DrawClient()
	} else if !g.Every(uint64(g.timers.ViewChangeTicks)) {
		return
	}
	for voter := range g.otherVoters().All {
		n.send(voter, &wire.Request{
			Cluster: n.cluster, Group: g.id, Client: l.asker, Number: wire.RequestNumber(g.ticks),
			Operation: wire.OperationNonReplicated, Code: codeLostWrites,
		})
	}
}

func (g *Group) otherVoters() members.Nodes {
	return g.voters(g.host.Standing().View) &^ members.Only(g.node.config.Replica)
}

// answersOfLostWrites answers a call if it is a peer's question, and reports whether it was.
func (g *Group) answersOfLostWrites(c Call) bool {
	m := c.request
	if c.asker != nil || m.Code != codeLostWrites || m.Operation != wire.OperationNonReplicated {
		return false
	}
	reply := g.ReplyTo(m, 0)
	if g.host.HasLostWrites() {
		reply.Status = statusLostWrites
	}
	g.Answer(c, reply)
	return true
}

// hearsOfLostWrites handles a reply if it answers this replica's question, and reports whether it
// does.
func (g *Group) hearsOfLostWrites(m *wire.Reply) bool {
	l := &g.lostWrites
	if l.asker.IsZero() || m.Client != l.asker {
		return false
	}
	switch {
	case !g.otherVoters().Has(m.Replica):
	case m.Status == statusLostWrites:
		l.confirmed |= members.Only(m.Replica)
	default:
		l.confirmed &^= members.Only(m.Replica)
		l.deniedUntil = g.ticks + denialTicks
	}
	if g.allHaveLostWrites() && !g.node.loggedLostWrites.Swap(true) {
		g.node.config.Log.Error("the write-ahead log of every voter has lost synced writes, so the "+
			"cluster does not go on; stop the nodes, "+advice.Rebuild, "group", g.id)
	}
	return true
}

// allHaveLostWrites reports whether this replica and all other voters have lost
// writes, so that no view can start.
func (g *Group) allHaveLostWrites() bool {
	if !g.host.HasLostWrites() {
		return false
	}
	others := g.otherVoters()
	return others != 0 && others&^g.lostWrites.confirmed == 0
}

// ignoresVote reports whether a message is a vote that this replica must not count.
func (g *Group) ignoresVote(m wire.Message) bool {
	return m.Command() == wire.CommandDoViewChange && g.host.HasLostWrites() &&
		g.ticks >= g.lostWrites.deniedUntil
}
