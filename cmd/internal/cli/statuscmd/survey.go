package statuscmd

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/node"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// This file turns the nodes' answers into the members that verdict.go decides on.

// twoClusters is the step for answers with different identities. It blames neither side, because
// blank directories of a quorum found a cluster that serves.
const twoClusters = "the addresses are of two clusters; if you meant one, find out which nodes " +
	"have your data, because blank nodes can outnumber them and serve; stop the others, keep all " +
	"directories, and give status only the addresses of the nodes with your data"

// survey has the answers of the nodes that run.
type survey []*node.Status

// judge returns the verdict for some answers, with its texts.
func judge(answers []answer) verdict {
	var all survey
	for _, a := range answers {
		if a.Status != nil {
			all = append(all, a.Status)
		}
	}
	if len(all) == 0 {
		v := verdict{Next: step{Action: doStart, Text: "start the nodes, or correct the addresses"}}
		v.IfGone = &step{Action: doRestore}
		v.IfGone.Text = v.IfGone.describe()
		return v
	}
	reference := all.reference()
	if slices.ContainsFunc(all, func(s *node.Status) bool {
		return s.Cluster != reference.Cluster || identityOf(s) != "" &&
			identityOf(s) != identityOf(reference)
	}) {
		return verdict{Next: step{Action: doResolve, Text: twoClusters}}
	}
	v := decide(all.members(reference))
	v.Next.Text = v.Next.describe()
	if v.IfGone != nil {
		v.IfGone.Text = v.IfGone.describe()
	}
	return v
}

func identityOf(s *node.Status) string { return cmp.Or(s.Members, &members.Report{}).ClusterID }

// reference returns the answer with the best member list: one with an identity, and then the
// newest.
func (all survey) reference() *node.Status {
	version := func(s *node.Status) uint64 { return cmp.Or(s.Members, &members.Report{}).Version }
	return slices.MaxFunc(all, func(a, b *node.Status) int {
		return cmp.Or(cmp.Compare(min(len(identityOf(a)), 1), min(len(identityOf(b)), 1)),
			cmp.Compare(version(a), version(b)))
	})
}

// members returns each member of the reference's list.
func (all survey) members(reference *node.Status) (c cluster) {
	listed := cmp.Or(reference.Members, &members.Report{}).Members
	if len(listed) == 0 { // An early release reports only their number.
		for number := range min(reference.Replicas, members.NodesMax) {
			listed = append(listed, members.Status{Node: number, Role: members.RoleVoter})
		}
	}
	for _, entry := range listed {
		m := member{node: entry.Node, role: entry.Role, condition: silent}
		own := all.answersOf(entry.Node)
		if len(own) == 0 {
			m.isReached = all.reaches(entry.Node)
		} else {
			m = all.examine(m, own[0], identityOf(reference) != "")
			m.hasFault = m.hasFault || slices.ContainsFunc(own, isDuplicate)
		}
		c = append(c, m)
	}
	return c
}

func isDuplicate(s *node.Status) bool { return s.Duplicate }

// answersOf returns the answers of a member. Those of a second process in its place come last.
func (all survey) answersOf(number int) survey {
	var first, last survey
	for _, s := range all {
		if int(s.Replica) == number && s.Duplicate {
			last = append(last, s)
		} else if int(s.Replica) == number {
			first = append(first, s)
		}
	}
	return append(first, last...)
}

func (all survey) reaches(number int) bool {
	return slices.ContainsFunc(all, func(s *node.Status) bool {
		return slices.ContainsFunc(s.Peers, func(p node.PeerStatus) bool {
			return int(p.Replica) == number && p.Connected
		})
	})
}

// examine completes a member from its answer. hasIdentity says whether the cluster has one.
func (all survey) examine(m member, s *node.Status, hasIdentity bool) member {
	isRefused := slices.ContainsFunc(s.Peers, func(p node.PeerStatus) bool { return p.Refused })
	isWiped := hasGroup(s, func(g node.GroupStatus) bool { return g.Wiped })
	isBlank := hasIdentity && identityOf(s) == "" && isRefused
	switch {
	case hasUnready(s, groups.UnreadyHalted):
		m.condition = halted
	case s.OldCopy:
		m.condition = oldCopy
	case isWiped || isBlank:
		m.condition = replaced
	default:
		m.condition = intact
	}
	m.isReady, m.serves = len(s.Problems()) == 0, s.Serving
	m.isFetching = hasUnready(s, groups.UnreadyFetching) || hasUnready(s, groups.UnreadyReplaying)
	m.hasGoneOn, m.isMisplaced = s.WritesMayBeLost, s.Misplaced != "" && !s.Duplicate && !isRefused
	// A blank directory that was formatted as new never gets the log, even while no node serves.
	m.cannotRejoin = isBlank && !isWiped || all.isLeftBehind(s) ||
		!isWiped && !s.Serving && all.isRefusedByAServingNode(s)
	m.hasFault = s.StorageFull || s.DiskStalled || s.Degraded || s.CertificateExpired ||
		s.ClientsLockedOut || s.AcceptFailure != "" || len(s.RestartProblems) > 0 ||
		len(s.SetAside) > 0 || s.WritesMayBeLost && !s.OldCopy
	m.seesTooFewDisks = hasGroup(s, func(g node.GroupStatus) bool { return g.TooFewDisks })
	m.seesLostWrites = hasUnready(s, groups.UnreadyLostWrites)
	m.seesLostOp = hasGroup(s, func(g node.GroupStatus) bool { return g.OpLost })
	return m
}

func hasGroup(s *node.Status, holds func(node.GroupStatus) bool) bool {
	return slices.ContainsFunc(s.Groups, holds)
}

func hasUnready(s *node.Status, reason groups.Unready) bool {
	return hasGroup(s, func(g node.GroupStatus) bool { return g.NotReady == string(reason) })
}

// isRefusedByAServingNode reports whether the side that has a quorum does not admit a directory.
func (all survey) isRefusedByAServingNode(s *node.Status) bool {
	return slices.ContainsFunc(s.Peers, func(p node.PeerStatus) bool {
		peer := all.answersOf(int(p.Replica))
		return p.Refused && len(peer) > 0 && peer[0].Serving
	})
}

// isLeftBehind reports whether an old copy is of a past that the cluster has left: it has the log
// of a view that no other node has reached, although one of them serves. Such a copy never heals
// (R40).
func (all survey) isLeftBehind(s *node.Status) bool {
	serves := func(other *node.Status) bool { return other.Serving }
	if !s.OldCopy || !slices.ContainsFunc(all, serves) {
		return false
	}
	reached := map[wire.GroupID]wire.View{}
	for _, other := range all {
		for _, g := range other.Groups {
			if !other.OldCopy {
				reached[g.Group] = max(reached[g.Group], g.View)
			}
		}
	}
	return hasGroup(s, func(g node.GroupStatus) bool {
		view, isHosted := reached[g.Group]
		return isHosted && g.LogView > view
	})
}
