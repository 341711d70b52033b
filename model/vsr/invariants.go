package vsr

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// This file has the invariants of spec/VSR.tla. Each returns nil or the reason for its violation. A
// mutant is a deliberate defect (mutants.go). A replica's log has the headers of its entries, and
// its journal has their bodies. A primary's pipeline is its queue of prepared ops. commit_min is a
// replica's last executed op, and commit_max the last op that it knows to be committed.

// InvariantNames lists the invariants in the order of VSR.tla.
func InvariantNames() []string {
	return lists.Map(Invariants(Config{}), func(p explore.Property[State]) string { return p.Name })
}

// Invariants returns every invariant for a search at the given constants, in the
// order of VSR.tla.
func Invariants(c Config) []explore.Property[State] {
	property := func(name string, check func(State) error) explore.Property[State] {
		return explore.Property[State]{Name: name, Check: check}
	}
	// Each closure calls its invariant directly, and not through a table. The compiler can then see
	// that the state's address does not escape, and keeps the state off the heap.
	return []explore.Property[State]{
		property("TypeOK", func(s State) error { return TypeOK(&c, &s) }),
		property("PipelineBacked", func(s State) error { return PipelineBacked(&c, &s) }),
		property("PipelineAhead", func(s State) error { return PipelineAhead(&c, &s) }),
		property("Agreement", func(s State) error { return Agreement(&c, &s) }),
		property("CommitAgree", func(s State) error { return CommitAgree(&c, &s) }),
		property("AckedDurable", func(s State) error { return AckedDurable(&c, &s) }),
		property("PrepareOKBacked", func(s State) error { return PrepareOKBacked(&c, &s) }),
		property("OneStart", func(s State) error { return OneStart(&c, &s) }),
		property("OnePrepare", func(s State) error { return OnePrepare(&c, &s) }),
		property("CommitOrder", func(s State) error { return CommitOrder(&c, &s) }),
		property("NoStall", func(s State) error { return NoStall(&c, &s) }),
	}
}

// TypeOK is VSR!TypeOK: numbers are within the bounds, log_view <= view, and each entry is at the
// position of its op. No mutant breaks it. It guards against mistakes in the model itself.
func TypeOK(c *Config, s *State) error {
	for r := range s.n {
		switch {
		case s.status[r] < StatusNormal || s.status[r] > StatusRecovering:
			return fmt.Errorf("r%d: status is %v", r, s.status[r])
		case s.logView[r] > s.view[r]:
			return fmt.Errorf("r%d: log_view %d is above view %d", r, s.logView[r], s.view[r])
		case int(s.view[r]) > c.MaxView:
			return fmt.Errorf("r%d: view %d is above MaxView", r, s.view[r])
		case int(s.commitMin[r]) > c.MaxRequest || int(s.commitMax[r]) > c.MaxRequest:
			return fmt.Errorf("r%d: commit_min %d or commit_max %d is above MaxRequest",
				r, s.commitMin[r], s.commitMax[r])
		}
		for _, e := range s.bodies[r] {
			if !c.valid(e) {
				return fmt.Errorf("r%d: the journal holds %v, which is no entry", r, e)
			}
		}
		for i, e := range s.headers[r] {
			if e.Op != Op(i+1) || !c.valid(e) {
				return fmt.Errorf("op %d: the log of r%d has %v", i+1, r, e)
			}
		}
	}
	return nil
}

// valid reports whether e is in the spec's set Entry.
func (c *Config) valid(e Entry) bool {
	return e.Op >= 1 && int(e.Op) <= c.MaxRequest && int(e.View) <= c.MaxView &&
		e.Request >= 1 && int(e.Request) <= c.MaxRequest
}

// PipelineBacked is VSR!PipelineBacked: each entry of a pipeline is in the log and has its body in
// the journal, unless the body is still being written. Mutants stall_is_pipeline and start_hollow
// break it.
func PipelineBacked(c *Config, s *State) error {
	for r := range s.n {
		for _, e := range s.pipeline[r][:len(s.pipeline[r])-len(s.unstored(c, r))] {
			if !s.headers[r].has(e) {
				return fmt.Errorf("op %d: the pipeline of r%d has %v, its log %s",
					e.Op, r, e, entryText(s.headers[r], e.Op))
			}
			if !s.stored(c, r, e) {
				return fmt.Errorf("op %d: the pipeline of r%d has %v, its journal no body",
					e.Op, r, e)
			}
		}
	}
	return nil
}

// PipelineAhead is VSR!PipelineAhead: a primary's pipeline has only ops above commit_min, so that
// no op is executed both by the commit walk and from the pipeline. Mutant walk_takes_pipeline
// breaks it.
func PipelineAhead(_ *Config, s *State) error {
	for r := range s.n {
		if len(s.pipeline[r]) > 0 && s.pipeline[r][0].Op <= s.commitMin[r] {
			return fmt.Errorf("op %d: heads the pipeline of r%d, which executed up to %d",
				s.pipeline[r][0].Op, r, s.commitMin[r])
		}
	}
	return nil
}

// Agreement is VSR!Agreement: each op that a replica has executed is the entry that was
// acknowledged to the client, and the replica has its body. Mutants volatile_view, send_first,
// dvc_drops_hollow, headers_volatile and stall_truncates break it.
func Agreement(_ *Config, s *State) error {
	for r := range s.n {
		for op := Op(1); op <= s.commitMin[r]; op++ {
			acknowledged, found := s.acknowledged.At(op)
			if !found || !s.headers[r].has(acknowledged) {
				return fmt.Errorf("op %d: executed r%d has %s, acknowledged is %s", op, r,
					entryText(s.headers[r], op), entryText(s.acknowledged, op))
			}
			if !s.bodies[r].Has(acknowledged) {
				return fmt.Errorf("op %d: executed r%d has no body of %v", op, r, acknowledged)
			}
		}
	}
	return nil
}

// CommitAgree is VSR!CommitAgree: each op that a replica believes to be committed is the entry that
// was acknowledged to the client. Mutants volatile_view, longest_log and stall_is_pipeline break
// it, given two requests.
func CommitAgree(_ *Config, s *State) error {
	for r := range s.n {
		for op := Op(1); op <= s.commitMax[r]; op++ {
			acknowledged, found := s.acknowledged.At(op)
			if e, reaches := s.headers[r].At(op); !found || reaches && e != acknowledged {
				return fmt.Errorf("op %d: r%d has %s, acknowledged is %s", op, r,
					entryText(s.headers[r], op), entryText(s.acknowledged, op))
			}
		}
	}
	return nil
}

// AckedDurable is VSR!AckedDurable: an op that was acknowledged to a client is in the logs and
// journals of a replication quorum, in every state. Mutants send_first, volatile_view,
// headers_volatile, dvc_drops_hollow and longest_log break it.
func AckedDurable(c *Config, s *State) error {
	for _, e := range s.acknowledged {
		holders := scaffold.Where[ReplicaSet](s.n, func(r int) bool { return s.holds(r, e) })
		if holders.Len() < quorumsOf[c.N].Replication {
			return fmt.Errorf("op %d: acknowledged %v is held by %v only", e.Op, e, holders)
		}
	}
	return nil
}

// PrepareOKBacked is VSR!PrepareOKBacked: if a replica has sent a PrepareOK in its present log
// view, it has that exact entry in its log, and stores its body (R3). Mutants no_nonce, stale_body,
// same_view_sv and ack_over_hole break it.
func PrepareOKBacked(_ *Config, s *State) error {
	for _, m := range s.network {
		for r, vouched := range m.prepareOKs {
			if s.logView[r] != m.view || s.status[r] == StatusRecovering {
				continue
			}
			for _, e := range vouched {
				if !s.headers[r].has(e) {
					return fmt.Errorf("op %d: r%d acknowledged %v in view %d, its log has %s",
						e.Op, r, e, m.view, entryText(s.headers[r], e.Op))
				}
				if !s.bodies[r].Has(e) {
					return fmt.Errorf("op %d: r%d acknowledged %v in view %d, it has no body",
						e.Op, r, e, m.view)
				}
			}
		}
	}
	return nil
}

// OneStart is VSR!OneStart: a view starts once, with one log. Mutant volatile_view
// breaks it.
func OneStart(_ *Config, s *State) error {
	for _, m := range s.network {
		if n := len(m.startViews); n > 1 {
			return fmt.Errorf("view %d has started with %d logs", m.view, n)
		}
	}
	return nil
}

// OnePrepare is VSR!OnePrepare: a view has one prepare for each op (R23). Mutant primary_resumes
// breaks it.
func OnePrepare(_ *Config, s *State) error {
	for _, m := range s.network {
		for i := 1; i < len(m.prepares); i++ {
			if a, b := m.prepares[i-1], m.prepares[i]; a.Op == b.Op {
				return fmt.Errorf("op %d: view %d has prepared both %v and %v", a.Op, m.view, a, b)
			}
		}
	}
	return nil
}

// CommitOrder is VSR!CommitOrder: a replica executes only ops that it knows to be committed. No
// mutant breaks it.
func CommitOrder(_ *Config, s *State) error {
	for r := range s.n {
		if s.commitMin[r] > s.commitMax[r] {
			return fmt.Errorf("r%d: commit_min %d is above commit_max %d",
				r, s.commitMin[r], s.commitMax[r])
		}
	}
	return nil
}

// NoStall is VSR!NoStall (R9, R10, R13). It applies to a state in which no fair step is enabled,
// that is, no step that the protocol is bound to take (liveness.go). Such a state must have no
// unfinished work, which means two things. First, if a replication quorum follows a primary, every
// normal replica of its view has executed the primary's log. Second, if a quorum and the new
// primary have entered a view change, that view has started. The exception is a new primary that
// waits for a body which only crashed replicas hold. Mutants narrow_repair, fill_is_duplicate,
// prepare_ok_once, commit_number_not_sent, repair_only_when_normal and join_is_silent break it.
func NoStall(c *Config, s *State) error {
	// Look for unfinished work first, because that is cheaper than looking for an enabled fair step.
	lag := s.lagging(c)
	if lag == (lagging{}) || !quiet(c, s) {
		return nil
	}
	if lag.unstarted {
		return fmt.Errorf("no fair step is left and r%d has not started view %d, "+
			"which a quorum has entered", lag.primary, s.view[lag.primary])
	}
	return fmt.Errorf("no fair step is left and r%d executed up to %d, "+
		"the log of primary r%d reaches to %d", lag.replica, s.commitMin[lag.replica],
		lag.primary, s.headers[lag.primary].Head())
}

// Stalled returns the replica that makes no progress in a state that violates [NoStall].
func Stalled(c *Config, s *State) int {
	lag := s.lagging(c)
	if lag.unstarted {
		return lag.primary
	}
	return lag.replica
}

// quiet is VSR!Quiet: no replica has a fair step.
func quiet(c *Config, s *State) bool {
	return scaffold.ForAll(s.n, func(r int) bool { return !fairStepEnabled(c, s, r) })
}

// lagging describes unfinished work, which a quiet state must not have. The zero value means none.
type lagging struct {
	behind    bool // A quorum follows primary, but replica has not executed its log.
	unstarted bool // primary has not started the view that a quorum has entered.
	primary   int
	replica   int
}

func (s *State) lagging(c *Config) lagging {
	for p := range s.n {
		if s.stable(c, p) {
			if r := s.behind(p); r >= 0 {
				return lagging{behind: true, primary: p, replica: r}
			}
		}
		if s.changing(c, p) && !s.starved(c, p) {
			return lagging{unstarted: true, primary: p}
		}
	}
	return lagging{}
}

// starved is VSR!Starved: new primary p waits for a body that only crashed replicas
// hold.
func (s *State) starved(c *Config, p int) bool {
	if s.merged[p] == nil {
		return false
	}
	return slices.ContainsFunc(s.merged[p].Log, func(e Entry) bool {
		return !s.stored(c, p, e) && s.onlyCrashedHold(e)
	})
}

func (s *State) onlyCrashedHold(e Entry) bool {
	return scaffold.ForAll(s.n, func(r int) bool {
		return !s.bodies[r].Has(e) || s.status[r] == StatusRecovering
	})
}

func entryText(l Log, op Op) string {
	if e, found := l.At(op); found {
		return e.String()
	}
	return "nothing"
}
