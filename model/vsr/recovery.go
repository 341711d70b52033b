package vsr

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file has the restart of a replica and its return to a view, the spec's module Recovery. See
// the rules R1, R2, R4 and R11 of docs/internals/rules.md. Section 4.3 of Viewstamped Replication
// Revisited recovers a replica without a disk. Here a replica restarts from its own log, and sends
// a probe that asks the primary for the view's log.

// Restart is Restart(r): r crashes and restarts with its durable state: view, log view, headers and
// bodies. It learns the commit numbers again from the primary. R2, R3.
func Restart(c *Config, s *State, r int, yield Yield) {
	if !restartGuard(c, s, r).ok() {
		return
	}
	t := *s
	t.restarts++
	t.status[r] = StatusRecovering
	n := s.contiguous(c, r)
	// n is the last op up to which all bodies are stored. With LazyLogView or the defect
	// HeadersVolatile, the headers are not durable, so the log ends there.
	if c.LazyLogView || c.bug(HeadersVolatile) {
		t.headers[r] = s.headers[r].upTo(n)
		t.bodies[r] = s.bodies[r].upTo(n)
	}
	// Under the defect VolatileView, the replica takes its view and its log view from the entry at op
	// n. Under SendFirst, a replica in a view change returns to its log view, because its new view was
	// not durable yet.
	last := View(0)
	if e, found := s.headers[r].At(n); found {
		last = e.View
	}
	switch {
	case c.bug(VolatileView):
		t.view[r] = last
	case c.bug(SendFirst) && s.status[r] == StatusViewChange:
		t.view[r] = s.logView[r]
	}
	switch {
	case c.bug(VolatileView):
		t.logView[r] = last
	case c.LazyLogView:
		t.logView[r] = s.logViewDurable[r]
	}
	t.commitMin[r], t.commitMax[r] = 0, 0
	t.pipeline[r] = nil
	if c.bug(PrimaryResumes) && s.isPrimary(r) {
		t.status[r], t.pipeline[r] = StatusNormal, s.headers[r]
	}
	t.merged[r] = nil
	t.answers[r] = nil
	t.collectGarbage()
	yield(Action{Kind: ActionRestart, Replica: r}, t)
}

func restartGuard(c *Config, s *State, _ int) refusal {
	if int(s.restarts) >= c.MaxCrash {
		return refuse("there were %d restarts", "fewer than MaxCrash", s.restarts)
	}
	return enabled
}

// AnswerProbe is AnswerProbe(p, r): primary p answers the probe of recovering replica r with its
// current log and commit number. A real answer repeats the probe's nonce, which proves that it was
// sent after the restart. The model gets that effect by clearing r's answers at each restart. R4,
// R11.
func AnswerProbe(c *Config, s *State, p, r int, yield Yield) {
	if !answerProbeGuard(c, s, p, r).ok() {
		return
	}
	t := *s
	t.answers[r] = lists.With(s.answers[r], answerOf(s, p), Answer.compare)
	yield(Action{Kind: ActionAnswerProbe, Replica: p, Arg: r}, t)
}

func answerOf(s *State, p int) Answer {
	return Answer{View: s.view[p], Log: s.headers[p], Commit: s.commitMax[p]}
}

func hasAnswer(s *State, r int, answer Answer) bool {
	return slices.ContainsFunc(s.answers[r], func(m Answer) bool { return m.compare(answer) == 0 })
}

// ahead is the spec's Ahead: r has acknowledged a prepare that primary p is still writing. An
// answer of p would lack that op, so r would forget an op that it has acknowledged (R23).
func (s *State) ahead(c *Config, r, p int) bool {
	return slices.ContainsFunc(s.unstored(c, p), s.messages(s.view[p]).prepareOKs[r].Has)
}

func answerProbeGuard(c *Config, s *State, p, r int) refusal {
	if because := s.wantPrimary(p); !because.ok() {
		return because
	}
	if p == r {
		return refuse("r%d probes itself", "another replica", uint32(r))
	}
	if because := s.wantStatus(r, StatusRecovering, "one that probes"); !because.ok() {
		return because
	}
	if s.view[p] < s.view[r] {
		return refuse("r%d is the primary of view %d", "one not below view %d of the probe",
			uint32(p), uint32(s.view[p]), uint32(s.view[r]))
	}
	if s.ahead(c, r, p) && !c.bug(AnswerBeforeStore) {
		return refuse("r%d has acknowledged an op that r%d is still writing",
			"an answer with every op that it has acknowledged (R23)", uint32(r), uint32(p))
	}
	if hasAnswer(s, r, answerOf(s, p)) {
		return refuse("r%d has this answer of r%d", "one that differs", uint32(r), uint32(p))
	}
	return enabled
}

// Recover is Recover(r, v): r adopts an answer to its own probe. There is one successor for each
// answer from view v. R4, R11.
func Recover(c *Config, s *State, r int, v View, yield Yield) {
	if !recoverGuard(c, s, r, v).ok() {
		return
	}
	for _, m := range s.answers[r] {
		if m.View == v {
			yield(Action{Kind: ActionRecover, Replica: r, Arg: int(v)},
				adopt(c, s, r, v, m.Log, m.Commit))
		}
	}
}

func recoverGuard(_ *Config, s *State, r int, v View) refusal {
	if because := s.wantStatus(r, StatusRecovering, "status recovering"); !because.ok() {
		return because
	}
	for _, m := range s.answers[r] {
		if m.View == v {
			return enabled
		}
	}
	return refuse("r%d has no answer of view %d to its probe", "one", uint32(r), uint32(v))
}
