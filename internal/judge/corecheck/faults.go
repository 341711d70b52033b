package corecheck

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/traces"
)

// A fault excuses the loss of stored data, so a vague record of it can hide a defect. Suppose that
// one bit flips in the body of op 7 of group 2, and the next boot also drops op 5 of group 1.
//
// A test of real nodes knows only that it has damaged the WAL. Its fault strikes all groups of the
// node, and excuses both losses. A simulator knows which bytes it has changed. Its fault names
// group 2 and the prepare of op 7, and the validator rejects that boot. A trace whose first fault
// has choices is validated with the constant Exact.

// faults has the specification's fault for each name in a trace. A lost disk and an old copy are
// a step of their own, Wipe.
var faults = map[string]core.Faults{
	traces.FaultLog: core.FaultLog, traces.FaultCache: core.FaultCache,
	traces.FaultSnapshot: core.FaultSnapshot, traces.FaultRead: core.FaultRead,
}

// lateFaults are the faults of one replica that have struck while its process ran. The process may
// boot the replica afterwards from an earlier reading of the WAL, which does not show them.
type lateFaults struct {
	// incarnation identifies the boot of the process.
	incarnation string
	// faults are their kinds.
	faults core.Faults
	// named are the bodies that they can destroy.
	named core.Set
}

// inject applies a fault to the replica that it names, or else to every replica of its node.
func (c *Checker) inject(e *traces.Event) string {
	fault, known := faults[e.Args.Reason]
	isCopy := e.Args.Reason == traces.FaultCopy
	if !known && !isCopy && e.Args.Reason != traces.FaultDisk {
		return fmt.Sprintf("the fault %q is none of log, cache, snapshot, read, disk and copy",
			e.Args.Reason)
	}
	if !c.struck {
		c.struck, c.exact = true, e.Choices != nil
		for _, g := range c.groups {
			g.Exact = c.exact
		}
	}
	if known && c.exact && e.Choices != nil && e.Group != "" {
		return c.injectInGroup(e, fault)
	}
	c.nodes[e.Replica].faults |= fault
	c.hasCopies = c.hasCopies || isCopy
	if !known {
		c.endQuestions(e.Replica)
	}
	for _, g := range c.groups {
		switch {
		case known:
			g.damageAll(e.Replica, fault)
		case isCopy:
			g.Copies = true
			g.apply(&core.Step{Kind: core.Wipe, Replica: e.Replica, Fault: core.FaultCopy})
			g.inventReports()
		default:
			g.apply(&core.Step{Kind: core.Wipe, Replica: e.Replica})
		}
	}
	return ""
}

// injectInGroup applies a fault that names its group and the prepares that it can destroy. It skips
// a prepare that the checker has forgotten, because no replica depends on that any more.
func (c *Checker) injectInGroup(e *traces.Event, fault core.Faults) string {
	g := c.groups[e.Group]
	if g == nil {
		return "" // No replica has booted, so none has anything to lose.
	}
	named := g.set(e.Choices.Faulty)
	if refusal := g.damage(e.Replica, fault, named); refusal != "" {
		return fmt.Sprintf("%s is not enabled: %s", core.Damage, refusal)
	}
	late, now := &g.late[e.Replica], c.nodes[e.Replica].incarnation
	if late.incarnation != now {
		*late = lateFaults{incarnation: now}
	}
	late.faults |= fault
	late.named = core.SetOf(slices.Concat(late.named, named))
	return ""
}

// damageAll applies faults that name no prepare. Those of the WAL can destroy any that the replica
// has written.
func (g *group) damageAll(replica int, faults core.Faults) {
	if g.Exact && faults&core.FaultCache != 0 {
		faults |= core.FaultLog
	}
	g.damage(replica, faults, g.Replicas[replica].Written)
}

// damage takes one step for each of some faults. The first that can destroy bodies gets those of
// the named ones that the replica has written.
func (g *group) damage(replica int, all core.Faults, named core.Set) core.Refusal {
	for fault := core.FaultLog; fault <= all; fault <<= 1 {
		if all&fault == 0 {
			continue
		}
		step := core.Step{Kind: core.Damage, Replica: replica, Fault: fault}
		if g.NamesBodies(fault) {
			step.Named, named = named.Where(g.Replicas[replica].Written.Has), nil
		}
		if refusal := g.apply(&step); refusal != "" {
			return refusal
		}
	}
	return ""
}
