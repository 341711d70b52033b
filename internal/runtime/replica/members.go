package replica

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// The members of a cluster can change (R30). Each version of the member list is an op in the log of
// the first group (group 0). That group's host executes those ops, and keeps the last version in
// its snapshots. Every host also needs the newest list that its node knows, which may be ahead of
// that log.

// SetMembers gives the replica a newer version of GroupConfig.Members. The node must have stored
// it.
func (h *Host) SetMembers(list *members.List) {
	h.config.Members = list
	h.core.SetMembers(list)
}

// Ended reports whether the log ends with a change of voters, after which the primary prepares
// nothing more; see [vsr.Replica.Ended].
func (h *Host) Ended() bool { return h.core.Ended() }

// Settled reports whether the group no longer needs the voters of earlier epochs; see
// [vsr.Replica.Settled].
func (h *Host) Settled() bool { return h.core.Settled() }

// ExecutedMembers returns the member list as of the last executed op. It is nil in all groups but
// the first, and until the log has accepted a list.
func (h *Host) ExecutedMembers() *members.List { return h.executedMembers }

// nodes returns the replicas of the group, learners included.
func (c *GroupConfig) nodes() members.Nodes {
	if c.Members == nil {
		return members.Below(c.ReplicaCount)
	}
	return c.Members.Nodes()
}

func (c *GroupConfig) voters(v wire.View) members.Nodes {
	if c.Members == nil {
		return c.nodes()
	}
	return c.Members.Voters(v)
}

// solo reports whether this replica is the only voter of a view.
func (c *GroupConfig) solo(v wire.View) bool { return c.voters(v) == members.Only(c.Replica) }

func (c *GroupConfig) peers() members.Nodes { return c.nodes() &^ members.Only(c.Replica) }

// alone reports that no other replica exists from which this one could repair its data.
func (c *GroupConfig) alone() bool { return c.nodes().Count() == 1 }

// syncsPrepares reports whether a prepare counts as stored only after a sync. During a change of
// members that is so even with Options.SkipSync: a power loss must erase neither the change nor the
// log that it passes to the new voters.
func (h *Host) syncsPrepares() bool {
	list := h.config.Members
	return h.storage.syncs(h.group) || list != nil && (list.Changing() || h.core.Ended())
}

// isChange reports whether an op is a change of voters, at which no checkpoint may end.
func (h *Host) isChange(header *wire.PrepareHeader) bool {
	_, is := members.Change(header)
	return is && h.config.Members != nil
}

// executeList executes an op that proposes a member list, and ignores other ops. It adopts the list
// only if it is the next version, so of two proposals for one version the first wins.
func (h *Host) executeList(p *wire.Prepare) {
	isList := p.Header.Operation == members.OperationList && p.Header.Client.IsZero()
	if !isList || h.config.OnMembers == nil {
		return
	}
	proposed, err := members.Decode(p.Body)
	if err != nil {
		return
	}
	var lastGroup wire.GroupID
	if h.config.LastGroup != nil {
		lastGroup = h.config.LastGroup()
	}
	if proposed.Succeed(h.executedMembers, lastGroup) {
		h.executedMembers = proposed
		h.config.OnMembers(proposed)
	}
}

func (h *Host) restoreList(encoded []byte) (err error) {
	if len(encoded) == 0 || h.config.OnMembers == nil {
		return nil
	}
	h.executedMembers, err = members.Decode(encoded)
	if err != nil {
		return fmt.Errorf("restore: %w", err)
	}
	h.config.OnMembers(h.executedMembers)
	return nil
}
