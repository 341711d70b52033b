package groups

import (
	"encoding/hex"
	"io"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// The first group's primary proposes the cluster's identity, a random ID that distinguishes it from
// other clusters of the same name (R31). This is called founding. Primaries of several views may
// each propose one, and the first that is executed stays.

func (g *Group) tickFounding() {
	n := g.node
	if g.id != First || n.Members().Founded() {
		return
	}
	mayFound := n.config.MayFound
	if mayFound == nil && n.Holds(members.FoundingLevel) || mayFound != nil && mayFound() {
		n.ProposeFounding()
	}
}

// ProposeFounding proposes an identity, if this node is the primary of the first group and the
// cluster has none. Call it in that group's event loop.
func (n *Node) ProposeFounding() {
	g, list := n.Group(First), n.Members()
	if executed := g.host.ExecutedMembers(); executed != nil && !list.Supersedes(executed) {
		list = executed
	}
	if list.Founded() || !g.mayProposeList() {
		return
	}
	id := make([]byte, members.IDBytes)
	_, _ = io.ReadFull(n.env.Random, id) // It never fails.
	founding := members.Founding{ID: hex.EncodeToString(id), Origin: list.Origin}
	if n.config.SessionsMax != nil {
		founding.SessionsMax = n.config.SessionsMax()
	}
	g.proposeList(list.WithFounding(founding).Encode())
}

// mayProposeList reports whether this replica leads, and has executed the last list that it has
// proposed. The node repeats a proposal until it takes effect. While the log is stuck, the copies
// would otherwise fill the primary's request queue.
func (g *Group) mayProposeList() bool {
	now := g.host.Standing()
	return now.Leads && g.node.members.proposed.passed(now)
}

func (g *Group) proposeList(encoded []byte) {
	now := g.host.Standing()
	g.host.Request(&wire.Request{Operation: members.OperationList, Body: encoded})
	g.node.members.proposed = proposal{now.View, now.Head + 1}
	g.AnnounceSoon()
}
