package prove

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/cmd/internal/prove/logic"
)

const (
	// searchLimit is the solver's resource limit for one search.
	searchLimit = 10_000_000
	searchCheck = "(check-sat-using (then simplify bit-blast sat))"
)

// bound limits one search.
type bound struct {
	// size is the most elements of an unknown set or sequence. An interval may have one more.
	size int
	// first, if not 0, is the value of the first constant. That is usually the number of processes,
	// and a mistake in the size of a quorum may show only with many.
	first int64
}

var (
	// searchBounds are tried in order for a counterexample to an obligation.
	searchBounds = []bound{{1, 0}, {2, 0}, {3, 0}, {1, 5}, {1, 6}, {1, 7}, {1, 8}}
	// axiomBounds are fewer, because each successful proof pays for them.
	axiomBounds = searchBounds[:2]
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

// search looks for values within a bound that satisfy the formula, and returns what evaluates terms
// with them. It returns nil if it finds none, which does not show that there are none.
func (y *system) search(
	ctx context.Context, solver *Solver, formula smt, o *Obligation, b bound,
) (*logic.Finite, error) {
	names, values := y.symbols(o.step, o.hasState)
	if b.first > 0 {
		if len(y.unknown) == 0 || values[0].Sort() != zero.Sort() {
			return nil, nil
		}
		values[0] = logic.Int(b.first)
	}
	search, err := expand(b, formula, names, values)
	if err != nil {
		return nil, nil //nolint:nilerr // The formula is beyond the search.
	}
	a, err := solver.run(ctx, query{
		script: search.Script, limit: searchLimit, check: searchCheck, after: search.Request,
	})
	if err != nil || a.verdict != sat {
		return nil, err
	}
	found, err := search.Read(a.output)
	if err != nil {
		return nil, err
	}
	known := map[string]smt{}
	for i, name := range names {
		known[name] = found[i]
	}
	if !holds(b.size, known, formula) {
		return nil, nil
	}
	shrink(b.size, known, names, formula)
	return logic.NewFinite(b.size, known), nil
}

// expand prepares a search in which the numbers of the values are small too.
func expand(b bound, formula smt, names []string, values []smt) (search *logic.Search, err error) {
	defer logic.Catch(&err)
	known := map[string]smt{}
	finite := logic.NewFinite(b.size, known)
	var explicit []smt
	for i, value := range values {
		known[names[i]] = finite.Expand(value)
		explicit = append(explicit, known[names[i]])
	}
	all := []smt{finite.Expand(formula)}
	size := int64(b.size)
	small := logic.Interval(logic.Int(1-size), logic.Int(max(size*size+1, b.first)))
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
	ctx context.Context, solver *Solver, o *Obligation, bounds []bound,
) (string, error) {
	// An axiom holds in every state, and one about all subsets is costly to expand.
	known := slices.Clone(o.known)
	for _, x := range y.listed(defAxioms) {
		axiom := y.formula(x, scope{}).expr
		known = slices.DeleteFunc(known, func(f smt) bool { return f == axiom })
	}
	formula := logic.And(append(known, logic.Not(o.formula))...)
	for _, b := range bounds {
		e, err := y.search(ctx, solver, formula, o, b)
		if err != nil {
			return "", err
		}
		if e != nil {
			return y.describe(e, o)
		}
	}
	return "", nil
}

// falseAxiom returns an axiom that a small state of the right shapes violates, if it finds one.
func (y *system) falseAxiom(ctx context.Context, solver *Solver) ([]Open, error) {
	shapes := y.formula(y.listed(defInductive)[0], scope{}).expr
	for _, x := range y.listed(defAxioms) {
		axiom := y.formula(x, scope{})
		o := &Obligation{
			Goal: x.name, Action: defAxioms, hasState: true,
			formula: axiom.expr, known: []smt{y.scope.expr, shapes, axiom.defined},
		}
		text, err := y.counterexample(ctx, solver, o, axiomBounds)
		if err != nil || text != "" {
			return []Open{{Obligation: o, Counterexample: text}}, err
		}
	}
	return nil, nil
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
	case o.Action == defAxioms:
		return defShapes + " and violates " + o.Goal
	case o.step == nil:
		return defInductive + " and violates " + o.Goal
	}
	return defInductive
}
