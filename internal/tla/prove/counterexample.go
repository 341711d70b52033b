package prove

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
)

// The solver answers an open obligation with "unknown", which does not tell the user whether the
// invariant is too weak or the solver is. This file looks for a concrete state and step that
// violate the obligation, and prints them as TLA+.
//
// It tries sets of one element first, then larger ones, and shrinks what it finds. The state must
// satisfy the whole invariant, and not only the conjuncts in a Uses list. A list that is too short
// thus yields no counterexample. The file affects only how a proof fails, and cannot make one pass.

// smallSize is the size of sets that a search always tries, if it can.
const smallSize = 3

// searchBounds returns the bounds that are tried in order for a counterexample.
func searchBounds(sizeMax int) (bounds []bound) {
	for size := 1; size <= sizeMax; size++ {
		bounds = append(bounds, bound{size: size})
	}
	var manyProcesses []bound
	for first := int64(5); first <= 8; first++ {
		manyProcesses = append(manyProcesses, bound{size: 1, first: first})
	}
	return slices.Insert(bounds, min(smallSize, sizeMax), manyProcesses...)
}

// refute looks for a state, or a step, that violates an obligation although everything that the
// obligation could use holds. It records what it finds in o.
func (y *system) refute(ctx context.Context, solver *Solver, o *Open, sizeMax int) error {
	q := y.askWhere(o.Obligation, logic.Not(o.formula))
	violation := logic.And(logic.And(o.premises...), logic.Not(o.formula))
	for _, b := range searchBounds(sizeMax) {
		if o.tooLarge && b.first == 0 {
			continue
		}
		found, err := y.search(ctx, solver, q, b)
		if found.example != nil {
			found.example, err = realExample(ctx, solver, found.example, q, violation)
			o.isSuspect = o.isSuspect || found.example == nil
		}
		switch {
		case err != nil:
			return err
		case found.example != nil:
			if o.Defined {
				o.cause = y.blame(o.Obligation, found.example)
			}
			o.example = found.example
			o.Counterexample, err = y.describe(found.example, o.Obligation)
			return err
		case b.first > 0:
		case found.tooLarge:
			o.tooLarge = true
		default:
			o.searched = b.size
		}
	}
	return nil
}

// realExample returns a shrunk copy of an answer to a question, or else the answer itself, if that
// certainly satisfies a formula. Otherwise it returns nil.
func realExample(
	ctx context.Context, solver *Solver, found *instance, q question, formula smt,
) (*instance, error) {
	shrunk := &instance{found.size, maps.Clone(found.known)}
	shrunk.shrink(q)
	for _, example := range []*instance{shrunk, found} {
		if holds, err := example.satisfies(ctx, solver, formula); err != nil || holds {
			return example, err
		}
	}
	return nil, nil
}

// satisfies reports whether a formula certainly holds. The evaluation of a quantifier over Nat sees
// small numbers only, and would find \E k \in Nat : k > 100 false. So the solver must prove each
// conjunct that has such a quantifier, for the values of the instance.
func (in *instance) satisfies(ctx context.Context, solver *Solver, formula smt) (bool, error) {
	if holds, exact := in.evaluate(formula, nil); exact {
		return holds, nil
	}
	scripts, err := in.remainders(formula)
	if err != nil {
		return false, nil
	}
	for _, script := range scripts {
		a, err := solver.run(ctx, query{
			script: script, limit: integerSearchLimit, check: proofCheck, method: byBoth,
		})
		if err != nil || a.verdict != unsat {
			return false, err
		}
	}
	return true, nil
}

// remainders returns a script for each conjunct of a formula that evaluation alone cannot confirm.
func (in *instance) remainders(formula smt) (scripts []string, err error) {
	defer logic.Catch(&err)
	for _, c := range logic.Conjuncts(logic.NewFinite(in.size, in.known).Specialize(formula)) {
		if c != logic.True {
			scripts = append(scripts, logic.Script([]smt{logic.Not(c)}, nil))
		}
	}
	return scripts, nil
}

// askWhere asks for a state or step that satisfies a formula and all that an obligation could use.
func (y *system) askWhere(o *Obligation, formula smt) question {
	// An axiom holds in every state, and one about all subsets is costly to expand.
	known := slices.Clone(o.known)
	for _, x := range y.listed(defAxioms) {
		axiom := y.formula(x, scope{}).expr
		known = slices.DeleteFunc(known, func(f smt) bool { return f == axiom })
	}
	return y.ask(logic.And(append(known, formula)...), o.variables, o.choices)
}

// describe returns the text of a counterexample: the constants, the state, and the state after the
// step if there is one.
func (y *system) describe(example *instance, o *Obligation) (text string, err error) {
	defer logic.Catch(&err)
	var lines []string
	e := logic.NewFinite(example.size, example.known)
	show := func(t smt) string { return logic.Format(e.Expand(t)) }
	if len(y.unknown) > 0 {
		lines = append(lines, `\* The constants:`)
	}
	for _, name := range y.unknown {
		lines = append(lines, fmt.Sprintf(`/\ %s = %s`, name, show(y.constants[name])))
	}
	claim := cmp.Or(o.rule, &ruleClaim{})
	if len(claim.bound) > 0 {
		lines = append(lines, `\* The variables that `+o.Goal+" binds:")
	}
	for _, c := range claim.bound {
		lines = append(lines, fmt.Sprintf(`/\ %s = %s`, c.name, show(c.symbol)))
	}
	if len(o.variables) > 0 {
		lines = append(lines, `\* A state that satisfies `+o.premise()+":")
		for _, name := range o.variables {
			lines = append(lines, fmt.Sprintf(`/\ %s = %s`, name, show(y.now.values[name])))
		}
	}
	if claim.rank != nil {
		lines = append(lines, `\* `+o.Goal+hintRank+" = "+show(claim.rank))
	}
	if o.step != nil {
		lines = append(lines, y.describeStep(o, show)...)
	}
	if claim.rankAfter != nil {
		lines = append(lines, `\* `+o.Goal+hintRank+" = "+show(claim.rankAfter))
	}
	return strings.Join(lines, "\n"), nil
}

// describeStep returns the lines of a counterexample that show the state after its step.
func (y *system) describeStep(o *Obligation, show func(smt) string) []string {
	heading := `\* The state after ` + o.Action
	for _, c := range o.step.choices {
		heading += ", " + c.name + " = " + show(c.symbol)
	}
	if o.rule == nil {
		heading += ", which violates " + o.Goal
	}
	lines := []string{heading + ":"}
	for _, name := range y.variables {
		if o.step.next.values[name] == nil { // A fair action leaves out the history variables.
			continue
		}
		after := show(o.step.next.values[name])
		line := fmt.Sprintf(`/\ %s = %s`, name, after)
		if len(o.variables) > 0 && after != show(y.now.values[name]) {
			line += `  \* changed`
		}
		lines = append(lines, line)
	}
	return lines
}

// premise says what the first state of a counterexample satisfies.
func (o *Obligation) premise() string {
	switch {
	case o.Defined:
		return "what is stated before " + o.Goal + ", and in which a part of it has no value"
	case o.rule != nil && o.rule.rank != nil:
		return defInductive + ", and in which " + o.Goal + " waits"
	case o.rule != nil:
		return defInductive
	case o.Action == defAxioms:
		return defShapes + " and violates " + o.Goal
	case o.step == nil:
		return defInductive + " and violates " + o.Goal
	}
	return defInductive
}
