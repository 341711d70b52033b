package coredrive

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/corerun"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/sim/judged"
	"github.com/viewstamp/viewstamp/model/core"
)

// input is one thing that can happen to a replica. Equal values do the same.
type input struct {
	// replica is whom it happens to.
	replica int
	// what is comparable.
	what cause
}

// cause is an input without its replica. It does nothing if the replica has no use for it.
type cause interface {
	fmt.Stringer
	apply(c *sim.Cluster, judge *judged.Group, replica int)
}

// packet is a message that a boot of a replica has sent. It can arrive any number of times.
type packet struct {
	sim.Packet

	// boot counts the restarts of its sender before it was sent.
	boot int
}

func (p *packet) apply(c *sim.Cluster, _ *judged.Group, r int) {
	c.Input(r, vsr.Receive{Message: p.Message})
}

func (p *packet) String() string { return fmt.Sprintf("%s from r%d", p.Message.Command(), p.From) }

// timer is a tick at which at most one timer runs out.
type timer vsr.Expire

func (t timer) apply(c *sim.Cluster, _ *judged.Group, r int) { c.Input(r, vsr.Expire(t)) }

func (t timer) String() string {
	if t.Timer == vsr.TimerNone {
		return "tick"
	}
	return "timeout"
}

// hostAct is something that the host does, and that needs no argument.
type hostAct string

const (
	finishWrite   hostAct = "write done"
	finishRead    hostAct = "reads done"
	finishExecute hostAct = "execution done"
	leaveView     hostAct = "leave view"
	refuseWrites  hostAct = "no space"
	checkpoint    hostAct = "checkpoint"
	wipe          hostAct = "new disk"
)

func (a hostAct) String() string { return string(a) }

func (a hostAct) apply(c *sim.Cluster, _ *judged.Group, r int) {
	switch {
	case a == wipe:
		c.Wipe(r)
	case !c.Up(r):
	case a == finishWrite && c.Writes(r) > 0:
		c.FinishWrite(r, 0)
	case a == finishRead:
		for range c.Reads(r) { // Repeated requests would otherwise hold up the one that matters.
			c.FinishRead(r, 0)
		}
	case a == finishExecute && c.Executes(r) > 0:
		c.FinishExecute(r)
	case a == leaveView:
		c.Input(r, vsr.LeaveView{})
	case a == refuseWrites:
		c.RefuseWrites(r)
	case a == checkpoint && c.Applied(r) > 0:
		for c.TakeCheckpoint(r); c.Writes(r) > 0; {
			c.FinishWrite(r, 0)
		}
	}
}

// request is a client's write, or with a view the change of voters that names it.
type request struct {
	// client makes the request differ from all earlier ones.
	client uint64
	// change is the view in which the new voters begin, or 0.
	change core.View
}

func (q request) apply(c *sim.Cluster, _ *judged.Group, r int) {
	m := &wire.Request{
		Cluster: sim.ClusterID, Client: wire.ClientID{Lo: q.client}, Session: 1, Number: 1,
		Operation: statemachine.RegisterWrite,
	}
	if q.change != 0 {
		m = &wire.Request{
			Cluster: sim.ClusterID, Operation: members.OperationChange,
			Number: wire.RequestNumber(q.change),
		}
	}
	c.Request(r, m)
}

func (request) String() string { return "request" }

// read is a client's linearizable read, by its ID.
type read uint64

func (id read) apply(c *sim.Cluster, _ *judged.Group, r int) {
	c.Input(r, vsr.ReadRequest{ID: uint64(id), Level: vsr.ReadLinearizable})
}

func (read) String() string { return "read" }

// fault only tells the judge that a fault has struck. A later rot or boot does the damage.
type fault core.Faults

func (f fault) apply(_ *sim.Cluster, judge *judged.Group, r int) {
	judge.Fault(r, corerun.FaultName(core.Faults(f)))
}

func (fault) String() string { return "fault" }

// rot corrupts the body of an op at a running replica.
type rot wire.Op

func (op rot) apply(c *sim.Cluster, _ *judged.Group, r int) { c.Rot(r, wire.Op(op)) }

func (rot) String() string { return "corrupt body" }

// boot is a crash and the next boot.
type boot struct {
	// landed is how many of the unfinished writes reach the disk.
	landed int
	// losesPower is set if the page cache is lost.
	losesPower bool
	// damage is one more than the way of [sim.Cluster.Damage], or 0 for none.
	damage int
}

func (b boot) apply(c *sim.Cluster, _ *judged.Group, r int) {
	c.Crash(r, func(vsr.Input) bool { b.landed--; return b.landed >= 0 })
	if b.losesPower {
		c.LosePower(r)
	}
	if b.damage == 0 || c.Damage(r, b.damage-1) {
		_ = c.Restart(r) // A boot that fails takes no step, so the search passes it over.
	}
}

func (b boot) String() string {
	switch {
	case b.losesPower:
		return "power loss"
	case b.damage > 0:
		return "crash with a damaged log"
	}
	return "crash"
}
