package prove

import (
	"context"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
)

// This file finds small values that satisfy a formula, such as three nodes and a state that
// violates an obligation. It limits each unknown set and sequence to a few elements. All
// quantifiers can then be written out (logic.Finite), and Z3 solves what remains as a SAT problem.
//
// The encoding has short numbers, whose sums can overflow. So each answer is evaluated again with
// exact numbers, and is dropped if the formula is false for it. A search that finds nothing says
// nothing about larger values.

const (
	// searchLimit is the solver's resource limit for one search.
	searchLimit = 10_000_000
	searchCheck = "(check-sat-using (then simplify bit-blast sat))"
	// integerSearchLimit is lower, because a unit of arithmetic takes longer than one of SAT.
	integerSearchLimit = 1_000_000
	// A cheap search stays within these. One more element can cost ten times as much.
	cheapVisits, cheapResources = 10_000, 300_000
)

// bound limits one search.
type bound struct {
	// size is the most elements of an unknown set or sequence. An interval may have one more.
	size int
	// first, if not 0, is the value of the first constant. That is usually the number of processes,
	// and a mistake in the size of a quorum may show only with many.
	first int64
	// anyNumbers lifts the limit on the unknown numbers. Intervals must still fit into size.
	anyNumbers bool
}

// question asks for values of some unknowns that satisfy a formula.
type question struct {
	// formula is what the values must satisfy.
	formula smt
	// names has the name of each unknown.
	names []string
	// values has the term of each unknown, in the same order.
	values []smt
	// state, if not nil, gives the variables as terms of the unknowns.
	state *state
}

// ask returns a question whose unknowns are the constants, the variables and the choices.
func (y *system) ask(formula smt, variables []string, choices []choice) question {
	q := question{formula: formula}
	for _, name := range y.unknown {
		q.names, q.values = append(q.names, name), append(q.values, y.constants[name])
	}
	for _, name := range variables {
		q.names, q.values = append(q.names, name), append(q.values, y.now.values[name])
	}
	for _, c := range choices {
		q.names, q.values = append(q.names, c.key), append(q.values, c.symbol)
	}
	return q
}

// instance has a literal value for each unknown of a question.
type instance struct {
	// size is the bound of the search that has found the values.
	size int
	// known has the value of each unknown, by its name.
	known map[string]smt
}

// finding is the result of one search. If it has no example and is not exhausted, it shows nothing.
type finding struct {
	// example has values that satisfy the formula, or is nil.
	example *instance
	// exhausted reports that no values within the bound satisfy the formula.
	exhausted bool
	// tooLarge reports that the search ran out of resources, so that a larger one would too.
	tooLarge bool
	// costly reports that the search has exceeded cheapVisits or cheapResources.
	costly bool
	// sized is set if the bound has limited the length of a sequence or the ends of an interval.
	sized bool
}

// search looks for an answer within a bound.
func (y *system) search(ctx context.Context, solver *Solver, q question, b bound) (finding, error) {
	if b.first > 0 {
		if len(y.unknown) == 0 || q.values[0].Sort() != zero.Sort() {
			return finding{}, nil
		}
		q.values = slices.Replace(slices.Clone(q.values), 0, 1, logic.Int(b.first))
	}
	search, finite, err := y.expand(q, b)
	if err != nil {
		return finding{tooLarge: true}, nil
	}
	run := query{script: search.Script, limit: searchLimit, check: searchCheck, after: search.Request}
	if b.anyNumbers {
		run.limit, run.check = integerSearchLimit, proofCheck
	}
	a, err := solver.run(ctx, run)
	result := finding{
		exhausted: a.verdict == unsat, tooLarge: a.verdict == unknown,
		costly: finite.Work() > cheapVisits || a.resources > cheapResources,
		sized:  finite.Bounds() != logic.True,
	}
	if err != nil || a.verdict != sat {
		return result, err
	}
	found, err := search.Read(a.output)
	if err != nil {
		return result, err
	}
	example := &instance{b.size, map[string]smt{}}
	for i, name := range q.names {
		example.known[name] = found[i]
	}
	if holds, _ := example.evaluate(q.formula, q.state); holds {
		result.example = example
	}
	return result, nil
}

// expand prepares a search in which the numbers are small too, or near those that Scope names.
// It also returns the expansion that it has used.
func (y *system) expand(q question, b bound) (_ *logic.Search, finite *logic.Finite, err error) {
	defer logic.Catch(&err)
	known := map[string]smt{}
	finite = logic.NewFinite(b.size, known)
	var explicit []smt
	for i, value := range q.values {
		known[q.names[i]] = finite.Expand(value)
		explicit = append(explicit, known[q.names[i]])
	}
	q.state.store(finite, known)
	all := []smt{finite.Expand(q.formula)}
	if b.anyNumbers {
		return logic.NewIntegerSearch(logic.And(all[0], finite.Bounds()), explicit), finite, nil
	}
	size := int64(b.size)
	low, high := logic.Extremes(y.scope.expr)
	small := logic.Interval(
		logic.Int(low+1-size), logic.Int(max(size*size+1, b.first, high+size)))
	for _, n := range logic.Numbers(explicit) {
		all = append(all, logic.Member(n, small))
	}
	return logic.NewSearch(logic.And(append(all, finite.Bounds())...), explicit), finite, nil
}

// store adds the values of a state, which may be nil, to those that an expansion knows.
func (s *state) store(finite *logic.Finite, known map[string]smt) {
	if s == nil {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(s.values)) {
		known[name] = finite.Expand(s.values[name])
	}
}

// evaluate reports whether a formula holds, and so checks the solver's answer. The result is not
// exact if it rests on a part of an infinite set. The state may be nil.
func (in *instance) evaluate(formula smt, s *state) (holds, exact bool) {
	var err error
	defer logic.Catch(&err)
	known := maps.Clone(in.known)
	finite := logic.NewFinite(in.size, known)
	s.store(finite, known)
	holds = finite.Expand(formula) == logic.True
	return holds, finite.IsExact()
}

// valueOf returns the value of the term of an unknown.
//
// That can differ from its entry in known. The term of Weight \in [1..N -> Nat] takes its length
// from N, and only its items from the entry. So [instance.shrink] may leave an entry of length 0.
func (in *instance) valueOf(term smt) smt { return logic.NewFinite(in.size, in.known).Expand(term) }

// shrink removes elements from the values and lowers their numbers, as long as the formula holds.
// What remains is easier to read, because most of it matters.
func (in *instance) shrink(q question) {
	for _, name := range slices.Backward(q.names) {
		best := in.known[name]
		for i, smaller := 0, logic.Smaller(best); i < len(smaller); {
			in.known[name] = smaller[i]
			if holds, _ := in.evaluate(q.formula, q.state); holds {
				best, smaller = smaller[i], logic.Smaller(smaller[i])
			} else {
				i++
			}
		}
		in.known[name] = best
	}
}
