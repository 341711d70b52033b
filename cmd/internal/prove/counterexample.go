package prove

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/cmd/internal/prove/logic"
)

const (
	// searchSizeMax is the size of the largest sets and sequences in a counterexample.
	searchSizeMax = 3
	// searchLimit is the solver's resource limit for one search.
	searchLimit = 10_000_000
	searchCheck = "(check-sat-using (then simplify bit-blast sat))"
)

// symbols returns the unknowns that the formulas of a step, or of a state if st is nil, may have.
func (y *system) symbols(st *step, withState bool) (names []string, values []smt) {
	for _, name := range y.unknown {
		names, values = append(names, name), append(values, y.constants[name])
	}
	if withState {
		for _, name := range y.variables {
			names, values = append(names, name), append(values, y.now.values[name])
		}
	}
	if st != nil {
		for _, c := range st.choices {
			names, values = append(names, c.key), append(values, c.symbol)
		}
	}
	return names, values
}

// search looks for small values that satisfy the formulas, and returns what evaluates terms with
// them. It returns nil if it finds none, which does not show that there are none.
func (y *system) search(
	ctx context.Context, solver *Solver, formulas []smt, st *step, withState bool,
) (*logic.Finite, error) {
	names, values := y.symbols(st, withState)
	formula := logic.And(formulas...)
	for size := 1; size <= searchSizeMax; size++ {
		search, err := expand(size, formula, names, values)
		if err != nil {
			return nil, nil //nolint:nilerr // The formulas are beyond the search.
		}
		a, err := solver.run(ctx, query{
			script: search.Script, limit: searchLimit, check: searchCheck, after: search.Request,
		})
		if err != nil || a.verdict == unknown {
			return nil, err
		}
		if a.verdict == unsat {
			continue
		}
		found, err := search.Read(a.output)
		if err != nil {
			return nil, err
		}
		known := map[string]smt{}
		for i, name := range names {
			known[name] = found[i]
		}
		if holds(size, known, formula) {
			shrink(size, known, names, formula)
			return logic.NewFinite(size, known), nil
		}
	}
	return nil, nil
}

// expand prepares a search in which the numbers of the values are small too.
func expand(
	size int, formula smt, names []string, values []smt,
) (search *logic.Search, err error) {
	defer logic.Catch(&err)
	known := map[string]smt{}
	finite := logic.NewFinite(size, known)
	var explicit []smt
	for i, value := range values {
		known[names[i]] = finite.Expand(value)
		explicit = append(explicit, known[names[i]])
	}
	all := []smt{finite.Expand(formula)}
	small := logic.Interval(logic.Int(int64(1-size)), logic.Int(int64(size*size+1)))
	for _, n := range logic.Numbers(explicit) {
		all = append(all, logic.Member(n, small))
	}
	return logic.NewSearch(logic.And(append(all, finite.Bounds())...), explicit), nil
}

// holds evaluates a formula, and so checks the solver's answer.
func holds(size int, known map[string]smt, formula smt) bool {
	var err error
	defer logic.Catch(&err)
	finite := logic.NewFinite(size, known)
	return finite.Expand(formula) == logic.True
}

// shrink removes elements from the known values and lowers their numbers, as long as the formula
// holds. What remains is easier to read, because most of it matters.
func shrink(size int, known map[string]smt, names []string, formula smt) {
	for _, name := range slices.Backward(names) {
		best := known[name]
		for i, smaller := 0, logic.Smaller(best); i < len(smaller); {
			known[name] = smaller[i]
			if holds(size, known, formula) {
				best, smaller = smaller[i], logic.Smaller(smaller[i])
			} else {
				i++
			}
		}
		known[name] = best
	}
}

// counterexample returns the text of a state, or a step, that violates an obligation although
// everything that the obligation could use holds. It returns "" if it finds none.
func (y *system) counterexample(
	ctx context.Context, solver *Solver, o *Obligation,
) (string, error) {
	formulas := append(slices.Clone(o.known), logic.Not(o.formula))
	e, err := y.search(ctx, solver, formulas, o.step, o.hasState)
	if e == nil {
		return "", err
	}
	return y.describe(e, o)
}

func (y *system) describe(e *logic.Finite, o *Obligation) (text string, err error) {
	defer logic.Catch(&err)
	var lines []string
	show := func(t smt) string { return logic.Format(e.Expand(t)) }
	if len(y.unknown) > 0 {
		lines = append(lines, `\* The constants:`)
	}
	for _, name := range y.unknown {
		lines = append(lines, fmt.Sprintf(`/\ %s = %s`, name, show(y.constants[name])))
	}
	if o.hasState {
		lines = append(lines, `\* A state that satisfies `+o.premise()+":")
		for _, name := range y.variables {
			lines = append(lines, fmt.Sprintf(`/\ %s = %s`, name, show(y.now.values[name])))
		}
	}
	if o.step == nil {
		return strings.Join(lines, "\n"), nil
	}
	var choices []string
	for _, c := range o.step.choices {
		choices = append(choices, ", "+c.name+" = "+show(c.symbol))
	}
	lines = append(lines, fmt.Sprintf(`\* The state after %s%s, which violates %s:`,
		o.Action, strings.Join(choices, ""), o.Goal))
	for _, name := range y.variables {
		after := show(o.step.next.values[name])
		line := fmt.Sprintf(`/\ %s = %s`, name, after)
		if o.hasState && after != show(y.now.values[name]) {
			line += `  \* changed`
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n"), nil
}

// premise says what the first state of a counterexample satisfies.
func (o *Obligation) premise() string {
	switch {
	case o.Defined:
		return "what is stated before " + o.Goal + ", and in which a part of it has no value"
	case o.step == nil:
		return defInductive + " and violates " + o.Goal
	}
	return defInductive
}
