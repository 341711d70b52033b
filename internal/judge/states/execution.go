package states

import "slices"

// The conformance rules for execution. A replica that breaks one may skip or repeat an op, but its
// state does not prove that.
var (
	ExecutesBodies = Rule{
		"execute-with-body", "4.1", "A replica executes an op only if it has that op's body.",
	}
	ExecutesForward = Rule{
		"execute-forward", "5.1",
		"Execution goes back only in a restart, or to a checkpoint that replaces the state machine.",
	}
)

// noteExecuted records how far the replica has executed. The default of "executed" ends at the
// first null entry, so it goes from 2 to 0 if the executed log [a b] becomes [null b].
func (x *change) noteExecuted() {
	earlier := min(x.r.executed, x.State.Commit)
	x.r.executed = x.State.LastExecuted()
	if x.State.Executed == nil {
		x.r.executed = max(x.r.executed, earlier)
	}
}

// applies reports whether the state lists an op's request as applied.
func (s State) applies(o *op) bool {
	return s.Applied != nil && slices.Contains(*s.Applied, o.entry)
}

// rewinds reports whether execution has gone back without a restart.
func (x *change) rewinds() bool {
	now, before := x.State, x.before
	recovers := x.Restart || now.Status == Recovering || before.Status == Recovering
	if recovers || now.LastExecuted() >= before.LastExecuted() {
		return false
	}
	// Without "executed" and "applied", only the commit number says what has been executed.
	return now.Executed != nil || now.Applied == nil && now.Commit < before.LastExecuted()
}

// mayInstallCheckpoint reports whether the replica has a new checkpoint, or stands at its old one.
func (x *change) mayInstallCheckpoint() bool {
	base := x.State.Compacted()
	return base > x.before.Compacted() || base > 0 && x.State.LastExecuted() == base
}

// executesForward checks a step in which execution goes back. With neither a checkpoint nor
// "applied", such a step breaks a safety rule instead.
func (x *change) executesForward() *Finding {
	now, before := x.State.LastExecuted(), x.before.LastExecuted()
	switch checkpoint, applied := x.mayInstallCheckpoint(), x.State.Applied != nil; {
	case !x.rewinds():
	case checkpoint && !applied:
		return x.broke(ExecutesForward, "went back from executed=%d to executed=%d; if a checkpoint "+
			`has replaced its state machine, report "applied" to show that no op is repeated`, before, now)
	case !checkpoint && applied:
		return x.broke(ExecutesForward, "went back from executed=%d to executed=%d without a restart "+
			"or a checkpoint%s", before, now, hintLogStart)
	}
	return nil
}

// executesBodies checks the ops that the step has executed.
func (x *change) executesBodies() *Finding {
	end := min(x.State.LastExecuted(), len(x.r.log))
	for _, o := range x.r.log[min(x.before.LastExecuted(), end):end] {
		if !x.r.gaps.hollow(o) || o.entry == NoOp {
			continue
		}
		hadBody := !x.Restart && x.before.InLog(o.number) && x.oldLog.hasAt(o.number, o) &&
			!x.oldGaps.hollow(o)
		if !hadBody && !x.State.applies(o) {
			return x.broke(ExecutesBodies, "executed op %d (%s) without its body; if the body is in "+
				`memory, list the op in "unstored"; if a checkpoint covers it, report "applied"`,
				o.number, Word(o.entry))
		}
	}
	return nil
}
