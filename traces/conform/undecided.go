package conform

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/verdict/candidates"
	"github.com/viewstamp/viewstamp/traces"
)

// A mismatch between a trace and the model is not always a violation. The trace may omit fields
// that the checker needs (open fields), or its disks may lose data, which the model's disks cannot.
// This file recognizes those cases, in which the result is undecided.

// explanationsMax bounds the number of model states that may fit the events of one group. Only open
// fields make the set grow that far.
const explanationsMax = candidates.Max

// inferred are the fields from which the checker infers steps that a trace does not show: the
// writes that a crash hid, and the steps that a checkpoint replaces.
var inferred = []string{"view", "op_head", "hollow", "commit_min"}

// masked adds the header's open fields to the event's own. The value of an open field is
// meaningless, so masked also clears each open field whose zero value means "not given".
func masked(e traces.Event, open []string) traces.Event {
	if len(e.Open) == 0 {
		e.Open = open
	} else if len(open) > 0 {
		e.Open = slices.Concat(open, e.Open)
	}
	for _, field := range e.Open {
		switch field {
		case "head_checksum":
			e.After.HeadChecksum = ""
		case "incarnation":
			e.After.Incarnation = ""
		case "stop":
			e.After.Stop = ""
		case "hollow":
			e.After.Hollow = nil
		case "pipeline":
			e.After.Pipeline = nil
		case "in_doubt":
			e.After.InDoubt = false
		case "args.op":
			e.Args.Op = 0
		case "args.checksum":
			e.Args.Checksum = ""
		case "args.view":
			e.Args.View = 0
		case "args.commit":
			e.Args.Commit = 0
		case "args.to":
			e.Args.To = nil
		case "args.quorum":
			e.Args.Quorum = nil
		}
	}
	return e
}

// note records whether an event makes later mismatches of its group inconclusive. It sets
// c.untrusted if the replica's log may lack acknowledged ops. It sets c.blind to the name of a
// field that the event omits, if the checker needs that field to follow a restart or checkpoints.
func (c *checker) note(e traces.Event) {
	c.untrusted = c.untrusted || e.After.InDoubt
	if c.blind != "" || len(e.Open) == 0 || e.Action != traces.ActionRestart && !c.compact {
		return
	}
	for _, field := range inferred {
		if !e.Says(field) {
			c.blind = field
		}
	}
	if c.compact && !e.Says("log_view") {
		c.blind = "log_view"
	}
}

// excuse returns why a mismatch at an event proves nothing, or "" if it is a violation. lossy says
// that the trace's disks may lose data.
func (c *checker) excuse(e traces.Event, lossy bool) string {
	switch {
	case c.blind != "":
		return fmt.Sprintf("the checker needs the open field %s to follow restarts and checkpoints",
			c.blind)
	case !lossy:
		return ""
	case e.Action == traces.ActionRestart:
		return "the replica restarted from a disk that may have lost data, which the model lacks"
	case c.untrusted:
		return "a replica of the group has had an untrusted log, which the model lacks"
	case c.losesBody(e):
		return "the replica found a stored op corrupt, which the model lacks"
	}
	return ""
}

// losesBody reports whether the event shows that the replica lacks, or has repaired, a body that it
// stores according to the model.
func (c *checker) losesBody(e traces.Event) bool {
	return slices.ContainsFunc(c.now, func(x explanation) bool {
		log, held := x.state.Log(e.Replica), x.state.Bodies(e.Replica)
		stored := func(op uint64) bool {
			return op >= 1 && op <= uint64(len(log)) && held.Has(log[op-1])
		}
		return slices.ContainsFunc(e.After.Hollow, stored) ||
			e.Action == traces.ActionRepairPrepare && stored(e.Args.Op)
	})
}

func (c *Checker) giveUp(g *checker, why string) {
	g.abandoned, g.now = true, nil
	c.report.Undecided = cmp.Or(c.report.Undecided, why)
}

// namesOp reports whether an event gives the checksum of an op, without which the checker cannot
// tell whether the replicas agree.
func namesOp(e traces.Event) bool {
	return e.Args.Checksum != "" && !e.Stutter || e.After.HeadChecksum != "" && e.After.OpHead > 0
}
