package recovery

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// A recovery must warn whenever acknowledged writes may be lost, even if the surviving directories
// have no trace of those writes. A write is acknowledged when a replication quorum has stored it.
// Call a node a witness if its directory still has every op that the node acknowledged. A write can
// then be missing only if some replication quorum contains no witness. For example, suppose that
// node 0 lags while nodes 1 and 2 go on and then lose their disks. Their blank replacements have
// the right node numbers, but are not witnesses.

// witnesses are one group's witnesses, by a weaker and by a stricter test.
type witnesses struct {
	// present has the nodes whose directory is neither blank nor an old copy, and whose copy of the
	// group is not corrupt.
	present members.Nodes
	// whole has those of them that shut down cleanly, with a log that can be trusted (R15).
	whole members.Nodes
}

// blank reports whether a directory may lack, in every group, ops that its node has acknowledged.
// That is so if the directory replaces a lost disk and has not rejoined (R16). It is also so if the
// directory has no op of the first group.
func (s *Survivor) blank() bool {
	firstGroup, _, err := s.storage.Salvage(groups.First)
	return groups.Replaces(s.record.Groups) || err == nil && firstGroup.Last == 0
}

// awaits reports whether the directory replaces a lost disk, and still lacks a group that the lost
// disk may have had. When a replacement rejoins, it stores the highest ID of such a group in its
// superblock, in the field CommitMax of the node's identity entry.
func (s *Survivor) awaits(group wire.GroupID) bool {
	_, has := s.record.Find(group)
	return !has && group <= wire.GroupID(s.identity.CommitMax)
}

// noteWitnesses records the witnesses of a group for [Survivors.Risks]. corrupt has the directories
// whose copy of the group was unusable.
func (v *Survivors) noteWitnesses(group wire.GroupID, persisted bool, corrupt map[*Survivor]bool) {
	var w witnesses
	list := v.members()
	for _, s := range v.All {
		node, report := s.identity.Replica, s.storage.Report()
		if !list.Has(node, s.members.Since) || s.isBlank || s.awaits(group) || corrupt[s] ||
			v.isOldCopy(s) {
			continue
		}
		w.present |= members.Only(node)
		if report.CleanShutdown && !report.Untrusted(group, persisted) {
			w.whole |= members.Only(node)
		}
	}
	if v.witnesses == nil {
		v.witnesses = map[wire.GroupID]witnesses{}
	}
	v.witnesses[group] = w
}

// Risks returns the last lines of a report. They name the acknowledged writes that may be missing
// from the groups that [Survivors.Replay] has read.
func (v *Survivors) Risks() (lines []string) {
	list := v.members()
	for _, s := range v.All {
		if !list.Has(s.identity.Replica, s.members.Since) {
			lines = append(lines, s.Name+" was removed from its cluster, and has no later writes.")
		} else if s.isBlank {
			lines = append(lines, s.Name+" is blank or has not caught up, and does not count.")
		} else if v.isOldCopy(s) {
			lines = append(lines, s.Name+" is an old copy: its logs are used, but may lack later writes.")
		}
	}
	quorumWithout := func(witnesses members.Nodes) bool {
		return slices.ContainsFunc(list.Epochs, func(e members.Epoch) bool {
			return (e.Voters &^ witnesses).Count() >= vsr.QuorumsOf(e.Voters.Count()).Replication
		})
	}
	missing, damaged := false, false
	for _, w := range v.witnesses {
		missing, damaged = missing || quorumWithout(w.present), damaged || quorumWithout(w.whole)
	}
	switch {
	case missing:
		return append(lines, "MAY BE LOST: later writes that only other nodes had stored.")
	case damaged:
		return append(lines, "MAY BE LOST: the last writes, if the nodes that did not shut down "+
			"cleanly lost power or have a damaged write-ahead log.")
	}
	return lines
}

// members returns the newest member list in the directories. A directory without a list counts as
// having one with as many nodes as it was formatted for. Among lists of one version, the longest
// wins.
func (v *Survivors) members() *members.List {
	newest := members.Founders("", make([]members.Address, 1))
	for _, s := range v.All {
		list := s.members.List
		if list == nil {
			list = members.Founders("", make([]members.Address, max(s.identity.ReplicaCount, 1)))
		}
		if cmp.Or(cmp.Compare(list.Version, newest.Version), len(list.Members)-len(newest.Members)) > 0 {
			newest = list
		}
	}
	return newest
}

// leftBehind returns a note that names the directories with ops that the chosen copy lacks. The
// copies are in order of preference, so those before the chosen one were newer but corrupt. A less
// preferred copy can have committed ops of another history, if the group once went on without those
// ops.
func (v *Survivors) leftBehind(group wire.GroupID, copies []Copy, chosen int) (note string) {
	kept := &copies[chosen]
	for _, s := range v.All {
		state, _ := s.record.Find(group)
		// last becomes the highest op of this directory that the recovery should have kept.
		last, differs := max(state.CommitMax, state.Checkpoint.Op), false
		if i := slices.IndexFunc(copies, func(c Copy) bool { return c.From == s }); i >= 0 {
			c := &copies[i]
			if p, err := s.storage.Read(group, c.Log[c.Last]); err == nil {
				last = max(last, p.Header.Commit)
			}
			if i < chosen {
				last = max(last, c.Last)
			}
			ours, theirs := kept.idOf(last), c.idOf(last)
			differs = !ours.IsZero() && !theirs.IsZero() && ours != theirs
		}
		if last > kept.Last || differs {
			note += fmt.Sprintf("; LOST: ops that only %s had, up to op %d", s.Name, last)
		}
	}
	return note
}

// idOf returns the identity of an op, or zero if the copy does not know it.
func (c *Copy) idOf(op wire.Op) wire.PrepareID {
	if op == c.Snapshot.Prepare.Op {
		return c.Snapshot.Prepare
	}
	return c.Log[op]
}
