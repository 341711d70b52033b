package progress

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim"
)

// kind is a kind of step of the search.
type kind uint8

// The kinds. A [Scope] bounds how often a path takes each, except for the first two.
const (
	talk kind = iota
	change
	write
	leave
	restart
	checkpoint
	// This kind and the later ones damage a disk.
	corrupt
	loseTail
	losePower
	wipe
	kinds
)

// kindNames are those of the commands of a scenario, where it has such a command.
var kindNames = [kinds]string{
	"talk", "voters", "request", "leave", "restart", "checkpoint", "rot", "lose_tail", "lose_power",
	"wipe",
}

// step is one step of the search.
type step struct {
	kind kind
	// replica takes the step.
	replica wire.ReplicaID
	// peer is the other replica of a talk, or the primary that a change names.
	peer wire.ReplicaID
	// lost is the kind of message that a talk loses, or 0.
	lost wire.Command
	// op is the op that is damaged.
	op uint8
}

// losses are the kinds of message that a talk can lose. The loss of each leaves the two replicas in
// the middle of a commit, a view change or a repair.
var losses = []wire.Command{
	0, wire.CommandPrepareOK, wire.CommandCommit, wire.CommandDoViewChange, wire.CommandStartView,
	wire.CommandRepairPrepare,
}

// String describes the step.
func (s step) String() string {
	switch {
	case s.kind == talk && s.lost != 0:
		return fmt.Sprintf("r%d and r%d talk, and each %s is lost", s.replica, s.peer, s.lost)
	case s.kind == talk:
		return fmt.Sprintf("r%d and r%d talk", s.replica, s.peer)
	case s.kind == change:
		return fmt.Sprintf("r%d proposes the new voters, with the primary r%d", s.replica, s.peer)
	case s.op != 0:
		return fmt.Sprintf("%s r%d op=%d", kindNames[s.kind], s.replica, s.op)
	}
	return fmt.Sprintf("%s r%d", kindNames[s.kind], s.replica)
}

// takeAlone takes a step other than a talk. It leaves the replica without pending work.
func (s step) takeAlone(c *sim.Cluster) {
	r := int(s.replica)
	switch s.kind {
	case write:
		c.Request(r, NewWrite(uint64(c.Core(r).Standing().Head)+1))
	case change:
		c.Request(r, NewChange(c.Server().Members, s.peer))
	case leave:
		c.Input(r, vsr.LeaveView{})
	case restart:
		c.Crash(r, nil)
	case checkpoint:
		c.CheckpointIfPossible(r)
	case corrupt:
		c.Rot(r, wire.Op(s.op))
	case loseTail:
		c.LoseTail(r, wire.Op(s.op))
	case losePower:
		c.LosePower(r)
	case wipe:
		c.Wipe(r)
	case talk, kinds:
	}
	if !c.Up(r) {
		must(c.Restart(r))
	}
	for range 3 { // A sole voter needs a tick each to vote, to merge and to start its view.
		expire(c, r, vsr.Expire{Timer: vsr.TimerNone})
	}
}

// expire gives a replica a tick, and finishes its work before and after.
func expire(c *sim.Cluster, r int, tick vsr.Expire) {
	finishWork(c, r)
	c.Input(r, tick)
	finishWork(c, r)
}

// The bounds of a talk, in case two replicas never come to rest. The talk then just ends there.
const (
	// talkRoundsMax bounds how often the timers expire.
	talkRoundsMax = 12
	// talkHopsMax bounds the round trips after one expiry.
	talkHopsMax = 50
)

// talk lets two replicas repeat their messages until neither changes any more.
func (s step) talk(c *sim.Cluster) {
	pair := []int{int(s.replica), int(s.peer)}
	var before, now []byte
	for range talkRoundsMax {
		for _, r := range pair {
			retransmit(c, r)
		}
		for hops := 0; hops < talkHopsMax && s.deliver(c, pair); {
			hops++
		}
		now = now[:0]
		for _, r := range pair {
			c.Core(r).ForgetTime()
			now = c.Core(r).AppendKey(now)
		}
		if bytes.Equal(now, before) {
			return
		}
		before, now = now, before
	}
}

// retransmit lets each timer of a replica expire that repeats a message.
func retransmit(c *sim.Cluster, r int) {
	for _, timer := range []vsr.Timer{
		vsr.TimerPrepare, vsr.TimerCommit, vsr.TimerViewChange, vsr.TimerProbe, vsr.TimerTransfer,
	} {
		expire(c, r, vsr.Expire{Timer: timer})
	}
	for attempts := range c.Replicas() { // Each attempt asks another peer.
		expire(c, r, vsr.Expire{Timer: vsr.TimerRepair, Attempts: attempts})
	}
}

// deliver gives the two replicas of a talk a tick and their packets, and reports whether they had
// any. All other packets are lost.
func (s step) deliver(c *sim.Cluster, pair []int) (delivered bool) {
	for _, r := range pair {
		expire(c, r, vsr.Expire{Timer: vsr.TimerNone})
	}
	for _, p := range slices.Clone(c.Take()) {
		if slices.Contains(pair, p.To) && p.Message.Command() != s.lost {
			c.Input(p.To, vsr.Receive{Message: p.Message})
			finishWork(c, p.To)
			delivered = true
		}
	}
	return delivered
}
