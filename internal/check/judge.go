package check

import (
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/model/explore"
)

// precision says how much of a run is determined by the cfg.
type precision uint8

const (
	// exact: depth and length of a counterexample are those of shortest paths.
	exact precision = iota + 1
	// loose: TLC with several workers may go a step deeper than needed.
	loose
)

// judge compares what was found with what the manifest says of cfg.
func judge(cfg spec.Cfg, f found, p precision) (runner.Status, string) {
	if f.counterexample != nil {
		return judgeViolation(cfg, f.counterexample, p)
	}
	switch {
	case !f.complete:
		return runner.Undecided, f.unfinished()
	case !cfg.IsClean():
		return runner.Failed, fmt.Sprintf("mutant %s is not caught: %d states and no violation, "+
			"expected one of %s", cfg.Mutant, f.distinct, strings.Join(cfg.Expect, ", "))
	case cfg.Distinct == 0: // The user's own question, which the manifest does not answer.
		return runner.Passed, ""
	case f.distinct != cfg.Distinct:
		return runner.Failed, fmt.Sprintf("%d distinct states, the manifest says %d",
			f.distinct, cfg.Distinct)
	case f.depth != cfg.Depth && p == exact:
		return runner.Failed, fmt.Sprintf("depth %d, the manifest says %d", f.depth, cfg.Depth)
	}
	return runner.Passed, ""
}

// unfinished says how far an undecided search came and what would help.
func (f found) unfinished() string {
	reason := fmt.Sprintf("ended after %d states of depth %d, before all were visited",
		f.distinct, f.depth)
	if f.stop == 0 { // TLC does not say.
		return reason
	}
	reason = fmt.Sprintf("ended by %v %s; %d states wait", f.stop,
		strings.TrimPrefix(reason, "ended "), f.waiting)
	switch {
	case f.saved:
		reason += "; continue with --resume"
	case f.stop == explore.StopMemory:
		reason += "; more --memory or a smaller cfg would help, --save keeps the progress"
	}
	return reason
}

// violation says in a clause what is violated, and where.
func (c *Counterexample) violation() string {
	what := tlc.Violation(c.Property, c.States)
	if c.Reason != "" {
		what += " (" + c.Reason + ")"
	}
	return what
}

func judgeViolation(cfg spec.Cfg, c *Counterexample, p precision) (runner.Status, string) {
	what := c.violation()
	switch {
	case cfg.IsClean():
		return runner.Failed, what + expectedNone
	case !cfg.Accepts(c.Property):
		return runner.Failed, fmt.Sprintf("%s, expected a violation of %s",
			what, strings.Join(cfg.Expect, " or "))
	case cfg.Counterexample == 0: // A changed module, for which the manifest has no length.
	case c.States < cfg.Counterexample, c.States > cfg.Counterexample && p == exact:
		return runner.Failed, fmt.Sprintf("%s, the manifest says %d", what, cfg.Counterexample)
	}
	return runner.Passed, ""
}

// tellSilentBug says of a mutant that was switched on in place of the cfg's own, and that
// breaks nothing there, that it does not: a passed check must not look as if the mutant
// had been caught.
func (o *Outcome) tellSilentBug(cfg spec.Cfg, bug string, f found) {
	if bug == "" || f.counterexample != nil || !f.complete {
		return
	}
	switch {
	case o.Status == runner.Passed:
		o.Detail = fmt.Sprintf("mutant %s shows nothing at cfg %s: it breaks no property there, "+
			"and states and depth are those without it\n", bug, cfg.Name) + o.Detail
	case cfg.IsClean():
		o.Reason = fmt.Sprintf("mutant %s breaks no property at cfg %s, but it changes the "+
			"search: %s",
			bug, cfg.Name, o.Reason)
	default:
		o.Reason = fmt.Sprintf("mutant %s breaks no property at cfg %s, %d states; expected one of %s",
			bug, cfg.Name, f.distinct, strings.Join(cfg.Expect, ", "))
	}
}
