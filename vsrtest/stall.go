package vsrtest

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/judge/states"
)

// stall is a finding that the replicas make no progress.
type stall struct {
	Finding
	// symptom is the first stage of the protocol that the group does not pass. It names no replica,
	// view or op, so that runs with the same fault tend to have the same symptom.
	symptom string
	// starving is the replica that has not executed a request, or nil.
	starving *int
	// situation is set for an unmet expectation; see [cluster.situation].
	situation string
}

func newStall(class Class, rule states.Rule, symptom, format string, args ...any) *stall {
	f := finding(class, &states.Finding{Rule: rule, Message: fmt.Sprintf(format, args...)})
	return &stall{Finding: *f, symptom: symptom}
}

func (s *stall) of(replica int) *stall {
	s.starving = &replica
	return s
}

func (s *stall) finding() *Finding {
	if s == nil {
		return nil
	}
	return &s.Finding
}

// missing returns nil if the phase has reached all its goals. Otherwise it describes the first
// unmet goal as a stall, which the caller reports if it gives up. The goals are, in order: the
// replicas are normal in one view, they have executed the requests, the clients have their replies,
// and the replicas have executed the last request that committed before the phase.
func (p *phase) missing(requests []Step) *stall {
	rule := p.outage.rule()
	switch {
	// While a replica can only send or only receive, a common view is not required.
	case p.united() || p.outage.oneWay():
	case len(requests) == 0: // Only a deviation: a new request may still unite the group.
		return newStall(Deviation, states.CatchUp, p.viewSymptom(),
			"without a request, the running replicas are not all normal under one running primary")
	case p.outage == nil:
		return newStall(Liveness, rule, p.viewSymptom(), "the replicas are not all normal in one view")
	default:
		return newStall(Liveness, rule, p.viewSymptom(),
			"the running replicas are not all normal in one view with a running primary")
	}
	for _, s := range requests {
		if entry := Entry(s.Client, s.Number); p.lagging(entry) >= 0 {
			return newStall(Liveness, rule, p.requestSymptom(entry),
				"replica %d has not executed request %s", p.lagging(entry), entry).of(p.lagging(entry))
		}
	}
	for _, s := range requests {
		if !p.client(s.Client).answered {
			return newStall(Liveness, states.ReplyAgain, "a reply is missing",
				"request %s is executed everywhere, but its client has no reply", Entry(s.Client, s.Number))
		}
	}
	if p.earlier != "" && p.lagging(p.earlier) >= 0 {
		r := p.lagging(p.earlier)
		return newStall(Deviation, states.CatchUp, p.requestSymptom(p.earlier),
			"replica %d has not executed the committed request %s", r, p.earlier).of(r)
	}
	return nil
}

func (p *phase) viewSymptom() string {
	some := func(status string) bool {
		return slices.ContainsFunc(p.healthy, func(r int) bool { return p.states[r].Status == status })
	}
	switch {
	case some(Recovering):
		return "a replica stays in recovery"
	case some(ViewChange):
		return "a replica stays in a view change"
	}
	return "a replica stays in an old view"
}

// requestSymptom says why a healthy replica has not executed a request.
func (p *phase) requestSymptom(entry string) string {
	if p.checker.Committed(entry) == 0 {
		return p.commitSymptom()
	}
	r, who := p.lagging(entry), "a backup"
	if p.leads(r) {
		who = "the primary"
	}
	s := states.State(p.states[r])
	switch next := s.LastExecuted() + 1; {
	case next > s.LastOp():
		return who + " does not get the next op"
	case !s.Stores(next):
		return who + " does not repair its log"
	case next > s.Commit:
		return who + " does not learn of a commit"
	}
	return who + " does not execute a committed op"
}

// commitSymptom says why a request has not committed. Earlier ops may hold it up.
func (p *phase) commitSymptom() string {
	primary := states.State(p.states[p.topView(p.healthy)%len(p.nodes)])
	next := primary.LastExecuted() + 1
	some := func(has func(states.State) bool) bool {
		return slices.ContainsFunc(p.healthy, func(r int) bool { return has(states.State(p.states[r])) })
	}
	switch {
	case next > primary.LastOp():
		return "the primary does not log a request"
	case !primary.Stores(next):
		return "the primary does not repair its log"
	case next <= primary.Commit:
		return "the primary does not execute a committed op"
	case some(func(s states.State) bool { return !s.Whole() }):
		return "a backup does not repair its log"
	case some(func(s states.State) bool { return s.LastOp() < next }):
		return "a backup does not get the next op"
	}
	return "the primary does not commit an op that its backups have"
}
