package prove

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlcdefects"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file has TLC confirm the liveness theorems of an instance, in a second run. Suppose that a
// defect of the rule accepted "each request is served" although the server may retry forever. TLC
// would find that loop as a fair cycle among the states that it visits. It uses neither the hints
// nor the rule, so it does not share their mistakes.

// alwaysNext matches a formula such as [][Next]_vars.
var alwaysNext = regexp.MustCompile(`\[\]\s*\[\s*[\w!]+\s*\]_\s*(\w+|<<[^>]*>>)`)

// notNewline matches each character that is blanked when a formula is cut out of a module.
var notNewline = regexp.MustCompile(`[^\n]`)

// theoremJob returns the run that checks the theorems.
func (h *harness) theoremJob() tlc.Job {
	checks := []string{"SPECIFICATION ViewstampSpec"}
	for _, t := range h.theorems {
		checks = append(checks, "PROPERTY "+t.place.name)
	}
	return withoutAlwaysNext(h.job(checks))
}

// withoutAlwaysNext puts TRUE in the place of [][Next]_vars, which TLC refuses on the left side of
// an implication. That conjunct holds in each behaviour of the run.
func withoutAlwaysNext(job tlc.Job) tlc.Job {
	for name, text := range job.Files {
		if name == harnessModule+".tla" {
			continue
		}
		job.Files[name] = alwaysNext.ReplaceAllFunc(text, func(formula []byte) []byte {
			blank := notNewline.ReplaceAll(formula, []byte(" ")) // Columns matter in TLA+.
			return append([]byte("TRUE"), blank[len("TRUE"):]...)
		})
	}
	return job
}

// confirmTheorems adds to the confirmation of an instance whose invariant TLC has confirmed.
func (h *harness) confirmTheorems(ctx context.Context, tools *tlc.Tools, c *confirmation) error {
	limit := h.searchTime() + graceTime
	bounded, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	outcome, err := h.checkTheorems(bounded, tools)
	where := h.describeConstants(h.values)
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.Is(err, context.DeadlineExceeded):
		c.theoremObstacle = fmt.Sprintf("TLC did not finish within %v for %s", limit, where)
	case err != nil:
		c.theoremObstacle = fmt.Sprintf("TLC fails for %s: %v", where, err)
	case outcome.Status == tlc.Violated && tlcdefects.Has(outcome.Version) && h.rangesOverNothing():
		c.theoremObstacle = "this TLC reports false violations if a theorem has a quantifier over an " +
			"empty set, as one has for " + where
	case outcome.Status == tlc.Violated:
		c.confirmed, c.objection = nil, h.objectToTheorems(outcome)
		h.doubtTLC(outcome.Version, c.objection)
	case outcome.Queued > 0:
		c.confirmed[0] += fmt.Sprintf("; theorems on the first %d", outcome.Distinct)
		c.theoremInstances = 1
	default:
		c.confirmed[0] += "; theorems on all"
		c.theoremInstances = 1
	}
	return nil
}

func (h *harness) checkTheorems(ctx context.Context, tools *tlc.Tools) (_ *tlc.Outcome, err error) {
	defer logic.Catch(&err)
	return tools.Check(ctx, h.theoremJob())
}

// rangesOverNothing reports whether a quantifier around a temporal formula can have an empty set.
// The formula is then a constant, which older versions of TLC get wrong
// (https://github.com/tlaplus/tlaplus/issues/604).
func (h *harness) rangesOverNothing() bool {
	var tooLarge error // The violation then stands.
	defer logic.Catch(&tooLarge)
	known := maps.Clone(h.values)
	var isEmpty func(bound []choice) bool
	isEmpty = func(bound []choice) bool {
		if len(bound) == 0 {
			return false
		}
		members := known.evaluator().Members(bound[0].set)
		return len(members) == 0 || slices.ContainsFunc(members, func(member smt) bool {
			known[bound[0].key] = member
			return isEmpty(bound[1:])
		})
	}
	return slices.ContainsFunc(h.theorems, func(t *theorem) bool {
		return slices.ContainsFunc(h.assumptionsOf(t, symbolFor("fair")), func(a assumption) bool {
			return isEmpty(slices.Concat(t.bound, a.bound))
		})
	})
}

// objectToTheorems describes a behaviour that violates a theorem. TLC does not say which.
func (h *harness) objectToTheorems(outcome *tlc.Outcome) *objection {
	names := lists.Map(h.theorems, func(t *theorem) string { return t.place.name })
	end := `\* The behaviour stays in the last state forever.`
	if outcome.BackTo > 0 {
		end = fmt.Sprintf(`\* The behaviour returns to state %d, and repeats forever.`, outcome.BackTo)
	}
	return &objection{
		claim: strings.Join(names, ","), detail: h.behaviour(outcome) + end + "\n",
		reason: fmt.Sprintf("TLC finds a fair behaviour that violates %s for %s",
			strings.Join(names, " or "), h.describeConstants(h.values)),
	}
}
