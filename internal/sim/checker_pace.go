package sim

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// pacing is the last window that the timer of a replica has asked for, while nothing else has
// happened to it than that prepares came and were executed. The zero value is none.
type pacing struct {
	to wire.Op
	// ticks are its own, since.
	ticks int
	// answered says that a prepare of the window has been stored, whole that the last one has.
	answered, whole bool
}

// asksForHole says that a question names its last op alone (R11).
func asksForHole(m *wire.RequestPrepares) bool {
	n := len(m.Wanted)
	return n > 0 && m.Wanted[0] == wire.AnyPrepare && m.Wanted[n-1] != wire.AnyPrepare
}

// backsOff demands that a question which got no answer is followed by a longer wait, however many
// new prepares come meanwhile (R9).
func (c *checker) backsOff(replica int, m *wire.RequestPrepares) {
	p := &c.replicas[replica].pacing
	least := 2 * c.s.plan.timers.RepairTicks
	if c.s.ticking && p.to > 0 && !p.answered && p.ticks > 0 && p.ticks < least {
		c.s.fail(FailBound, "replica %d asks for op %d, %d ticks after an unanswered request: "+
			"expected %d at least", replica, m.FromOp, p.ticks, least)
	}
	*p = pacing{}
	// A question for one op may be for a hole, too; a new primary asks first as it merges.
	if c.s.ticking && len(m.Wanted) > 1 && !asksForHole(m) &&
		c.s.cluster.State(replica).Status == vsr.StatusNormal {
		p.to = m.ToOp
	}
}

// note takes an event of the replica.
func (p *pacing) note(e *vsr.Event) {
	switch e.Action { //nolint:exhaustive // All others may set the timer anew.
	case vsr.ActionReceivePrepare, vsr.ActionRepairPrepare:
		p.answered = p.answered || e.Op <= p.to || e.Action == vsr.ActionRepairPrepare
		p.whole = p.whole || e.Op == p.to && e.Action == vsr.ActionReceivePrepare
	case vsr.ActionReceiveCommit, vsr.ActionWalkExecute, vsr.EventAdmit, vsr.EventRefuse:
	default:
		*p = pacing{}
	}
}

// keepsPace demands, after a tick, that a replica which is still behind has not waited for its
// timer once a window was there (R9). One that writes may be changing its view.
func (c *checker) keepsPace(replica int) {
	p := &c.replicas[replica].pacing
	p.ticks++
	if !p.whole {
		return
	}
	state := c.s.cluster.State(replica)
	if state.OpHead < state.CommitMax && c.s.cluster.Writes(replica) == 0 {
		c.s.fail(FailOwed, "replica %d has repaired its window up to op %d, but does not "+
			"request the next window",
			replica, p.to)
	}
	*p = pacing{}
}
