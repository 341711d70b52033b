package tolerance

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// Losses returns how many voters a healthy cluster with that many voters may lose, and still change
// its views and commit.
func Losses(voters int) int {
	q := vsr.QuorumsOf(voters)
	return voters - max(q.ViewChange, q.Replication)
}

// Health is one node's information on the health of all members.
type Health struct {
	// Up has the members that run, can be reached, and are not shutting down.
	Up members.Nodes
	// Stalled has the members whose disk does not answer.
	Stalled members.Nodes
	// Halted has the members on which the replica of some group has halted.
	Halted members.Nodes
	// Full has the members that are too short of disk space to accept new data.
	Full members.Nodes
	// Links has, for each member, the peers to which it reports a direct connection.
	Links [members.NodesMax]members.Nodes
}

// mute returns the members that run, but cannot vote in some group because their disk hangs or a
// replica has halted.
func (h *Health) mute() members.Nodes { return h.Stalled | h.Halted }

// AssumeLinks gives all members links to each other.
func (h *Health) AssumeLinks() {
	for node := range h.Links {
		h.Links[node] = members.Below(members.NodesMax)
	}
}

// neighbours returns a node together with the nodes in among to which it has a link. A link counts
// only if both ends report it.
func (h *Health) neighbours(node wire.ReplicaID, among members.Nodes) members.Nodes {
	found := members.Only(node)
	for peer := range (among & h.Links[node]).All {
		found.AddIf(h.Links[peer].Has(node), peer)
	}
	return found
}

// cluster is a set of voters, and the members that remain to relay between them.
type cluster struct{ voters, nodes members.Nodes }

// reach returns the working voters that a node reaches, directly or through one relay.
func (h *Health) reach(node wire.ReplicaID, c cluster) (found members.Nodes) {
	running := c.nodes & h.Up
	if !running.Has(node) {
		return 0
	}
	for relay := range h.neighbours(node, running).All {
		found |= h.neighbours(relay, running)
	}
	return found & c.voters &^ h.mute()
}

// connected returns the voters that reach a view-change quorum.
func (h *Health) connected(c cluster) (found members.Nodes) {
	quorum := vsr.QuorumsOf(c.voters.Count()).ViewChange
	for node := range (c.voters &^ h.mute()).All {
		found.AddIf(h.reach(node, c).Count() >= quorum, node)
	}
	return found
}

// takesWrites reports whether some voter can start a view, and commit new data in it.
func (h *Health) takesWrites(c cluster) bool {
	quorum := vsr.QuorumsOf(c.voters.Count()).Replication
	for node := range (h.connected(c) &^ h.Full).All {
		if (h.reach(node, c) &^ h.Full).Count() >= quorum {
			return true
		}
	}
	return false
}

// Survives returns how many more voters may fail, whichever they are, while the cluster still
// accepts writes. It returns -1 if the cluster accepts no writes now.
func (h *Health) Survives(list *members.List) int {
	voters, survives := list.Target().Voters, members.NodesMax
	// A set of nodes is a bit mask, so this loop visits every set, from the empty one to the full one.
	for lost := range members.Below(members.NodesMax) + 1 {
		if lost&^voters == 0 && !h.takesWrites(cluster{voters, list.Nodes() &^ lost}) {
			survives = min(survives, lost.Count()-1)
		}
	}
	return survives
}

// CheckChange refuses a step from one list to the next after which the cluster would serve worse
// than it does now. A cluster that is already impaired can thus still be repaired. For example, if
// all disks are full, a voter may be replaced by one with a larger disk.
func (h *Health) CheckChange(old, next *members.List) error {
	before, after := cluster{old.Target().Voters, old.Nodes()}, cluster{next.Target().Voters, 0}
	for _, m := range next.Members {
		after.nodes.AddIf(!m.Leaving, m.Node)
	}
	if before.voters == after.voters && old.Nodes()&^next.Nodes() == 0 {
		return nil // The step takes no node away.
	}
	unhealthy := after.voters &^ (h.Up &^ h.mute())
	healthy, quorum := after.voters&^unhealthy, vsr.QuorumsOf(after.voters.Count()).ViewChange
	// A voter that is already cut off does not block the step, but a new voter must not be cut off
	// from the start.
	cutOff := healthy & (h.connected(before) | ^before.voters) &^ h.connected(after)
	switch {
	case before.voters != after.voters && healthy.Count() < quorum:
		return fmt.Errorf("the voters would be %v, and too few of them are healthy for a quorum; first "+
			"start, repair or remove node %v", after.voters, unhealthy)
	case cutOff != 0:
		return fmt.Errorf("the voters would be %v, and node %v would reach no quorum of them; first "+
			"repair its links to the others", after.voters, cutOff)
	case h.takesWrites(before) && !h.takesWrites(after):
		return fmt.Errorf("the voters would be %v, and too few of them have disk space for a quorum; "+
			"first free space on node %v, or replace it", after.voters, after.voters&h.Full)
	}
	return nil
}

// CheckProgress returns why a change in progress cannot take its next step, or nil if it can. The
// next step is the retirement of the earlier epochs (sets of voters), or the promotion of a running
// learner (a member that receives the log but does not vote).
func (h *Health) CheckProgress(list *members.List) error {
	if err := h.CheckChange(list, list.Retire()); err != nil {
		return err
	}
	for node := range h.Up.All {
		promoted, err := list.Promote(node)
		if err == nil {
			err = h.CheckChange(list, promoted)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// ProblemFull is the [Health.Problem] of a member that lacks disk space.
const ProblemFull = "has a full disk"

// Problem describes the faulty disk, replica or link of a member that runs, in words that can
// follow "the node". It returns "" for any other member.
func (h *Health) Problem(node wire.ReplicaID) string {
	unlinked := h.Up &^ h.neighbours(node, h.Up)
	switch {
	case !h.Up.Has(node):
		return ""
	case h.Stalled.Has(node):
		return "has a disk that does not answer"
	case h.Halted.Has(node):
		return "has a replica that has halted; see its log"
	case h.Full.Has(node):
		return ProblemFull
	case unlinked != 0:
		return fmt.Sprintf("has no link to node %v", unlinked)
	}
	return ""
}
