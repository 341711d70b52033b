package prove

import (
	"fmt"
	"maps"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/tla/tlaval"
)

// This file runs a translated system, so that its steps can be compared with TLC's. For each step
// it tries every value of the choices, evaluates the guard, and evaluates the next value of each
// variable. For example, the guard m \in {1, 2} /\ m > x has one solution in the state x = 1, and
// so gives one successor.

// evaluationSize bounds the quantifiers over Int and Seq(S) when a formula is evaluated. TLC cannot
// evaluate those at all.
const evaluationSize = 2

// valuation gives explicit values to constants, variables and choices.
type valuation map[string]smt

// evaluator returns what computes the values of terms under the valuation.
func (v valuation) evaluator() *logic.Finite { return logic.NewFinite(evaluationSize, v) }

// interpreter runs the steps of a translation for given constants. It evaluates the formulas that
// the solver gets: the constants stay unknown in the translation. Its methods panic with a
// [logic.Error] if a formula is too large.
type interpreter struct {
	*system
	// values has the constants.
	values valuation
	// work counts the terms that were evaluated so far, and workMax is its limit.
	work, workMax int
	// ambiguous is set if the last call of take met a CHOOSE with several witnesses.
	ambiguous bool
}

// edge is a step to a state. The valuation to has the constants, and all variables.
type edge struct {
	*step
	// to is the state after the step.
	to valuation
	// from has the state before the step, and the step's choices.
	from valuation
}

func (in *interpreter) initialStates() []edge { return in.take(in.initial, in.values) }

func (in *interpreter) successors(from valuation) []edge { return in.take(in.steps, from) }

// take returns an edge for each step, and each value of its choices, whose guard holds in a state.
func (in *interpreter) take(steps []step, from valuation) (edges []edge) {
	in.ambiguous = false
	known := maps.Clone(from)
	var pick func(st *step, rest []choice)
	pick = func(st *step, rest []choice) {
		e := known.evaluator()
		switch {
		case len(rest) > 0:
			for _, member := range e.Members(rest[0].set) {
				known[rest[0].key] = member
				pick(st, rest[1:])
			}
		case e.Expand(st.guard) == logic.True:
			to := maps.Clone(in.values)
			for _, name := range in.variables {
				to[name] = e.Expand(st.next.values[name])
			}
			edges = append(edges, edge{st, to, maps.Clone(known)})
		}
		in.work, in.ambiguous = in.work+e.Work()+1, in.ambiguous || e.IsAmbiguous()
		if in.work > in.workMax {
			panic(logic.Error("the translation takes too long to run"))
		}
	}
	for i := range steps {
		pick(&steps[i], steps[i].choices)
	}
	return edges
}

// canonical returns the text of some variables of a state, as TLC's graphs have it.
func (in *interpreter) canonical(state valuation, variables []string) string {
	var text strings.Builder
	for _, name := range variables {
		fmt.Fprintf(&text, "/\\ %s = %s\n", name, logic.Format(state[name]))
	}
	written := text.String()
	for _, name := range in.outsiders { // TLC has a model value for each.
		written = strings.ReplaceAll(written, logic.Format(in.values[name]), name)
	}
	parsed, err := tlaval.ParseState([]byte(written))
	if err != nil {
		panic(logic.Error("a state has no form that TLC prints: " + err.Error()))
	}
	return parsed.String()
}
