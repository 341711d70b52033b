package checkcmd

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlcdefects"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// verdictLimit stands for no limit. If the verdict depends on the evaluator, as for the
// confirmation of a loop, only --time may end its work.
const verdictLimit = 365 * 24 * time.Hour

// search has TLC check a cfg. An older TLC reports loops that violate nothing if a part of a
// temporal formula is a constant, and each TLC can under a SYMMETRY. Such an outcome becomes
// undecided, and keeps its run.
func (a *answers) search(ctx context.Context, q question, options check.Options) check.Outcome {
	o := a.tlc.Check(ctx, q.cfg, options)
	if o.Status != runner.Failed || o.Counterexample == nil || !a.canExplain(o.Counterexample) {
		return o
	}
	found := o.Counterexample.TLC
	if !mayBeFalseLoop(q, found) {
		return o
	}
	remedy := tlcdefects.FalseLoop
	if q.hasSymmetry() {
		remedy = "a SYMMETRY can make TLC report such a loop, so remove it"
	}
	switch doubt := a.doubtLoop(ctx, q, found); {
	case doubt != "":
		o.Status = runner.Undecided
		o.Reason += "; this violation may be false, because " + doubt + "; " + remedy
	case ctx.Err() != nil:
		o.Status = runner.Undecided
		o.Reason += fmt.Sprint("; ended before the loop was confirmed: ", context.Cause(ctx))
	}
	return o
}

func mayBeFalseLoop(q question, found *tlc.Outcome) bool {
	return found.TemporalViolation && (tlcdefects.Has(found.Version) || q.hasSymmetry())
}

// doubtLoop says why a run with a loop is no counterexample. It returns "" if it is one, or if the
// evaluator cannot tell.
func (a *answers) doubtLoop(ctx context.Context, q question, found *tlc.Outcome) string {
	run := runOf(found)
	if run.Loop == 0 {
		return ""
	}
	evaluator, err := a.startEvaluator(ctx, a.specOf(q), false, verdictLimit)
	if err != nil {
		return ""
	}
	defer func() { _ = evaluator.Close() }() // The explanation reports such errors of its own.
	lasso, err := evaluator.EnterLasso(run.States, run.Loop)
	if err != nil {
		return ""
	}
	if !isViolated(evaluator, lasso, strings.Split(run.Property, ",")) {
		return "the property holds on TLC's run"
	}
	// The steps of a loop need not satisfy a WF or an SF as they are printed, as under a VIEW.
	// Under a SYMMETRY, TLC takes a step between two symmetric states for a loop.
	if forever, err := evaluator.JudgeLoop(lasso); err == nil && forever.Unfair != nil {
		text := evaluator.Quote(forever.Unfair.Place)
		if q.hasSymmetry() || !strings.HasPrefix(text, "WF_") && !strings.HasPrefix(text, "SF_") {
			return fmt.Sprintf("the spec's conjunct at %v excludes TLC's run", forever.Unfair.Place)
		}
	}
	return ""
}

// isViolated reports whether one of some properties is false, or cannot be evaluated.
func isViolated(evaluator *stepper.Stepper, lasso stepper.Lasso, properties []string) bool {
	for _, property := range properties {
		if f, err := evaluator.RefuteForever(property, lasso); f != nil || err != nil {
			return true
		}
	}
	return false
}
