package checkcmd

import (
	"context"
	"slices"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// holdToExpectation gives TLC's outcome the verdict of a cfg that expects a violation.
func (a *answers) holdToExpectation(
	ctx context.Context, q question, options check.Options, o check.Outcome,
) check.Outcome {
	config := tlccfg.Parse(q.configText())
	properties := config.Names(tlccfg.Property)
	// TLC does not say which of several temporal properties is violated. Of []P, it names P.
	isUnnamed := func(o check.Outcome) bool {
		c := o.Counterexample
		return c != nil && o.Err == nil && c.Property != tlc.Deadlock &&
			!slices.Contains(config.Checked(), c.Property)
	}
	if q.expected == tlccfg.AnyProperty {
		isMet := o.Status == runner.Failed &&
			(isUnnamed(o) || slices.ContainsFunc(properties, o.Violates))
		o.Expect(q.expected, isMet)
		return o
	}
	isCandidate := isUnnamed(o) && slices.Contains(properties, q.expected)
	switch {
	case !isCandidate || len(properties) == 1:
	case options.Server != nil: // Its workers have ended with the first search.
		o.Status, isCandidate = runner.Undecided, false
	default:
		limited, stop := a.within(ctx)
		defer stop()
		options.Config, options.Log, options.Coverage = config.Only(q.expected).String(), nil, false
		if alone := a.search(limited, q, options); alone.Status != runner.Passed {
			o, isCandidate = alone, isUnnamed(alone)
		} else {
			o.Reason, isCandidate = o.Reason+"; "+q.expected+" holds", false
		}
	}
	o.Expect(q.expected, o.Violates(q.expected) || isCandidate && o.Status == runner.Failed)
	return o
}
