package prove

import (
	"context"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/prove/clauses"
	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

const (
	// slotsMax bounds the parameters of an atom. Its table has an entry for each of their values.
	slotsMax = 4
	// definedLimit is the solver's resource limit for the proof that an atom has a value.
	definedLimit = 100_000
	// compoundWeight is the weight of an atom with a quantifier or a call of a definition. A clause
	// with such an atom is harder to read and to prove, so the learner prefers a plain one.
	compoundWeight = 2
)

// predicate is a formula with parameters, such as v \in votes[n], together with its variants.
type predicate struct {
	// atoms begins with the formula itself.
	atoms []*atom
	// lambda is the translation of the formula.
	lambda smt
	// defined says that the formula has a value for all arguments.
	defined smt
	// reads has the variables on which the tables of the atoms depend.
	reads []string
}

// atom is a formula from which the learner may build clauses.
type atom struct {
	clauses.Atom
	formula *expr
	// slots has the parameters.
	slots []*expr
	// hidden has the positions of the predicate's parameters that a variant quantifies.
	hidden []int
	// isUniversal says that the variant has \A in place of \E.
	isUniversal bool
	// family is not nil if the variant has the form \E Q \in family : \A n \in Q.
	family *domain
}

// newVocabulary finds the atoms of a specification.
func newVocabulary(ctx context.Context, solver *Solver, y *system) (*vocabulary, error) {
	v := &vocabulary{system: y, slots: map[string]*domain{}, meanings: map[smt]bool{}}
	if err := v.findDomains(ctx, solver); err != nil {
		return nil, err
	}
	v.addFromTypes()
	if err := v.addRelations(ctx, solver); err != nil {
		return nil, err
	}
	v.addFromDefinitions()
	return v, v.keepDefined(ctx, solver)
}

// slotsOf returns the slots that are free in an expression, in the order of their occurrence.
func (v *vocabulary) slotsOf(x *expr) (slots []*expr) {
	if v.slots[x.id] != nil {
		return []*expr{x}
	}
	for _, arg := range x.args {
		slots = append(slots, v.slotsOf(arg)...)
	}
	for _, b := range x.bindings {
		if b.to != nil {
			slots = append(slots, v.slotsOf(b.to)...)
		}
		slots = slices.DeleteFunc(slots, func(slot *expr) bool { return slot.id == b.id })
	}
	return lists.Unique(slots)
}

// add adds a predicate, unless it is no formula or says the same as an earlier one. It returns the
// first atom, or nil.
func (v *vocabulary) add(formula *expr, weight int) *atom {
	slots := v.slotsOf(formula)
	meaning, variables, ok := v.meaning(formula, slots)
	if !ok || len(slots) > slotsMax || meaning.expr.Sort() != logic.True.Sort() ||
		meaning.expr == logic.True || meaning.expr == logic.False {
		return nil
	}
	p := &predicate{lambda: logic.Lambda(variables, meaning.expr), defined: meaning.defined}
	sets := lists.Map(slots, func(slot *expr) smt { return v.slots[slot.id].set })
	for i, variable := range variables {
		p.defined = logic.Forall(sets[i], logic.Abstract(variable, p.defined))
	}
	identity := func(body smt) smt {
		return logic.Symbol("", body.Sort(), append([]smt{logic.Lambda(variables, body)}, sets...)...)
	}
	if v.meanings[identity(meaning.expr)] || v.meanings[identity(logic.Not(meaning.expr))] {
		return nil
	}
	v.meanings[identity(meaning.expr)] = true
	symbols := logic.Symbols(append(sets, meaning.expr)...)
	p.reads = lists.Filter(v.variables, func(name string) bool { return symbols[name] })
	p.atoms = []*atom{v.newAtom(formula, slots, weight)}
	if len(p.reads) > 0 {
		v.addVariants(p)
	}
	v.predicates = append(v.predicates, p)
	return p.atoms[0]
}

func (v *vocabulary) newAtom(formula *expr, slots []*expr, weight int) *atom {
	domains := lists.Map(slots, func(slot *expr) int { return v.slots[slot.id].index })
	return &atom{Atom: clauses.Atom{Domains: domains, Weight: weight}, formula: formula, slots: slots}
}

// addVariants quantifies one or two parameters of a predicate. A clause has only \A at its front,
// so this is how it can say "for each leader, some quorum has voted". From v \in votes[n] come:
//
//	\E v \in Node : v \in votes[n]
//	\A v \in Node : v \in votes[n]
//	\E Q \in Quorum : \A v \in Q : v \in votes[n]
func (v *vocabulary) addVariants(p *predicate) {
	plain := p.atoms[0]
	variant := func(formula *expr, hidden ...int) *atom {
		rest := slices.Clone(plain.slots)
		for _, i := range slices.Backward(hidden) {
			rest = slices.Delete(rest, i, i+1)
		}
		a := v.newAtom(formula, rest, plain.Weight+len(hidden))
		a.hidden = hidden
		p.atoms = append(p.atoms, a)
		return a
	}
	over := func(operator string, slot, body *expr) *expr {
		return quantified(operator, slot, v.slots[slot.id].text, body)
	}
	for i, slot := range plain.slots {
		for _, family := range v.domains {
			if family.base == v.slots[slot.id] {
				q := v.slot(family)
				all := quantified("$BoundedForall", slot, q, plain.formula)
				variant(over("$BoundedExists", q, all), i).family = family
			}
		}
		some := over("$BoundedExists", slot, plain.formula)
		variant(some, i)
		variant(over("$BoundedForall", slot, plain.formula), i).isUniversal = true
		for k, earlier := range plain.slots[:i] {
			variant(over("$BoundedExists", earlier, some), k, i)
		}
	}
}

// addRelations adds the atoms that compare two variables of a clause: a = b, and n \in Q.
func (v *vocabulary) addRelations(ctx context.Context, solver *Solver) error {
	for _, d := range v.domains {
		if equal := v.add(operation("=", v.slot(d), v.slot(d)), 1); equal != nil {
			equal.IsEquality = true
		}
		if d.base != nil {
			v.add(operation(`\in`, v.slot(d.base), v.slot(d)), 1)
		}
		for _, other := range v.domains {
			if other == d || d.isVariable || other.isVariable {
				continue
			}
			// A member of Leaders can equal a member of Node, but a member of Value should not.
			isPart, err := v.seemsWithin(ctx, solver, d.set, other.set)
			if err != nil {
				return err
			}
			if isPart {
				v.add(operation("=", v.slot(d), v.slot(other)), 1)
			}
		}
	}
	return nil
}

// keepDefined drops each predicate that may have no value, such as Head(queue) = n. The prover
// would refuse an invariant with it.
func (v *vocabulary) keepDefined(ctx context.Context, solver *Solver) error {
	shapes := v.module.definitions[defShapes].call()
	given := []smt{v.scope.expr, v.formula(shapes, scope{}).expr}
	all := lists.Map(v.predicates, func(p *predicate) *Obligation {
		return &Obligation{place: shapes, formula: logic.Prune(p.defined), given: given}
	})
	answers, err := solver.decide(ctx, all, Options{Limit: definedLimit})
	var kept []*predicate
	for i, p := range v.predicates {
		if answers[i].verdict == unsat {
			kept = append(kept, p)
		}
	}
	v.predicates = kept
	return err
}

// atoms returns all atoms, in the order of a state's tables.
func (v *vocabulary) atoms() (all []*atom) {
	for _, p := range v.predicates {
		all = append(all, p.atoms...)
	}
	return all
}

// newLearner returns a learner without samples. A domain gets variables only if an atom about the
// state has a parameter of it. It gets two more than any one atom needs, up to four: enough for
// "two messages have the same sender and the same receiver".
func (v *vocabulary) newLearner() *clauses.Learner {
	limits := make([]int, len(v.domains))
	for _, p := range v.predicates {
		domains := p.atoms[0].Domains
		for _, d := range domains {
			needed := lists.Count(domains, func(other int) bool { return other == d })
			switch {
			case len(p.reads) == 0:
			case v.domains[d].base != nil || v.domains[d].isVariable: // These can have many members.
				limits[d] = 2
			default:
				limits[d] = max(limits[d], min(needed+2, slotsMax))
			}
		}
	}
	for _, family := range v.domains { // The atom n \in Q needs a node beside the quorum.
		if family.base != nil && limits[family.index] > 0 {
			limits[family.base.index] = max(limits[family.base.index], 1)
		}
	}
	atoms := lists.Map(v.atoms(), func(a *atom) clauses.Atom { return a.Atom })
	return clauses.NewLearner(atoms, limits)
}

// formulaOf returns a clause as an implication, such as \A a, b \in Node : P(a) /\ P(b) => a = b.
func (v *vocabulary) formulaOf(c *clauses.Clause) *expr {
	variables := lists.Map(c.Domains, func(d int) *expr { return v.slot(v.domains[d]) })
	atoms := v.atoms()
	var premises, conclusions []*expr
	for _, literal := range c.Literals {
		a, s := atoms[literal.Atom], substitution{}
		for i, slot := range a.slots {
			s[slot.id] = variables[literal.Variables[i]]
		}
		if literal.IsNegated {
			premises = append(premises, s.apply(a.formula))
		} else {
			conclusions = append(conclusions, s.apply(a.formula))
		}
	}
	if last := len(premises) - 1; len(conclusions) == 0 {
		premises, conclusions = premises[:last], []*expr{negation(premises[last])}
	}
	body := joined(`\lor`, conclusions)
	if len(premises) > 0 {
		body = operation("=>", joined(`\land`, premises), body)
	}
	if len(variables) == 0 {
		return body
	}
	all := operation("$BoundedForall", body)
	all.bindings = lists.Map(variables, func(slot *expr) binding {
		return binding{id: slot.id, name: slot.name, to: v.slots[slot.id].text}
	})
	return all
}
