package prove

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/cmd/internal/prove/logic"
)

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
	// An axiom holds in every state, and one about all subsets is costly to expand.
	known := slices.Clone(o.known)
	for _, x := range y.listed(defAxioms) {
		axiom := y.formula(x, scope{}).expr
		known = slices.DeleteFunc(known, func(f smt) bool { return f == axiom })
	}
	q := y.ask(logic.And(append(known, logic.Not(o.formula))...), o.variables, o.choices)
	for _, b := range searchBounds(sizeMax) {
		if o.tooLarge && b.first == 0 {
			continue
		}
		found, err := y.search(ctx, solver, q, b)
		switch {
		case err != nil:
			return err
		case found.example != nil:
			found.example.shrink(q)
			if o.Defined {
				o.cause = y.blame(o.Obligation, found.example)
			}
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
	if len(o.variables) > 0 {
		lines = append(lines, `\* A state that satisfies `+o.premise()+":")
		for _, name := range o.variables {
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
		if len(o.variables) > 0 && after != show(y.now.values[name]) {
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
