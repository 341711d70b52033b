package groups

import (
	"encoding/binary"
	"slices"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// A replica on an old copy has forgotten the views in which it has voted (R40; [vsr.Recall]). Its
// host is held while it asks the other voters for their views. A replica votes in a view only once
// a view-change quorum of q voters has been in it. So any n-q+1 other voters that have forgotten
// nothing include one that reports this view or a later one.
//
// The answers of all other voters suffice too, because no better evidence exists. Two old copies of
// three therefore recover from the third node.
//
// A sole voter has no other voter, and goes on with what its copy has. It asks its readers instead.
// If it repeated a view of theirs, they would not notice that they have executed lost ops.

const (
	// codeAskView and codeTellView are the codes of the question and the answer. Both are requests to
	// the group, and both have the client ID that the asking replica has drawn. The body of the answer
	// is a viewReport.
	codeAskView, codeTellView uint32 = 0x4000_0183, 0x4000_0184
)

// viewReport is a replica's answer.
type viewReport struct {
	View wire.View
	// Members is the version of the sender's member list.
	Members uint64
	// IsSure is set if the sender has forgotten no view, as far as it knows.
	IsSure bool
}

// recall is a replica's part in the repair of an old copy.
type recall struct {
	// of is the repair for which the replica asks or has asked. It is nil before the first.
	of *repair
	// asker is the client ID in the questions. It is zero before the first question.
	asker wire.ClientID
	// since is the tick of the first question.
	since uint64
	// isAsking is set until the replica has its view.
	isAsking bool
	// view is the highest view that was reported.
	view wire.View
	// answered has the nodes that have answered, and sure those of them that have forgotten nothing.
	answered, sure members.Nodes
	// repaired is the last repair in which the replica has adopted a log. Any goroutine may read it.
	repaired atomic.Pointer[repair]
}

// startsHeld reports whether a group that starts now must wait, for the hearing or for its view.
func (g *Group) startsHeld() bool {
	r := g.node.repair.Load()
	if r != nil && r.hostsAll.Load() { // The group is newer than the repair.
		g.recall.of = r
		g.recall.repaired.Store(r)
	}
	return !g.node.ages.isHeard.Load() || g.recall.of != r
}

// awaitsRepair reports whether the replica has yet to adopt a log in the node's present repair.
func (g *Group) awaitsRepair() bool { return g.recall.repaired.Load() != g.node.repair.Load() }

// updateHold holds the host when a repair begins, and ends the hold when that is due. It runs
// before the host gets a tick or a message.
func (g *Group) updateHold() {
	if !g.awaitsRepair() && !g.host.Held() {
		return
	}
	c, r := &g.recall, g.node.repair.Load()
	if c.of != r {
		c.of, c.asker, c.view, c.answered, c.sure = r, wire.ClientID{}, 0, 0, 0
		// A wiped replica already assumes that it has forgotten everything (R16).
		c.isAsking = !g.host.Wiped()
		if c.isAsking {
			g.host.Hold()
		}
	}
	switch {
	case !g.host.Held():
		if !g.host.Standing().Untrusted {
			c.repaired.Store(r)
		}
	case !g.node.ages.isHeard.Load():
	case !c.isAsking:
		g.host.Release()
		g.releasedAt = g.ticks
	case r.isMarked.Load() && g.knowsView() && g.host.Recall(c.view):
		c.isAsking = false
		// The reasons to leave the former view do not hold for the recalled one.
		g.releasedAt, g.target.view, g.target.planned, g.target.primaryProbed = g.ticks, 0, false, false
	}
}

// readersToAsk returns the connected readers if this node is the only voter, and else no node.
func (n *Node) readersToAsk() (readers members.Nodes) {
	for reader := range n.Members().Readers().All {
		readers.AddIf(n.isSoleVoter() && n.mayAskAboutCopies(reader), reader)
	}
	return readers
}

// knowsView reports whether enough voters of each epoch have answered, and all readersToAsk.
func (g *Group) knowsView() bool {
	if g.node.readersToAsk()&^g.recall.answered != 0 {
		return false
	}
	c, self := &g.recall, members.Only(g.node.config.Replica)
	return !slices.ContainsFunc(g.node.Members().Epochs, func(e members.Epoch) bool {
		count, others := e.Voters.Count(), e.Voters&^self
		enough := count - vsr.QuorumsOf(count).ViewChange + 1
		return (others&c.sure).Count() < enough && others&^c.answered != 0
	})
}

// askForViews periodically sends the question, while the replica lacks answers. It runs at each
// tick.
func (g *Group) askForViews() {
	c, n := &g.recall, g.node
	if !c.isAsking {
		return
	}
	isFirst := c.asker.IsZero()
	if isFirst {
		c.asker, c.since = n.DrawClient(), g.ticks
	}
	others := n.Members().Needed() &^ members.Only(n.config.Replica)
	if g.id == First && g.ticks == c.since+overdueTicks {
		n.config.Log.Warn("this node runs on an old copy, and takes no part before enough other voters "+
			"have reported their views; start the nodes that are down, and upgrade those that run "+
			"release 0.12.0 or earlier", "waits_for", (others &^ c.answered).String())
	}
	if !isFirst && !g.Every(uint64(g.timers.ViewChangeTicks)) {
		return
	}
	for peer := range ((others | n.readersToAsk()) &^ c.sure).All {
		if n.mayAskAboutCopies(peer) {
			g.sendAboutView(peer, codeAskView, c.asker, nil)
		}
	}
}

func (g *Group) sendAboutView(to wire.ReplicaID, code uint32, asker wire.ClientID, body []byte) {
	g.node.send(to, &wire.Request{
		Cluster: g.node.cluster, Group: g.id, Client: asker, Operation: wire.OperationNonReplicated,
		Code: code, Body: body,
	})
}

// hearsOfCopies handles a call if it is a peer's message about ages or views, and reports whether
// it is.
func (g *Group) hearsOfCopies(c Call) bool {
	m := c.request
	if c.asker != nil || m.Operation != wire.OperationNonReplicated {
		return false
	}
	switch m.Code {
	case codeAskAge, codeTellAge:
		g.node.hearAge(c.from, m)
	case codeAskView:
		g.tellView(c.from, m.Client)
	case codeTellView:
		g.hearView(c.from, m)
	default:
		return false
	}
	return true
}

// tellView answers a question. A node that has not heard its peers may be an old copy too.
func (g *Group) tellView(to wire.ReplicaID, asker wire.ClientID) {
	n, now := g.node, g.host.Standing()
	body, _ := binary.Append(nil, binary.LittleEndian, viewReport{ // Numbers cannot fail.
		View: now.View, Members: n.Members().Version,
		IsSure: n.ages.isHeard.Load() && !n.IsOldCopy() && !now.Wiped,
	})
	g.sendAboutView(to, codeTellView, asker, body)
}

// hearView counts an answer. It ignores a sender with a newer member list, which may have an epoch
// whose voters must answer too. That list arrives by itself (members.go).
func (g *Group) hearView(from wire.ReplicaID, m *wire.Request) {
	c := &g.recall
	var report viewReport
	_, err := binary.Decode(m.Body, binary.LittleEndian, &report)
	if err != nil || !c.isAsking || m.Client != c.asker || report.Members > g.node.Members().Version {
		return
	}
	c.view = max(c.view, report.View)
	c.answered |= members.Only(from)
	c.sure.AddIf(report.IsSure, from)
}
