package statuscmd

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/members"
)

// Each node knows only its own directory, but the remedy depends on how many voters still have
// theirs. This file adds the answers up, and decides on one next step. It does no I/O.

// condition is the state of a member's data directory.
type condition uint8

const (
	intact   condition = iota // It has the member's latest files.
	oldCopy                   // It is marked as an old copy.
	replaced                  // It is blank, or has not fetched the data of the lost disk yet.
	halted                    // One of its replicas has another state than its group.
	silent                    // The node has not answered.
	gone                      // The node is silent, and its disk is assumed to be lost.
)

// member is what the verdict needs to know about one node.
type member struct {
	node      int
	role      members.Role
	condition condition
	// isReady reports that the node is ready and has all its links. serves reports that it has a
	// primary with a quorum.
	isReady, serves bool
	// isReached is set for a silent member that another node has a connection with.
	isReached bool
	// isFetching is set for a replaced disk that has joined its views, and so heals by itself.
	isFetching bool
	// hasGoneOn is set for an old copy that has taken writes before it was noticed.
	hasGoneOn bool
	// cannotRejoin is set if the directory will never take part again: its peers refuse it, or it is
	// of a past that they have left.
	cannotRejoin bool
	// isMisplaced reports that the peers do not find the node at its listed address.
	isMisplaced bool
	// hasFault reports a problem that only the operator can resolve, such as a full disk.
	hasFault bool
	// seesTooFewDisks and seesLostWrites report that the node has found a group which can start no
	// view: too many of its disks were replaced, or all of its logs have lost writes.
	seesTooFewDisks, seesLostWrites bool
	// seesLostOp reports that no replica has supplied an op which one of the node's groups needs.
	seesLostOp bool
}

// action is the kind of a step, as the JSON has it.
type action string

const (
	doNothing action = "nothing"
	doWait    action = "wait"
	doAsk     action = "ask"
	doStart   action = "start"
	doResolve action = "resolve"
	doMove    action = "move"
	doReplace action = "replace"
	doGiveUp  action = "give_up"
	doRebuild action = "rebuild"
	doChoose  action = "choose"
	doRestore action = "restore"
)

// step is one thing for the operator to do.
type step struct {
	Action action `json:"action"`
	// Nodes are the nodes to act on. For a rebuild, they are those whose directories to give. For a
	// choice, Nodes have one history and Others the other.
	Nodes  []int `json:"nodes,omitempty"`
	Others []int `json:"others,omitempty"`
	// Text is the step in words.
	Text string `json:"text"`
}

// tally counts the voters by their condition.
type tally struct {
	Intact   int `json:"intact"`
	Copies   int `json:"copies"`
	Replaced int `json:"replaced"`
	Halted   int `json:"halted"`
	Silent   int `json:"silent"`
}

// verdict is the state of a whole cluster.
type verdict struct {
	Voters tally `json:"voters"`
	Next   step  `json:"next"`
	// IfGone is set if Next is to start nodes. It is the step for the case that their disks are lost.
	IfGone *step `json:"if_gone,omitempty"`
}

// cluster has all members, in the order of their numbers.
type cluster []member

func (c cluster) where(holds func(member) bool) (nodes []int) {
	for _, m := range c {
		if holds(m) {
			nodes = append(nodes, m.node)
		}
	}
	return nodes
}

func (c cluster) in(conditions ...condition) []int {
	return c.where(func(m member) bool { return slices.Contains(conditions, m.condition) })
}

func (c cluster) has(holds func(member) bool) bool { return slices.ContainsFunc(c, holds) }

func (c cluster) without(roles ...members.Role) cluster {
	return slices.DeleteFunc(slices.Clone(c), func(m member) bool {
		return slices.Contains(roles, m.role)
	})
}

func (c cluster) voters() cluster { return c.without(members.RoleLearner, members.RoleReader) }

// decide returns the verdict, without the texts of its steps. A silent member comes first, because
// its directory may have the last copy of a write.
func decide(c cluster) verdict {
	voters := c.voters()
	v := verdict{Voters: tally{
		Intact: len(voters.in(intact)), Copies: len(voters.in(oldCopy)),
		Replaced: len(voters.in(replaced)), Halted: len(voters.in(halted)),
		Silent: len(voters.in(silent)),
	}}
	down := c.where(func(m member) bool { return m.condition == silent && !m.isReached })
	switch {
	case len(down) > 0:
		v.Next = step{Action: doStart, Nodes: down}
		v.IfGone = new(c.assumingGone().next())
	case len(c.in(silent)) > 0:
		v.Next = step{Action: doAsk, Nodes: c.in(silent)}
	default:
		v.Next = c.next()
	}
	return v
}

// assumingGone returns the cluster as it is if the members that are down have lost their disks.
func (c cluster) assumingGone() cluster {
	c = slices.Clone(c)
	for i, m := range c {
		if m.condition == silent && !m.isReached {
			c[i].condition = gone
		}
	}
	return c
}

// next returns the step for a cluster of which no member is down with its disk.
func (c cluster) next() step {
	if unasked := c.in(silent); len(unasked) > 0 {
		return step{Action: doAsk, Nodes: unasked}
	}
	if c.isBeyondRepair() {
		return c.newCluster()
	}
	if misplaced := c.where(func(m member) bool { return m.isMisplaced }); len(misplaced) > 0 {
		return step{Action: doMove, Nodes: misplaced}
	}
	if c.has(func(m member) bool { return m.seesLostOp }) {
		return step{Action: doGiveUp, Nodes: c.in(intact, oldCopy, halted)}
	}
	unusable := c.where(func(m member) bool {
		return m.condition == gone || m.condition == halted || m.cannotRejoin
	})
	if len(unusable) > 0 && c.canElect(member.isSound) {
		return step{Action: doReplace, Nodes: unusable[:1]} // One at a time.
	}
	if faulty := c.where(func(m member) bool { return m.hasFault }); len(faulty) > 0 {
		return step{Action: doResolve, Nodes: faulty}
	}
	unready := c.where(func(m member) bool { return !m.isReady && m.condition != gone })
	if len(unready) > 0 {
		return step{Action: doWait, Nodes: unready}
	}
	return step{Action: doNothing}
}

// isSound reports whether a member has a vote and its latest files.
func (m member) isSound() bool { return m.condition == intact && !m.cannotRejoin }

// isBeyondRepair reports whether some group will never serve again under this cluster's identity.
func (c cluster) isBeyondRepair() bool {
	if c.has(func(m member) bool { return m.seesLostWrites || m.seesTooFewDisks }) {
		return true
	}
	// A replaced disk may still join a primary that has kept running. Only the nodes can tell that
	// none has, by seesTooFewDisks, which an intact voter reports at the latest.
	mayJoin := len(c.voters().in(intact)) > 0 && len(c.in(oldCopy, halted, gone)) == 0
	return !c.canElect(func(m member) bool {
		return m.isSound() || m.condition == replaced && !m.cannotRejoin && (m.isFetching || mayJoin)
	})
}

// canElect reports whether the members that count can start a view, or heal enough old copies for
// that. During a change of voters that must hold for the new voters. It must also hold for the old
// ones, unless a node serves.
func (c cluster) canElect(counts func(member) bool) bool {
	suffices := func(voters cluster) bool {
		quorums, have := vsr.QuorumsOf(len(voters)), len(voters.where(counts))
		copies := voters.where(func(m member) bool { return m.condition == oldCopy && !m.cannotRejoin })
		return have >= quorums.ViewChange ||
			have >= quorums.Nack && have+len(copies) >= quorums.ViewChange
	}
	voters := c.voters()
	return suffices(voters.without(members.RoleLeaving)) &&
		(suffices(voters.without(members.RoleJoining)) || c.has(func(m member) bool { return m.serves }))
}

// newCluster returns the step that makes a new cluster from what is left. A halted node has another
// history than the others, and so has a copy that has gone on.
func (c cluster) newCluster() step {
	left := c.in(intact, oldCopy, halted)
	if len(left) == 0 {
		return step{Action: doRestore}
	}
	apart := c.where(func(m member) bool { return m.hasGoneOn && m.condition == oldCopy })
	if len(apart) == 0 {
		apart = c.in(halted)
	}
	others := slices.DeleteFunc(slices.Clone(left), func(node int) bool {
		return slices.Contains(apart, node)
	})
	if len(apart) > 0 && len(others) > 0 {
		return step{Action: doChoose, Nodes: apart, Others: others}
	}
	return step{Action: doRebuild, Nodes: left}
}
