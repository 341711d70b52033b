package prove

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// An axiom is a fact that the obligations use without a proof, such as that two majorities of the
// nodes have a member in common. A false axiom can prove anything, so this file examines each one.
//
// It first tries to prove the axiom by counting (sizes.go), which covers sets of any size.
// Otherwise it searches small sets for a violation, and a violation fails the proof. A search that
// finds none proves nothing, so the report then lists the axiom as assumed. The proof is undecided
// if the search could not have found one, as for Len(log) < 50 with sequences of three items.
//
// Both methods assume only Scope and Shapes. An axiom must hold in every state of those shapes,
// reachable or not.

// Axiom is a fact that the obligations assume.
type Axiom struct {
	// Name is that of the conjunct of Axioms.
	Name string
	// IsProved says that the axiom holds for sets of any size. It is then not tested.
	IsProved bool
	// Size is that of the largest sets on which the axiom held. It is 0 if no test had a state.
	Size int
	// AnyNumbers is set if the axiom also held for numbers of any magnitude, in smaller sets.
	AnyNumbers bool

	// threshold is the largest size that the axiom's numbers point to, or 0 if it counts nothing.
	threshold int64
	// isSuspect is set if a test found a violation that the solver could not confirm.
	isSuspect bool
	// mayFail lists sizes that violate the axiom unless a part of Scope or Shapes rules them out.
	mayFail string
}

// account enters the axiom into a ledger.
func (a Axiom) account(l *account.Ledger) {
	part := l.Enter("axiom", a.Name, "")
	switch tested := "it is only tested, on sets of up to " + count(a.Size, "element"); {
	case a.IsProved:
		part.Check()
	case a.AnyNumbers:
		part.Assume(tested)
	default:
		part.Assume(tested + " and on small numbers")
	}
}

// doubt says why the tests show too little of the axiom, or returns "".
func (a Axiom) doubt() string {
	switch {
	case a.IsProved:
	case a.mayFail != "":
		return "the axiom " + a.Name + " is false " + a.mayFail + ", unless Scope or Shapes rules that " +
			"out in a way that the prover cannot count; state the condition on sizes in Scope"
	case a.isSuspect:
		return "the axiom " + a.Name + " may be false: it fails if its quantifiers over infinite sets " +
			"see small values only; give them finite sets, or prove it under Lemmas"
	case a.Size == 0:
		return "the axiom " + a.Name + " could not be tested on any state in Scope; " +
			"let Scope allow smaller constants too, or raise --size"
	case a.threshold > int64(max(a.Size, smallSize)):
		return fmt.Sprintf("the axiom %s involves the number %d, but was tested on sets of "+
			"up to %s only; state it for any number, as SetFacts does, or move it to Scope or Inductive",
			a.Name, a.threshold, count(a.Size, "element"))
	}
	return ""
}

// axiomTest has the questions that test one axiom.
type axiomTest struct {
	*system
	// solver runs the searches.
	solver *Solver
	// axiom is the formula that is tested.
	axiom smt
	// premise says that the constants are in Scope, and that the variables in read have their shapes.
	premise smt
	// read has the variables that the axiom depends on, directly or through their shapes.
	read []string
}

// testAxiom proves an axiom by counting. Failing that, it looks for constants in Scope and
// variables of the right shapes that violate it.
func (y *system) testAxiom(
	ctx context.Context, solver *Solver, x *expr, sizeMax int, r *Result,
) error {
	sizes, err := y.decideBySizes(ctx, solver, x)
	if err != nil || sizes.isProved {
		r.Axioms = append(r.Axioms, Axiom{Name: x.name, IsProved: sizes.isProved})
		return err
	}
	v := y.formula(x, scope{})
	t := axiomTest{
		system: y, solver: solver, axiom: v.expr, premise: logic.And(y.scope.expr, v.defined),
	}
	symbols := logic.Symbols(v.expr, v.defined)
	for _, name := range slices.Backward(y.variables) { // A shape may read earlier variables.
		if symbols[name] {
			maps.Copy(symbols, logic.Symbols(y.shapes[name]))
			t.read = slices.Insert(t.read, 0, name)
		}
	}
	for _, name := range t.read {
		t.premise = logic.And(t.premise, logic.Member(y.now.values[name], y.shapes[name]))
	}
	result := Axiom{Name: x.name, mayFail: sizes.example}
	violation, err := t.run(ctx, sizeMax, &result)
	if err != nil || violation == nil && !sizes.isCertain {
		r.Axioms = append(r.Axioms, result)
		return err
	}
	o := &Obligation{Goal: x.name, Action: defAxioms, variables: t.read}
	text := `\* It is false ` + sizes.example + ".\n"
	if violation != nil { // Whole sets say more than their sizes.
		text, err = y.describe(violation, o)
	}
	r.Open = append(r.Open, Open{Obligation: o, Counterexample: text})
	return err
}

// run tries ever larger sets of small numbers, and then small sets of any numbers. It returns the
// first violation, or notes in result what it has covered.
func (t axiomTest) run(ctx context.Context, sizeMax int, result *Axiom) (*instance, error) {
	smallest, err := t.smallestSize(ctx, sizeMax)
	if err != nil || smallest == 0 {
		return nil, err
	}
	q := t.ask(logic.And(t.premise, logic.Not(t.axiom)), t.read, nil)
	for size := smallest; size <= sizeMax; size++ {
		found, err := t.search(ctx, t.solver, q, bound{size: size})
		if err != nil {
			return nil, err
		}
		if found.example != nil {
			violation, err := realExample(ctx, t.solver, found.example, q, q.formula)
			result.isSuspect = violation == nil
			return violation, err
		}
		if found.exhausted {
			result.Size = size
		}
		// Each successful proof pays for these tests.
		if found.tooLarge || found.costly && size >= smallSize {
			break
		}
	}
	return t.withAnyNumbers(ctx, max(smallest, 2), result) // Two elements can be compared.
}

// smallestSize returns the least size at which some state is in Scope, or 0. A test at a smaller
// size would show nothing.
func (t axiomTest) smallestSize(ctx context.Context, sizeMax int) (int, error) {
	for size := 1; size <= sizeMax; size++ {
		some, err := t.search(ctx, t.solver, t.ask(t.premise, t.read, nil), bound{size: size})
		if err != nil || some.tooLarge {
			return 0, err
		}
		if some.example != nil {
			return size, nil
		}
	}
	return 0, nil
}

// withAnyNumbers finds what small numbers cannot, such as that x < 100 is false. The variables of
// the axiom's outer quantifiers become unknowns too, so \A n \in Nat : n < 100 fails as well.
func (t axiomTest) withAnyNumbers(ctx context.Context, size int, result *Axiom) (*instance, error) {
	var witnesses []choice
	negation := logic.Skolemize(logic.Not(t.axiom), func(sort *logic.Sort) smt {
		key := "witness " + strconv.Itoa(len(witnesses))
		witnesses = append(witnesses, choice{key: key, symbol: logic.Symbol(key, sort)})
		return witnesses[len(witnesses)-1].symbol
	})
	q := t.ask(logic.And(t.premise, negation), t.read, witnesses)
	found, err := t.search(ctx, t.solver, q, bound{size: size, anyNumbers: true})
	result.AnyNumbers = found.exhausted
	if found.sized || logic.Counts(t.axiom) {
		result.threshold = logic.Threshold(t.axiom)
	}
	if found.example == nil {
		return nil, err
	}
	return realExample(ctx, t.solver, found.example, q, q.formula)
}
