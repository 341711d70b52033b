package vsr

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// This file has repair, by which a replica fetches the body of a log entry whose header it has. It
// models the spec's module Repair. See the rules R6, R9, R10 and R13 of docs/internals/rules.md.

// wanted is the spec's Wanted: the entry whose body r needs at op. A backup takes it from its log.
// A new primary that has not started its view takes it from the log that it has chosen from the
// votes (its merged log).
func (s *State) wanted(c *Config, r int, op Op) (Entry, bool) {
	if s.isBackup(r) {
		if e, found := s.headers[r].At(op); found {
			return e, true
		}
	}
	if s.merged[r] != nil && !c.bug(RepairOnlyWhenNormal) {
		return s.merged[r].Log.At(op)
	}
	return Entry{}, false
}

// wantedHead returns the highest op whose body r can need.
func (s *State) wantedHead(r int) Op {
	head := Op(0)
	if s.isBackup(r) {
		head = s.headers[r].Head()
	}
	if s.merged[r] != nil {
		head = max(head, s.merged[r].Log.Head())
	}
	return head
}

// RepairPrepare is RepairPrepare(r, op): the body of op arrives from another replica, which may
// have crashed or moved on since it sent it. A backup then acknowledges the op. R8, R9.
func RepairPrepare(c *Config, s *State, r int, op Op, yield Yield) {
	if !repairPrepareGuard(c, s, r, op, false).ok() {
		return
	}
	e, _ := s.wanted(c, r, op)
	t := *s
	t.bodies[r] = s.bodies[r].with(e)
	if s.isBackup(r) {
		t.sendPrepareOK(r, s.view[r], e)
		if c.LazyLogView && t.headers[r].in(t.bodies[r]) {
			t.logViewDurable[r] = s.logView[r]
		}
	}
	yield(Action{Kind: ActionRepairPrepare, Replica: r, Arg: int(op)}, t)
}

// repairPrepareGuard is the guard of the spec's RepairPrepare: another replica stores the body. If
// onlyUp is set, that replica must not be recovering. The guard is then that of LiveRepair, the
// form of the action to which fairness applies.
func repairPrepareGuard(c *Config, s *State, r int, op Op, onlyUp bool) refusal {
	if s.isBackup(r) {
		if because := repairOrderGuard(c, s, r, op); !because.ok() {
			return because
		}
	}
	e, found := s.wanted(c, r, op)
	if !found {
		return refuse("r%d has no log that it repairs at op %d",
			"an op of a backup's log or of a new primary's merged log", uint32(r), uint32(op))
	}
	if s.stored(c, r, e) {
		return refuse("r%d stores the body of op %d", "a missing body", uint32(r), uint32(op))
	}
	for source := range s.n {
		if source != r && s.bodies[source].Has(e) &&
			!(onlyUp && s.status[source] == StatusRecovering) {
			return enabled
		}
	}
	return refuse("no other replica stores the body of op %d", "a source", uint32(op))
}

// repairOrderGuard restricts which body a backup repairs next. In the variant LazyLogView, headers
// are not durable, and a restart loses every op above a missing body. So the backup repairs in
// ascending order.
func repairOrderGuard(c *Config, s *State, r int, op Op) refusal {
	if c.bug(NarrowRepair) && op > s.commitMax[r] {
		return refuse("op %d is above commit_max of r%d", "an op at or below it (narrow_repair)",
			uint32(op), uint32(r))
	}
	if c.bug(FillIsDuplicate) {
		return refuse("op %d is not above the head of r%d", "one above it (fill_is_duplicate)",
			uint32(op), uint32(r))
	}
	if c.LazyLogView && !c.bug(AckOverHole) && op != s.contiguous(c, r)+1 {
		return refuse("op %d is not the lowest hole of r%d", "op %d (LazyLogView)",
			uint32(op), uint32(r), uint32(s.contiguous(c, r)+1))
	}
	return enabled
}

func liveRepairEnabled(c *Config, s *State, r int) bool {
	return scaffold.ExistsIn(1, s.wantedHead(r), func(op Op) bool {
		return repairPrepareGuard(c, s, r, op, true).ok()
	})
}
