package prove

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file chooses the constants on which TLC confirms a proof. Scope may allow any N > 0, and TLC
// needs a number. The prover takes N = 1, 2 and 3.
//
// Scope can be any formula, so a search finds values that satisfy it, and then tries to add wishes
// such as N = 2. A wish that contradicts Scope is dropped. With Scope == N \in Nat /\ N >= 3, the
// three instances may thus be the same, and TLC runs only one.

// instances returns up to three different values of the constants that satisfy Scope and have an
// initial state. As far as Scope allows, each number and the size of each set is 1 in the first, 2
// in the second and 3 in the third. The first has few states, so a search reaches its last
// actions. The third has enough processes for a majority to differ from all.
func (y *system) instances(ctx context.Context, solver *Solver, sizeMax int) ([]valuation, error) {
	starts := lists.Map(y.initial, func(st step) smt { return st.guard })
	q := y.ask(logic.And(y.scope.expr, logic.Or(starts...)), nil, y.choicesOf(defInit))
	if len(y.choicesOf(defInit)) == 0 && slices.ContainsFunc(y.initial, hasChoices) {
		q.formula = y.scope.expr // The search cannot tell the choices apart.
	}
	var all []valuation
	for goal := 1; goal <= smallSize; goal++ {
		f := finder{system: y, solver: solver, question: q}
		for size := goal; f.example == nil && size <= max(sizeMax, goal); size++ {
			found, err := y.search(ctx, solver, q, bound{size: size})
			if err != nil {
				return nil, err
			}
			f.example = found.example
		}
		if f.example == nil {
			break
		}
		for _, wishes := range y.wishes(goal, all) {
			if err := f.prefer(ctx, wishes); err != nil {
				return nil, err
			}
		}
		f.example.shrink(f.question)
		all = append(all, y.constantsOf(f.example))
	}
	return lists.Distinct(all, y.describeConstants), nil
}

func hasChoices(st step) bool { return len(st.choices) > 0 }

// wishes returns what an instance should satisfy, the most important list first.
func (y *system) wishes(goal int, earlier []valuation) [][]smt {
	var exact, near, varied []smt
	for _, name := range y.unknown {
		c := y.constants[name]
		switch size := logic.Size(c); {
		case slices.Contains(y.outsiders, name):
		case size != nil:
			exact = append(exact, logic.Equal(size, logic.Int(int64(goal))))
			near = append(near, logic.Less(zero, size))
		case len(earlier) > 0 && c.Sort().IsScalar():
			varied = append(varied, logic.Not(logic.Equal(c, earlier[len(earlier)-1][name])))
		}
	}
	return [][]smt{exact, near, varied}
}

// finder narrows a question step by step, and keeps an answer to it.
type finder struct {
	*system
	// solver runs the searches.
	solver *Solver
	// question has the wishes that were granted so far.
	question question
	// example is an answer to question.
	example *instance
}

// prefer adds as many of the wishes to the question as can hold together. Earlier ones go first.
func (f *finder) prefer(ctx context.Context, wishes []smt) error {
	narrower := f.question
	narrower.formula = logic.And(append([]smt{narrower.formula}, wishes...)...)
	if holds, _ := f.example.evaluate(narrower.formula, nil); holds {
		f.question = narrower
		return nil
	}
	found, err := f.search(ctx, f.solver, narrower, bound{size: f.example.size})
	if found.example != nil {
		f.question, f.example = narrower, found.example
	}
	if err != nil || found.example != nil || len(wishes) < 2 {
		return err
	}
	if err := f.prefer(ctx, wishes[:len(wishes)/2]); err != nil {
		return err
	}
	return f.prefer(ctx, wishes[len(wishes)/2:])
}

// outsiderBase is the number that stands for the first model value. No small instance reaches it,
// so it can be found in the text of a state.
const outsiderBase = -1_987_654_321_000

// constantsOf returns the values of the unknown constants in an answer.
func (y *system) constantsOf(example *instance) valuation {
	values := valuation{}
	for _, name := range y.unknown {
		values[name] = example.valueOf(y.constants[name])
	}
	for i, name := range y.outsiders {
		if n := int64(outsiderBase - i); values[name].Sort() == zero.Sort() {
			values[name] = logic.Int(n)
		} else {
			values[name] = logic.Text(strconv.FormatInt(n, 10))
		}
	}
	return values
}

// describeConstants returns a text such as "N = 2, Nodes = {0, 1}".
func (y *system) describeConstants(values valuation) string {
	var parts []string
	for _, name := range y.unknown {
		if !slices.Contains(y.outsiders, name) {
			parts = append(parts, name+" = "+logic.Format(values[name]))
		}
	}
	if len(parts) == 0 {
		return "the only instance"
	}
	return strings.Join(parts, ", ")
}
