package corecheck_test

import (
	"slices"
	"testing"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/traces"
)

// twoBoots has a run in which replica 2 stores two ops, and two boots of it that may follow.
type twoBoots struct {
	before run
	// whole finds both ops, and empty finds none.
	whole, empty event
	// op1 and op2 are the checksums of the ops.
	op1, op2 string
}

func newTwoBoots(t *testing.T) twoBoots {
	t.Helper()
	g := committedTwice(t)
	before := run(slices.Clone(g.events))
	boot := func(found vsr.Recovered) event {
		g.boot(2, found)
		return g.events[run(g.events).last(traces.ActionRestart)]
	}
	found := vsr.Recovered{Headers: g.written[2]}
	for _, header := range found.Headers {
		found.Stored = append(found.Stored, header.ID())
	}
	whole := boot(found)
	g.validate(record.Fault(2, traces.FaultLog))
	return twoBoots{
		before: before, whole: whole, empty: boot(vsr.Recovered{Untrusted: true}),
		op1: whole.Choices.Stored[0], op2: whole.Choices.Stored[1],
	}
}

// exactFault returns a fault of replica 2 in one group, which can destroy only some prepares.
func exactFault(group, reason string, checksums ...string) event {
	e := record.Fault(2, reason)
	e.Group, e.Choices = group, &traces.Choices{Faulty: checksums}
	return e
}

func TestAnExactFaultExcusesOnlyTheLossOfWhatItNames(t *testing.T) {
	t.Parallel()
	b := newTwoBoots(t)
	const log, cache = traces.FaultLog, traces.FaultCache
	const lost = "no recorded fault explains the loss of a part of the log"
	elsewhere := exactFault("0", log, b.op1, b.op2)
	elsewhere.Replica = 1
	for name, c := range map[string]struct {
		faults run
		want   string
	}{
		"both ops":        {run{exactFault("0", log, b.op1, b.op2)}, ""},
		"one op each":     {run{exactFault("0", log, b.op1), exactFault("0", log, b.op2)}, ""},
		"the whole cache": {run{exactFault("0", cache, b.op1, b.op2)}, ""},
		"the whole node":  {run{exactFault("0", log), record.Fault(2, cache)}, ""},
		"one op":          {run{exactFault("0", log, b.op2)}, "the loss of a body"},
		"the cached tail": {run{exactFault("0", cache, b.op2)}, "a part of the log that was synced"},
		"another group":   {run{exactFault("1", log, b.op1, b.op2)}, lost},
		"another replica": {run{elsewhere}, lost},
		"a snapshot":      {run{exactFault("0", traces.FaultSnapshot)}, lost},
		"a read":          {run{exactFault("0", traces.FaultRead)}, lost},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if r := b.before.with(c.faults...).with(b.empty); c.want == "" {
				r.requireAccepted(t)
			} else {
				r.assertEndRejected(t, c.want)
			}
		})
	}
}

func TestALostCacheTakesNoStoredPrepareIfThePolicySyncs(t *testing.T) {
	t.Parallel()
	b := newTwoBoots(t)
	r := b.before
	for at := range 3 {
		r = r.altered(at, func(e *event) { e.Choices.Replicated = false })
	}
	r = r.with(exactFault("0", traces.FaultCache))
	r.requireAccepted(t)
	r.with(exactFault("0", traces.FaultCache, b.op2)).
		assertEndRejected(t, "Damage is not enabled: a stored prepare was only in the page cache")
}

// A process reads its WAL as it starts, which the boot of group 1 shows here. If a fault strikes
// after that, group 0 still boots with a whole log, and only the next process finds the loss.
func TestAFaultOutlastsABootOnlyIfItsProcessWasAlreadyRunning(t *testing.T) {
	t.Parallel()
	b := newTwoBoots(t)
	start := b.before[2]
	start.Group, start.After.Incarnation = "1", b.whole.After.Incarnation
	for name, fault := range map[string]event{
		"of the node":  record.Fault(2, traces.FaultLog),
		"of the group": exactFault("0", traces.FaultLog, b.op1, b.op2),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b.before.with(start, fault, b.whole, b.empty).requireAccepted(t)
			b.before.with(fault, start, b.whole, b.empty).
				assertEndRejected(t, "no recorded fault explains the loss of a part of the log")
		})
	}
	t.Run("before and after the start", func(t *testing.T) {
		t.Parallel()
		early, late := exactFault("0", traces.FaultLog, b.op1), exactFault("0", traces.FaultLog, b.op2)
		b.before.with(early, start, late, b.whole, b.empty).assertEndRejected(t, "the loss of a body")
	})
}

func TestASecondLostDiskNeedsItsOwnFault(t *testing.T) {
	t.Parallel()
	r := everythingTwice(t)
	r.altered(r.last(traces.EventFault), func(e *event) { e.Replica = 3 }).
		assertRejectedAt(t, r.last(traces.ActionRestart), "Restart is not enabled")
}
