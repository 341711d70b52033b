package prove

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
)

// An axiom about quorums can hold up to six nodes and fail for seven, which no test on small sets
// shows. This file decides such an axiom for all sizes; logic/venn.go has the method.
//
// Take the axiom that two subsets of Nodes meet if each has more than half of the nodes. Its
// negation becomes arithmetic about the sizes of two disjoint subsets: 2a > n, 2b > n and a + b <=
// n. That has no solution, so the axiom is proved.
//
// A premise that cannot be counted is left out. That keeps a proof sound, because it then assumes
// less. But a solution may then violate that premise, so it refutes the axiom only if nothing was
// left out.

// sizesLimit is the solver's resource limit for one question about sizes.
const sizesLimit = 5_000_000

// sizesVerdict is what counting shows of an axiom. It is zero if counting shows nothing.
type sizesVerdict struct {
	// isProved says that the axiom holds for sets of any size.
	isProved bool
	// example lists sizes for which the axiom fails, or is empty.
	example string
	// isCertain says that the example is known to satisfy all of Scope and Shapes.
	isCertain bool
}

// decideBySizes tries to prove or refute an axiom for all constants in Scope, and all states that
// satisfy Shapes.
func (y *system) decideBySizes(ctx context.Context, solver *Solver, x *expr) (sizesVerdict, error) {
	q, beyond := y.askAboutSizes(x)
	if beyond != nil {
		return sizesVerdict{}, nil
	}
	verdict, found, err := q.solve(ctx, solver, logic.True)
	if err != nil || verdict != sat || !q.isExact {
		return sizesVerdict{isProved: verdict == unsat}, err
	}
	for low, high := int64(0), magnitude(found); low < high; { // The smallest example is clearest.
		middle := low + (high-low)/2
		limit := logic.AtMost(logic.Magnitude(q.values), logic.Int(middle))
		verdict, smaller, err := q.solve(ctx, solver, limit)
		if err != nil {
			return sizesVerdict{}, err
		} else if verdict == sat {
			found, high = smaller, min(magnitude(smaller), middle)
		} else {
			low = middle + 1
		}
	}
	var parts []string
	for i, label := range q.labels {
		parts = append(parts, fmt.Sprintf(label, logic.Format(found[i])))
	}
	example := "for any constants"
	if len(parts) > 0 {
		example = "for " + strings.Join(parts, ", ")
	}
	return sizesVerdict{example: example, isCertain: q.hasAllPremises}, nil
}

// magnitude returns the sum of the positive ones among some literal numbers.
func magnitude(literals []smt) int64 {
	_, sum := logic.Extremes(logic.Magnitude(literals))
	return sum
}

// sizesQuestion is arithmetic that has a solution if an axiom is false.
type sizesQuestion struct {
	// formula is the arithmetic.
	formula smt
	// values are the numbers that describe a solution.
	values []smt
	// labels has a format for each of those numbers.
	labels []string
	// isExact says that the formula has the whole meaning of the axiom.
	isExact bool
	// hasAllPremises says that it has each conjunct of Scope and Shapes that bears on the axiom.
	hasAllPremises bool
}

// askAboutSizes translates the negation of an axiom and its premises. It returns an error if they
// are beyond counting.
func (y *system) askAboutSizes(x *expr) (q sizesQuestion, err error) {
	defer catch(&err)
	defer logic.Catch(&err)
	unfolding := *y.translator
	unfolding.named, unfolding.memo = nil, map[memoKey]value{}
	axiom, venn := unfolding.translate(x, scope{}), logic.NewVenn()
	q.formula, q.hasAllPremises = venn.Assertion(logic.Not(axiom.expr)), true
	q.isExact = venn.IsExact
	premises, symbols := y.premisesAbout(axiom.expr)
	for _, premise := range append(premises, logic.Conjuncts(axiom.defined)...) {
		if logic.IsCountable(premise) {
			q.formula = logic.And(q.formula, venn.Term(premise))
		} else {
			q.hasAllPremises = false
		}
	}
	describe := func(t smt, number, set string) {
		if !q.isExact {
			return
		} else if t.Sort() == zero.Sort() {
			q.values, q.labels = append(q.values, t), append(q.labels, number)
		} else if size := logic.Size(t); size != nil && logic.IsCountable(size) {
			q.values, q.labels = append(q.values, venn.Term(size)), append(q.labels, set)
		}
	}
	all := y.ask(nil, y.variables, nil)
	for i, name := range all.names {
		if symbols[name] {
			describe(all.values[i], name+" = %s", "Cardinality("+name+") = %s")
		}
	}
	for _, witness := range venn.Witnesses {
		describe(witness, "the number %s", "a set of %s")
	}
	facts := venn.Facts()
	if facts == nil {
		return q, logic.Error("the axiom has too many sets")
	}
	q.formula = logic.And(q.formula, facts)
	return q, nil
}

// premisesAbout returns the conjuncts of Scope and Shapes that share symbols with a formula,
// directly or through each other. It also returns all those symbols.
func (y *system) premisesAbout(formula smt) (related []smt, symbols map[string]bool) {
	rest := slices.Clone(logic.Conjuncts(y.scope.expr))
	symbols = logic.Symbols(formula)
	for _, name := range slices.Backward(y.variables) { // A shape may read earlier variables.
		if symbols[name] {
			maps.Copy(symbols, logic.Symbols(y.shapes[name]))
			related = append(related, logic.Conjuncts(logic.Member(y.now.values[name], y.shapes[name]))...)
		}
	}
	for before := -1; before != len(rest); {
		before = len(rest)
		rest = slices.DeleteFunc(rest, func(premise smt) bool {
			own := logic.Symbols(premise)
			isRelated := slices.ContainsFunc(y.unknown, func(c string) bool { return own[c] && symbols[c] })
			if isRelated {
				related = append(related, premise)
				maps.Copy(symbols, own)
			}
			return isRelated
		})
	}
	return related, symbols
}

// solve returns the solver's verdict on the question with a further condition. If that is sat, it
// also returns a literal for each of q.values.
func (q sizesQuestion) solve(
	ctx context.Context, solver *Solver, condition smt,
) (verdict string, literals []smt, err error) {
	search := logic.NewIntegerSearch(logic.And(q.formula, condition), q.values)
	a, err := solver.run(ctx,
		query{script: search.Script, limit: sizesLimit, check: sizesCheck, after: search.Request})
	if err == nil && a.verdict == sat {
		literals, err = search.Read(a.output)
	}
	return a.verdict, literals, err
}

// sizesCheck first removes the names that the script gives to each part of the formula.
const sizesCheck = "(check-sat-using (then simplify solve-eqs smt))"
