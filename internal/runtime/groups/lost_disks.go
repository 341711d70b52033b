package groups

import (
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
)

// A replica on a replaced disk has no vote until it has joined a running view (R16). If the other
// voters are no view-change quorum, the group therefore stops permanently, as with two replaced
// disks of three. A replica that waits for a view tells its peers so, and each node then names the
// remedy. The notices change nothing in the protocol. Peers that do not admit each other learn the
// same from their handshakes.

// TooFewDisks tells an operator what [Group.HasTooFewDisks] means, and what to do.
const TooFewDisks = "too many voters have replaced disks, which have no vote, so no view can " +
	"start; replace no further directory; stop the nodes, " + advice.RebuildFromAll

const (
	// codeWiped is the code of the notice. It is a request to the group, without a body or a reply.
	codeWiped uint32 = 0x4000_01a0
	// wipedTicks is how long a replica waits for a view before its first notice, and between two
	// notices. A view that runs is joined sooner, so that a normal replacement sends none.
	wipedTicks = 300
	// wipedNotices is for how many of those periods a notice counts. One may thus be lost.
	wipedNotices = 3
)

// lostDisks is what a replica knows about the replaced disks of its group.
type lostDisks struct {
	// until has, for each peer, this node's time up to which the peer's last notice counts.
	until [members.NodesMax]atomic.Uint64
	// waited counts the ticks for which this replica has been wiped and without a primary. stopped
	// counts those for which too few disks have been left. Both belong to the group's event loop.
	waited, stopped int
}

// hearWiped records a message if it is a notice, and reports whether it is.
func (g *Group) hearWiped(from wire.ReplicaID, m wire.Message) bool {
	request, is := m.(*wire.Request)
	if !is || request.Code != codeWiped || request.Operation != wire.OperationNonReplicated {
		return false
	}
	if n := g.node; from < members.NodesMax {
		lasts := time.Duration(wipedNotices*wipedTicks) * n.config.Tick
		g.lostDisks.until[from].Store(n.clock.Clock.Now() + uint64(lasts.Microseconds()))
	}
	return true
}

// tickLostDisks sends this replica's notice when it is due, and logs that too few disks are left.
func (g *Group) tickLostDisks() {
	l, n, now := &g.lostDisks, g.node, g.host.Standing()
	wiped := g.wipedVoters(now)
	// A wiped replica boots in view 0, which says nothing until a primary has confirmed it.
	if !now.Wiped || n.Serves(now) && !wiped.Has(now.Primary) && !g.host.Progress().Unconfirmed {
		l.waited = 0
	} else {
		l.waited += g.batch
	}
	if l.waited >= wipedTicks && l.waited%wipedTicks < g.batch {
		g.sendWiped()
	}
	wiped &^= members.Only(n.config.Replica)
	wiped.AddIf(l.waited > 0, n.config.Replica)
	hadTooFew := g.HasTooFewDisks()
	l.stopped += g.batch
	if !n.lacksDisks(g.voters(now.View), wiped) || g.Unready() == "" {
		l.stopped = 0
	}
	if g.HasTooFewDisks() && !hadTooFew && !n.loggedLostDisks.Swap(true) {
		n.config.Log.Error(TooFewDisks, "group", g.id)
	}
}

func (g *Group) sendWiped() {
	n := g.node
	for peer := range (n.Members().Nodes() &^ members.Only(n.config.Replica)).All {
		n.send(peer, &wire.Request{ // The client ID is a placeholder.
			Cluster: n.cluster, Group: g.id, Client: wire.ClientID{Lo: 1},
			Operation: wire.OperationNonReplicated, Code: codeWiped,
		})
	}
}

// wipedVoters returns this node if its replica is wiped, and the voters whose notice still counts.
func (g *Group) wipedVoters(now vsr.Standing) (wiped members.Nodes) {
	n := g.node
	wiped.AddIf(now.Wiped, n.config.Replica)
	for peer := range g.voters(now.View).All {
		until := g.lostDisks.until[peer].Load()
		wiped.AddIf(until != 0 && n.clock.Clock.Now() < until, peer)
	}
	return wiped
}

// lacksDisks reports whether the voters that have their disks are no view-change quorum. It reports
// false unless one of them answers, because a primary may be running among them.
func (n *Node) lacksDisks(voters, wiped members.Nodes) bool {
	unadmitted, blank := n.env.Network.Unadmitted()
	left := voters &^ (wiped | blank)
	return left != 0 && left.Count() < vsr.QuorumsOf(voters.Count()).ViewChange &&
		left&(n.reached()|unadmitted) != 0
}

// HasTooFewDisks reports that the group cannot start a view, because too many of its voters have
// replaced disks. Call it in the group's event loop.
func (g *Group) HasTooFewDisks() bool { return g.lostDisks.stopped >= overdueTicks }
