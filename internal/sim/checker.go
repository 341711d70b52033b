package sim

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// checker checks what Core cannot see in the events that it judges: a frame that leaves before its
// write is durable, a reply that goes to the wrong request, the state of a state machine, a step
// that a replica owes and does not take, and limits.
type checker struct {
	s *simulation
	// committed has the checksum of each committed op, op 1 first.
	committed []wire.Checksum
	// states has the checksum of the state machine after each executed op, op 1 first.
	states   []wire.Checksum
	replicas []watched
	// newest is the highest view that a primary has started.
	newest wire.View
	// writes has the executed writes of each key, in the order of their ops.
	writes [][]registerWrite
	// acknowledged is the highest op that some client knows to be executed.
	acknowledged wire.Op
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
	// voted is the highest view in which it has voted, on any disk.
	voted wire.View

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
		writes: make([][]registerWrite, keysMax),
	}
	for i := range c.replicas {
		c.replicas[i].last = vsr.State{Status: vsr.StatusNormal}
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
		c.newest = max(c.newest, e.View)
	case vsr.ActionSendDoViewChange:
		w.voted = max(w.voted, e.View)
	case vsr.ActionRecover:
		w.rejoining.adopted = w.rejoining.answered
		c.adoptsLog(replica, e)
	case vsr.EventRaiseHead, vsr.ActionReceiveStartView:
		c.adoptsLog(replica, e)
	}
	r.Actions[string(e.Action)]++
}

// commit records an op when a primary first commits it.
func (c *checker) commit(id wire.PrepareID) {
	if int(id.Op) == len(c.committed)+1 {
		c.committed = append(c.committed, id.Checksum)
	}
}

// executing reports whether the replica's oldest execution is that of its next committed op, and
// has a body. Core judges the event of an execution, and this the op that the host is given (R5).
func (c *checker) executing(replica int) bool {
	w, id := &c.replicas[replica], c.s.cluster.members[replica].executes[0]
	isNext := id.Op == w.executed+1 && int(id.Op) <= len(c.committed) &&
		c.committed[id.Op-1] == id.Checksum
	if !isNext || c.disk(replica).read(id) == nil {
		c.s.fail(FailExecution, "replica %d executes %v after op %d, which is not the next committed op "+
			"or is not stored", replica, id, w.executed)
		return false
	}
	return true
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
}

// holdsRequest reports whether a prepare holds the request that a reply answers.
func holdsRequest(p *wire.Prepare, m *wire.Reply) bool {
	requests, err := wire.Unbatch(p)
	return err == nil && slices.ContainsFunc(requests, func(q *wire.Prepare) bool {
		return q.Header.Client == m.Client && q.Header.Request == m.Number
	})
}
