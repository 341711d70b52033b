package prove

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
)

const (
	// suggestionVariablesMax is the most variables of a specification for which a conjunct is
	// suggested. In a larger one the samples miss too much, and take too long.
	suggestionVariablesMax = 12
	// suggestionTime bounds the wait for a suggestion. One for a small protocol takes about a second.
	suggestionTime = 20 * time.Second
)

// addSuggestion adds advice to the counterexample of a result, if it finds some. It is one round of
// inference: it samples reachable states, and names a clause that tells the counterexample from
// them.
func (r *Result) addSuggestion(ctx context.Context, solver *Solver, seed int) {
	i := slices.IndexFunc(r.Open, func(o Open) bool { return o.example != nil })
	if i < 0 || len(r.system.variables) > suggestionVariablesMax {
		return
	}
	// A Uses list marks a large proof, and a theorem's counterexample more often needs another rank.
	open := &r.Open[i]
	if len(open.variables) == 0 || open.rule != nil || open.hasList {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, suggestionTime)
	defer cancel()
	text, err := r.system.suggest(ctx, solver, open, seed)
	violation, isViolation := errors.AsType[*violationError](err)
	if isViolation && r.system.isRefutation(err) {
		text = `\* No further conjunct can help: ` + violation.conjunct + " is false in a reachable " +
			"state.\n" + r.system.describeBehaviour(violation.sample)
	}
	if text != "" { // After any other error the counterexample stands alone.
		open.Counterexample += "\n" + text
	}
}

func (y *system) suggest(
	ctx context.Context, solver *Solver, open *Open, seed int,
) (text string, err error) {
	defer catch(&err)
	defer logic.Catch(&err)
	v, err := newVocabulary(ctx, solver, y)
	if err != nil {
		return "", err
	}
	f := newInference(v, solver, append(y.listed(defSafety), y.listed(defInductive)...), seed)
	if err := f.addFirstWorlds(ctx, smallSize); err != nil {
		return "", err
	}
	s, err := f.sampleOf(ctx, open)
	if err != nil || ctx.Err() != nil {
		return "", err
	}
	c := f.exclude(ctx, s, nil)
	if c == nil {
		return "", nil
	}
	return fmt.Sprintf("\\* This conjunct excludes the first state, and holds in %s:\n\\*   %s\n"+
		"\\* Add it to Inductive, or let --infer search for all that is missing.\n",
		count(f.samples, "sampled reachable state"),
		writer{module: y.module}.text(c.formula, levelAny)), nil
}
