package prove

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
)

// domain is a finite set over which an inferred formula may quantify. There are three kinds:
//
//   - A constant set of numbers or strings, such as Node.
//   - A family of such sets, such as Quorum.
//   - The messages of one type in a variable, if they have a field such as term \in Nat.
type domain struct {
	// index is the domain's position in the vocabulary.
	index int
	// text is the set as the specification writes it.
	text *expr
	set  smt
	// base is the domain of which the members of a family are subsets. It is nil for other kinds.
	base *domain
	// isVariable says that the set depends on the state.
	isVariable bool
	// isCounted says that the specification takes the Cardinality of a subset.
	isCounted bool
}

// vocabulary has the domains and atoms from which inference builds its formulas.
type vocabulary struct {
	*system
	domains []*domain
	// predicates has the atoms, in groups that share their evaluation.
	predicates []*predicate
	// types has the set that Shapes or Scope gives to each variable and constant, by its number.
	types map[string]*expr
	// slots has the domain of each variable that inference has made, by its number.
	slots map[string]*domain
	// meanings has the translation of each predicate, so that none is added twice.
	meanings map[smt]bool
}

// slot returns a new variable that ranges over a domain. It is named after that, as n is after
// Node.
func (v *vocabulary) slot(d *domain) *expr {
	x := &expr{kind: kindParameter, name: "i", id: "slot " + strconv.Itoa(len(v.slots))}
	initial := rune(d.text.name[0])
	switch {
	case d.base != nil:
		x.name = "Q"
	case d.isVariable:
		x.name = "m"
	case d.text.kind != kindBuiltIn && unicode.IsLetter(initial):
		x.name = strings.ToLower(string(initial))
	}
	v.slots[x.id] = d
	return x
}

// meaning translates an expression whose free variables are some slots, and returns the variables
// that stand for those. ok is false if the expression cannot be translated, or cannot be written.
func (v *vocabulary) meaning(x *expr, slots []*expr) (result value, variables []smt, ok bool) {
	var refusal error
	defer catch(&refusal)
	defer logic.Catch(&refusal)
	w, s := writer{module: v.module}, scope{}
	for _, slot := range slots {
		variable := logic.Variable(logic.ElementSort(v.slots[slot.id].set))
		variables, s = append(variables, variable), s.bind(slot.id, variable)
		w.bound = append(w.bound, binding{id: slot.id, name: slot.name})
	}
	w.text(x, levelAny)
	return v.translate(x, s), variables, true
}

// readsState reports whether some terms depend on a variable.
func (y *system) readsState(terms ...smt) bool {
	symbols := logic.Symbols(terms...)
	return slices.ContainsFunc(y.variables, func(name string) bool { return symbols[name] })
}

// unfolded returns the body of a name such as Message, and any other expression as it is.
func unfolded(x *expr) *expr {
	for x.isName() && !x.def.recursive {
		x = x.def.body
	}
	return x
}

// domainOf returns the domain that a set is, or nil.
func (v *vocabulary) domainOf(set *expr) *domain {
	meaning, _, ok := v.meaning(set, nil)
	i := slices.IndexFunc(v.domains, func(d *domain) bool { return ok && d.set == meaning.expr })
	if i < 0 {
		return nil
	}
	return v.domains[i]
}

func (v *vocabulary) addDomain(d *domain) {
	d.index = len(v.domains)
	v.domains = append(v.domains, d)
}

// findDomains finds the constant domains by their use, so their names do not matter. In
// \E Q \in Majorities or in votes[n] \in Majorities, the set Majorities is a family.
func (v *vocabulary) findDomains(ctx context.Context, solver *Solver) error {
	var families []*domain
	offer := func(set *expr) {
		switch d := v.candidate(set); {
		case d == nil:
		case logic.ElementSort(d.set).IsScalar():
			v.addDomain(d)
		case !slices.ContainsFunc(families, func(other *domain) bool { return other.set == d.set }):
			families = append(families, d)
		}
	}
	for _, name := range v.typed() {
		visitLeaves(v.types[name.id], offer)
	}
	v.module.definitions[defNext].body.reaches(func(x *expr) bool {
		for _, b := range x.bindings {
			if x.is("$BoundedExists", "$BoundedForall") && b.to != nil && !b.to.is(`\`) {
				offer(b.to)
			}
		}
		if x.is(`\in`) && !unfolded(x.args[1]).is("$SetEnumerate") {
			offer(x.args[1])
		}
		return false
	})
	return v.addFamilies(ctx, solver, families)
}

// candidate returns a new domain for a constant, finite set of scalars or of sets, and else nil.
func (v *vocabulary) candidate(set *expr) *domain {
	meaning, _, ok := v.meaning(set, nil)
	if !ok || v.domainOf(set) != nil || v.readsState(meaning.expr) || !logic.IsFinite(meaning.expr) ||
		logic.IsSpace(meaning.expr) {
		return nil
	}
	sort := logic.ElementSort(meaning.expr)
	if sort == logic.True.Sort() || !sort.IsScalar() && !isSetOfScalars(sort) {
		return nil
	}
	return &domain{text: set, set: meaning.expr}
}

func isSetOfScalars(sort *logic.Sort) bool {
	return sort == logic.Integers().Sort() || sort == logic.Strings().Sort()
}

// visitLeaves visits the sets from which a type is built. In [Node -> Value \cup {Nil}] those are
// Node and Value. A set that lists its members is left out, because atoms can name each of them.
func visitLeaves(set *expr, visit func(*expr)) {
	switch x := unfolded(set); {
	case x.is("$SetOfFcns", "SUBSET", "$CartesianProd", "$SetOfRcds", `\union`, "Seq"):
		for _, arg := range x.args {
			visitLeaves(arg, visit)
		}
	case x.is("$Pair"):
		visitLeaves(x.args[1], visit)
	case !x.is("$SetEnumerate"):
		visit(set)
	}
}

// addFamilies adds each family whose members are subsets of a domain.
func (v *vocabulary) addFamilies(ctx context.Context, solver *Solver, families []*domain) error {
	bases := slices.Clone(v.domains)
	for _, family := range families {
		for _, base := range bases {
			isBase, err := v.seemsWithin(ctx, solver, family.set, logic.Powerset(base.set))
			if err != nil {
				return err
			}
			if isBase {
				family.base = base
				v.addDomain(family)
				break
			}
		}
	}
	return nil
}

// seemsWithin reports whether Scope makes one set a subset of another, as far as small sets show.
func (v *vocabulary) seemsWithin(ctx context.Context, solver *Solver, a, b smt) (bool, error) {
	if a.Sort() != b.Sort() {
		return false, nil
	}
	q := v.ask(logic.And(v.scope.expr, logic.Not(logic.Subset(a, b))), nil, nil)
	found, err := v.search(ctx, solver, q, bound{size: smallSize})
	return found.exhausted, err
}

// typed returns the variables and the unknown constants, and notes their types.
func (v *vocabulary) typed() (names []*expr) {
	v.types = map[string]*expr{}
	all := slices.Concat(flattened(v.module.definitions[defShapes].body), v.module.conjuncts(defScope))
	for _, c := range all {
		if !c.is(`\in`, `\subseteq`) || c.args[0].kind != kindDeclared || v.types[c.args[0].id] != nil {
			continue
		}
		name, set := c.args[0], c.args[1]
		if c.is(`\subseteq`) {
			set = operation("SUBSET", set)
		}
		names, v.types[name.id] = append(names, name), set
	}
	return names
}

// typeOf returns a set that has the value of a variable or of a part of one, or nil.
func (v *vocabulary) typeOf(x *expr) *expr {
	if d := v.slots[x.id]; d != nil && d.base != nil {
		return operation("SUBSET", d.base.text)
	}
	if !x.is("$FcnApply") {
		return v.types[x.id]
	}
	if whole := v.typeOf(x.args[0]); whole != nil && unfolded(whole).is("$SetOfFcns") {
		return unfolded(whole).args[1]
	}
	return nil
}

// domainAround returns a domain that has all members of a set, or nil. For example, that is Node
// for Node \ {n}, and for votes[n] if votes \in [Node -> SUBSET Node].
func (v *vocabulary) domainAround(set *expr) *domain {
	if d := v.domainOf(set); d != nil {
		return d
	}
	switch x := unfolded(set); {
	case x.is(`\`, `\intersect`):
		return v.domainAround(x.args[0])
	case x.is("$SubsetOf"):
		return v.domainAround(x.bindings[0].to)
	case v.typeOf(x) == nil:
	case unfolded(v.typeOf(x)).is("SUBSET"):
		return v.domainOf(unfolded(v.typeOf(x)).args[0])
	case v.domainOf(v.typeOf(x)) != nil:
		return v.domainOf(v.typeOf(x)).base
	}
	return nil
}
