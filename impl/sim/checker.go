package sim

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// checker compares what the replicas really do with what their events report. Core judges the
// events, but it cannot see a frame that leaves before its write is durable, or a reply that goes
// to the wrong request. So the checker reads disks, frames, executions and replies.
type checker struct {
	s *simulation
	// committed has the checksum of each committed op, op 1 first.
	committed []wire.Checksum
	// states has the checksum of the state machine after each executed op, op 1 first.
	states   []wire.Checksum
	replicas []watched
	// prepared has the prepare that the primary of a view has sent for an op.
	prepared map[viewOp]wire.Checksum
	// started has the prepare that the StartViews of a view name for an op.
	started map[viewOp]wire.Checksum
	// startedAt has the last op of the first StartView of each view.
	startedAt map[wire.View]wire.Op
	// newest is the highest view that a primary has started.
	newest wire.View
	// writes has the executed writes of each key, in the order of their ops.
	writes [][]registerWrite
	// acknowledged is the highest op that some client knows to be executed.
	acknowledged wire.Op
	// lost counts the disks that have lost data. Each excuses one copy of every op.
	lost int
	// moved is set when a log was replaced or shortened. The end of the tick then searches the
	// disks for all committed and acknowledged ops, which is too slow to do at every tick.
	moved bool
	// asked has each ConfirmView that was sent, so that an answer can be matched (R16, R19).
	asked map[asking]bool
}

type viewOp struct {
	view wire.View
	op   wire.Op
}

// watched is what the checker remembers of one replica.
type watched struct {
	// last is its state after its last event.
	last vsr.State
	// superblock is the last one that was seen on its disk.
	superblock vsr.Superblock
	// durable is the last view that was seen on its disk.
	durable wire.View
	// executed is the last op that its present boot has executed.
	executed wire.Op
	// spoken is the highest view that it has announced. It must not act in an earlier one.
	spoken wire.View
	// voted has the views in which it has voted, and votes has the frame of each vote.
	voted map[wire.View]bool
	votes map[wire.View]frameID
	// doubted has the views in which it voted while its disk had an untrusted log.
	doubted map[wire.View]bool
	// acked has the ops that it has acknowledged on any disk, until an adopted log replaces them.
	acked map[wire.PrepareID]bool

	// Each remaining field belongs to the check in the file that defines its type.
	promises  promises
	transfer  transferring
	rejoining rejoining
	adopting  adopting
	serving   serving
	turning   turning
	pacing    pacing
}

func newChecker(s *simulation) *checker {
	c := &checker{
		s: s, replicas: make([]watched, s.options.Replicas),
		prepared:  map[viewOp]wire.Checksum{},
		started:   map[viewOp]wire.Checksum{},
		startedAt: map[wire.View]wire.Op{}, writes: make([][]registerWrite, keysMax),
		asked: map[asking]bool{},
	}
	for i := range c.replicas {
		c.replicas[i] = watched{
			last:  vsr.State{Status: vsr.StatusNormal},
			voted: map[wire.View]bool{}, votes: map[wire.View]frameID{},
			acked: map[wire.PrepareID]bool{},
		}
	}
	return c
}

// state returns a replica's state as of its last event.
func (c *checker) state(replica int) *vsr.State { return &c.replicas[replica].last }

// newestPrimary returns the primary of the newest view that has started.
func (c *checker) newestPrimary() int { return int(c.newest) % c.s.options.Replicas }

func (c *checker) disk(replica int) *disk { return &c.s.cluster.members[replica].disk }

// onEvent counts an event, and notes what the disks and frames must show after it.
func (c *checker) onEvent(replica int, e *vsr.Event) {
	r, w := c.s.result, &c.replicas[replica]
	w.last = e.After
	r.Stops[e.After.Stop.String()]++
	c.followTransfer(replica, e)
	switch e.Action { //nolint:exhaustive // the other actions have nothing to check by themselves
	case vsr.EventAdmit:
		r.Admissions[e.Class.String()]++
		if e.Class == vsr.RefuseConflict {
			c.s.fail(FailPrimary, "replica %d: prepare %d of view %d contradicts its log of that "+
				"view", replica, e.Op, e.View)
		}
		return
	case vsr.EventRefuse:
		r.Refusals[e.Reason.String()]++
		if e.Reason == vsr.RefuseDivergence {
			c.s.fail(FailAgreement, "replica %d: a log from replica %d lacks committed ops",
				replica, e.From)
		}
		return
	case vsr.ActionPrimaryStore:
		c.storedOwn(replica, wire.PrepareID{Op: e.Op, Checksum: e.Checksum}, "counts")
	case vsr.ActionPrimaryCommit:
		c.commit(wire.PrepareID{Op: e.Op, Checksum: e.Checksum})
	case vsr.ActionBecomePrimary:
		r.ViewChanges++
		c.supersedes(replica)
		c.newest = max(c.newest, e.View)
	case vsr.ActionSendDoViewChange:
		w.voted[e.View] = true
		c.doubts(replica, e.View)
	case vsr.ActionRecover:
		w.rejoining.adopted = w.rejoining.answered
		c.adoptsLog(replica, e)
	case vsr.EventRaiseHead, vsr.ActionReceiveStartView:
		c.adoptsLog(replica, e)
	}
	r.Actions[string(e.Action)]++
	c.moved = c.moved || movesLog(e.Action)
}

// movesLog reports whether an action changes a log other than by adding to it, or hands it on.
func movesLog(a vsr.Action) bool {
	switch a { //nolint:exhaustive // all others leave the log or add to it
	case vsr.ActionBecomePrimary, vsr.ActionReceiveStartView, vsr.ActionRecover,
		vsr.ActionRestart, vsr.ActionSendDoViewChange, vsr.ActionStallTruncate,
		vsr.EventTakeCheckpoint, vsr.EventInstall, vsr.EventRaiseHead:
		return true
	}
	return false
}

// commit records an op when a primary first commits it. A quorum must have it on disk by then.
func (c *checker) commit(id wire.PrepareID) {
	if int(id.Op) == len(c.committed)+1 {
		c.committed = append(c.committed, id.Checksum)
		c.checkDurable(id)
	}
}

// checkDurable requires that a replication quorum of disks holds a committed op. A disk holds it
// in a checkpoint, or as a header in its log together with the body.
func (c *checker) checkDurable(id wire.PrepareID) {
	holders := 0
	for replica := range c.replicas {
		d := c.disk(replica)
		if d.covers(id.Op) {
			holders++
		} else if placed := d.placed(); c.places(&placed, id) && d.read(id) != nil {
			holders++
		}
	}
	quorum := vsr.QuorumsOf(len(c.replicas)).Replication - c.lost
	if holders < quorum {
		c.s.fail(FailDurability, "op %d is committed, but %d disks hold it: expected %d", id.Op,
			holders, quorum)
	}
}

// executing is called before the replica's oldest execution runs: each boot executes each
// committed op once, in order, from a stored body (R5). It reports whether it can run.
func (c *checker) executing(replica int) bool {
	w, id := &c.replicas[replica], c.s.cluster.members[replica].executes[0]
	switch {
	case id.Op != w.executed+1:
		c.s.fail(FailExecution, "replica %d executes op %d after op %d", replica, id.Op, w.executed)
	case int(id.Op) > len(c.committed):
		c.s.fail(FailExecution, "replica %d executes op %d, which is not committed", replica, id.Op)
	case c.committed[id.Op-1] != id.Checksum:
		c.s.fail(FailAgreement, "replica %d executes %v, but %v was committed", replica, id,
			c.committed[id.Op-1])
	case c.disk(replica).read(id) == nil:
		c.s.fail(FailExecution, "replica %d executes op %d without its body", replica, id.Op)
	default:
		return true
	}
	return false
}

// executed compares the state after an execution with that of the first replica that executed
// the op.
func (c *checker) executed(replica int) {
	w := &c.replicas[replica]
	w.executed++
	state := c.s.cluster.Machine(replica).Checksum()
	switch n := wire.Op(len(c.states)); {
	case w.executed == n+1:
		c.states = append(c.states, state)
		c.noteWrites(replica, w.executed)
		c.countRequests(replica, w.executed)
	case c.states[w.executed-1] != state:
		c.s.fail(FailState, "replica %d differs in state from another replica after op %d",
			replica, w.executed)
	default:
		c.s.result.Comparisons++
	}
}

// countRequests counts the requests of an op that is executed for the first time.
func (c *checker) countRequests(replica int, op wire.Op) {
	p := c.disk(replica).read(wire.PrepareID{Op: op, Checksum: c.committed[op-1]})
	if requests, err := wire.Unbatch(p); err == nil && len(requests) > 1 {
		c.s.result.Batched += len(requests)
	}
}

// replied requires that a reply names a committed op, and that this op holds the request.
func (c *checker) replied(replica int, m *wire.Reply) {
	if m.Status != 0 {
		return
	}
	if m.Op == 0 || int(m.Op) > len(c.committed) {
		c.s.fail(FailReply, "replica %d answers with op %d, which is not committed", replica, m.Op)
		return
	}
	id := wire.PrepareID{Op: m.Op, Checksum: c.committed[m.Op-1]}
	if p := c.disk(replica).read(id); p == nil || !holdsRequest(p, m) {
		c.s.fail(FailReply, "replica %d answers request %d with op %d, which belongs to "+
			"another request", replica,
			m.Number, m.Op)
	}
	c.checkDurable(id)
}

// holdsRequest reports whether a prepare holds the request that a reply answers.
func holdsRequest(p *wire.Prepare, m *wire.Reply) bool {
	requests, err := wire.Unbatch(p)
	return err == nil && slices.ContainsFunc(requests, func(q *wire.Prepare) bool {
		return q.Header.Client == m.Client && q.Header.Request == m.Number
	})
}
