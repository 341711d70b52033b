package logic

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file writes a formula out over small values, so that no quantifier remains. With a size of
// 2, an unknown set S of numbers becomes two unknown numbers s0 and s1, each with a flag that says
// whether S has it:
//
//	\E x \in S : x > 5    becomes    (has0 /\ s0 > 5) \/ (has1 /\ s1 > 5)
//
// A SAT solver can find values for that (search.go). If S has a known value, the same code yields
// TRUE or FALSE, and so serves as an evaluator.
//
// No obligation is proved in this way, because larger sets are not covered. The expansion finds
// counterexamples and instances, tests axioms, and runs the translation for the comparison with
// TLC.

// The explicit values of [Finite], besides scalar terms and records.
const (
	opList  = "list"  // A length, then one item for each position that the sequence may have.
	opBag   = "bag"   // Pairs of a condition and an element. The set has those whose conditions hold.
	opTable = "table" // A bag for the domain, then a value for each of its pairs.
)

// Finite expands terms into explicit values without quantifiers.
//
// A symbol with a known value has that value, and if all symbols have one the result is a literal.
// Any other symbol becomes a value of bounded size with unknown scalars. The expansion is exact
// wherever [Finite.Bounds] holds, with two exceptions. A quantifier over Int, Nat or Seq(S) sees
// small values only. CHOOSE takes the first element that fits, and of literal numbers the least;
// of the same literal witnesses it always takes the same one.
type Finite struct {
	// size is the most elements of an unknown set or sequence.
	size int
	// known has the explicit values of some symbols, by their names.
	known map[string]*Expr
	// bounds has the conditions under which each value fits into its expansion.
	bounds []*Expr
	// memo has the result for each term that was expanded.
	memo map[finiteKey]*Expr
	// budget is how many more terms may be visited.
	budget int
	// partial is set once a result rests on the small members of an infinite set.
	partial bool
	// ambiguous is set once a CHOOSE has had several witnesses.
	ambiguous bool
	// chosen has the text of the value that CHOOSE took, by the text of its set of witnesses.
	chosen map[string]string
}

// finiteKey identifies an expansion whose result can be used again.
type finiteKey struct {
	// t is the term.
	t *Expr
	// free identifies the values of its free variables.
	free string
}

// expansionMax limits the work of one [Finite], in visited terms.
const expansionMax = 3_000_000

// NewFinite returns an expansion in which unknown sequences and sets have at most size elements.
// The values in known come from this package's Explicit functions, or from [Finite.Expand].
func NewFinite(size int, known map[string]*Expr) *Finite {
	return &Finite{
		size: size, known: known, memo: map[finiteKey]*Expr{}, budget: expansionMax,
		chosen: map[string]string{},
	}
}

// Bounds says that every value so far has fitted into its expansion.
func (f *Finite) Bounds() *Expr { return And(f.bounds...) }

// Work returns the number of terms that the expansion has visited.
func (f *Finite) Work() int { return expansionMax - f.budget }

// IsExact reports whether no result so far rests on the small members of an infinite set alone.
func (f *Finite) IsExact() bool { return !f.partial }

// IsAmbiguous reports whether a result may depend on which of several witnesses CHOOSE takes. It
// is exact only if all symbols have known values.
func (f *Finite) IsAmbiguous() bool { return f.ambiguous }

// Expand returns the explicit value of a closed term. It fails if that is too much work.
func (f *Finite) Expand(t *Expr) *Expr { return f.expand(t, nil) }

// Members returns the elements of a set whose symbols all have known values.
func (f *Finite) Members(set *Expr) []*Expr {
	return lists.Map(entries(f.Expand(set)), func(e entry) *Expr { return e.value })
}

// environment gives values to bound variables.
type environment struct {
	// variable is the innermost bound variable, and value is its explicit value.
	variable, value *Expr
	// outer has the variables that were bound earlier.
	outer *environment
}

func (e *environment) find(variable *Expr) *Expr {
	for e.variable != variable {
		e = e.outer
	}
	return e.value
}

// call expands the body of a lambda for some explicit arguments.
func (f *Finite) call(lambda *Expr, env *environment, args ...*Expr) *Expr {
	for i, v := range lambda.variables() {
		env = &environment{v, args[i], env}
	}
	return f.expand(lambda.body(), env)
}

func (f *Finite) expand(t *Expr, env *environment) *Expr {
	switch t.op {
	case opVariable:
		return env.find(t)
	case opLiteral:
		return t
	}
	key := finiteKey{t, Key(mapped(t.free, env.find))}
	if f.memo[key] == nil {
		f.spend(1)
		f.memo[key] = f.expandNew(t, env)
	}
	return f.memo[key]
}

// spend counts work, and fails once the budget is used up.
func (f *Finite) spend(work int) {
	f.budget -= work
	if f.budget < 0 {
		fail("the formulas are too large for a search among small values")
	}
}

func (f *Finite) expandNew(t *Expr, env *environment) *Expr {
	expand := func(arg *Expr) *Expr { return f.expand(arg, env) }
	switch t.op {
	case opAnd, opOr:
		var operands []*Expr
		for _, arg := range t.args {
			operands = append(operands, expand(arg))
			if expand(arg) == Bool(t.op == opOr) {
				break
			}
		}
		return rebuild(t, operands)
	case opIte:
		if c := expand(t.args[0]); c.op == opLiteral {
			return expand(t.args[2-c.number])
		}
		return f.either(expand(t.args[0]), expand(t.args[1]), expand(t.args[2]))
	case opNamed:
		return f.call(t.args[0], nil, mapped(t.args[1:], expand)...)
	case opExists, opChoose, opBest, opFilter, opFlatMap, opFunction, opSeq, opSelect:
		result := f.binder(t, expand(t.args[0]), func(args ...*Expr) *Expr {
			return f.call(t.args[1], env, args...)
		})
		isWitnessed := t.op == opExists && result == True
		f.partial = f.partial || !isWitnessed && !IsFinite(t.args[0])
		return result
	}
	return f.operator(t, mapped(t.args, expand))
}

// operator expands an operator without a lambda, whose operands are explicit.
func (f *Finite) operator(t *Expr, args []*Expr) *Expr {
	switch t.op {
	case opSymbol:
		return f.symbol(t, args)
	case opUndefined:
		return blank(t.sort)
	case opEqual:
		return f.equal(args[0], args[1])
	case opMod:
		return f.remainder(args[0], args[1])
	case opLen, opDomain:
		return args[0].args[0]
	case opAt, opApply:
		return f.lookup(args[0], args[1])
	case opMember:
		return f.has(entries(args[1]), args[0])
	case opCard:
		return f.count(entries(args[0]))
	case opListed, opUnion, opInterval, opAll, opPowerset, opSeqs, opRecords, opFunctions:
		return bag(t.sort, f.enumerate(t, args))
	}
	return rebuild(t, args)
}

// remainder expands a % b into one case for each small b, so that the solver divides only by
// literals.
func (f *Finite) remainder(a, b *Expr) *Expr {
	if b.op == opLiteral {
		return Mod(a, b)
	}
	result := Int(0)
	for _, e := range f.interval(Int(1), b) {
		result = Ite(Equal(b, e.value), Mod(a, e.value), result)
	}
	return result
}

// binder expands an operator whose first argument has the value over and whose second is a lambda.
func (f *Finite) binder(t, over *Expr, body func(args ...*Expr) *Expr) *Expr {
	switch t.op {
	case opSeq:
		items := []*Expr{over}
		for _, e := range f.interval(Int(1), over) {
			items = append(items, body(e.value))
		}
		return node(opList, t.sort, items...)
	case opSelect:
		return f.selectSeq(over, body)
	case opFunction:
		values := []*Expr{over}
		for _, e := range entries(over) {
			values = append(values, body(e.value))
		}
		return node(opTable, t.sort, values...)
	case opChoose, opBest:
		return f.choose(t, entries(over), body)
	}
	var kept []entry
	for _, e := range entries(over) {
		if t.op != opFlatMap {
			kept = append(kept, entry{And(e.when, body(e.value)), e.value})
			continue
		}
		for _, inner := range entries(body(e.value)) {
			kept = append(kept, entry{And(e.when, inner.when), inner.value})
		}
	}
	if t.op == opExists {
		return Or(conditions(kept)...)
	}
	return bag(t.sort, kept)
}

// choose expands CHOOSE into the first entry that fits. It notes whether a known set has several
// such entries.
func (f *Finite) choose(t *Expr, all []entry, body func(args ...*Expr) *Expr) *Expr {
	chosen := blank(t.sort)
	var witnesses []entry
	slices.SortStableFunc(all, func(a, b entry) int {
		return cmp.Compare(a.value.number, b.value.number)
	})
	for _, e := range slices.Backward(all) {
		fits := []*Expr{e.when}
		if t.op == opChoose {
			fits = append(fits, body(e.value))
		} else {
			for _, other := range all {
				fits = append(fits, Implies(other.when, body(other.value, e.value)))
			}
		}
		chosen = f.either(And(fits...), e.value, chosen)
		witnesses = append(witnesses, entry{And(fits...), e.value})
	}
	set := bag(setSort(t.sort), witnesses)
	if len(set.args) <= 2 || And(conditions(entries(set))...) != True || len(Symbols(set)) > 0 {
		return chosen
	}
	f.ambiguous = true
	return f.chooseAgain(set, chosen)
}

// chooseAgain returns the member that an earlier CHOOSE took from the same literal witnesses, or
// else first. In TLA+ the choice depends only on that set, and not on how it is written.
func (f *Finite) chooseAgain(witnesses, first *Expr) *Expr {
	key := Format(witnesses)
	for _, e := range entries(witnesses) {
		if Format(e.value) == f.chosen[key] {
			return e.value
		}
	}
	f.chosen[key] = Format(first)
	return first
}

// selectSeq builds the result from the end, and puts each item that passes in front of it.
func (f *Finite) selectSeq(s *Expr, passes func(args ...*Expr) *Expr) *Expr {
	result := blank(s.sort)
	for _, e := range slices.Backward(pairs(s)) {
		longer := append([]*Expr{Plus(result.args[0], Int(1)), e.value}, result.args[1:]...)
		result = f.either(And(e.when, passes(e.value)), node(opList, s.sort, longer...), result)
	}
	return result
}

// symbol returns the known value of a symbol, or else an unknown one.
func (f *Finite) symbol(t *Expr, args []*Expr) *Expr {
	if value := f.known[t.name]; value != nil {
		for _, arg := range args {
			value = f.lookup(value, arg)
		}
		return value
	}
	return f.unknown(t.name, t.sort, scalarsOf(args))
}

// scalarsOf returns the arguments of an unknown function, with each record or tuple taken apart.
func scalarsOf(args []*Expr) (scalars []*Expr) {
	for _, arg := range args {
		switch {
		case arg.sort.IsScalar():
			scalars = append(scalars, arg)
		case arg.op == opRecord:
			scalars = append(scalars, scalarsOf(arg.args)...)
		default:
			fail("a search among small values needs functions whose arguments have no set or sequence")
		}
	}
	return scalars
}

// unknown returns a value of a sort whose scalars are symbols.
func (f *Finite) unknown(name string, sort *Sort, args []*Expr) *Expr {
	part := func(suffix string, sort *Sort) *Expr { return f.unknown(name+"."+suffix, sort, args) }
	var parts []*Expr
	switch sort.kind {
	case kindRecord:
		for i, field := range sort.fields {
			parts = append(parts, part(field, sort.sorts[i]))
		}
		return record(sort.fields, parts)
	case kindSet:
		for i := range f.size {
			parts = append(parts, part("has"+strconv.Itoa(i), boolSort), part(strconv.Itoa(i), sort.elem))
		}
		return node(opBag, sort, parts...)
	case kindSeq:
		parts = append(parts, part("length", intSort))
		f.bounds = append(f.bounds, Member(parts[0], Interval(Int(0), Int(int64(f.size)))))
	case kindFunction:
		parts = append(parts, part("domain", setSort(sort.key)))
	default:
		return Symbol(name, sort, args...)
	}
	for i := range f.size {
		parts = append(parts, part(strconv.Itoa(i), sort.elem))
	}
	if sort.kind == kindSeq {
		return node(opList, sort, parts...)
	}
	return node(opTable, sort, parts...)
}

// enumerate returns the entries of a set constructor whose arguments are explicit.
func (f *Finite) enumerate(t *Expr, args []*Expr) (all []entry) {
	switch t.op {
	case opListed:
		for _, x := range args {
			all = append(all, entry{True, x})
		}
	case opUnion:
		all = append(entries(args[0]), entries(args[1])...)
	case opInterval:
		all = f.interval(args[0], args[1])
	case opAll:
		all = f.interval(Int(-1), Int(int64(f.size+2)))
		if t.sort.elem == textSort {
			for i := range all {
				all[i].value = Text("text " + strconv.Itoa(i))
			}
		}
	case opPowerset:
		all = f.subsets(t.sort.elem, entries(args[0]))
	case opRecords:
		all = f.rows(args, func(row []*Expr) *Expr { return record(t.sort.elem.fields, row) })
	case opSeqs:
		for n := range f.size + 1 {
			all = append(all, f.rows(slices.Repeat(args, n), func(row []*Expr) *Expr {
				return ExplicitSeq(t.sort.elem, row)
			})...)
		}
	case opFunctions:
		domain := entries(args[0])
		all = f.rows(slices.Repeat(args[1:], len(domain)), func(row []*Expr) *Expr {
			if t.sort.elem.kind == kindSeq {
				return node(opList, t.sort.elem, append([]*Expr{f.count(domain)}, row...)...)
			}
			return node(opTable, t.sort.elem, append([]*Expr{args[0]}, row...)...)
		})
	}
	return all
}

// interval is exact if its ends are literals. Otherwise it must have at most size+1 members,
// or one more below a literal, so that 1..i fits for each i of a quantifier over Int.
func (f *Finite) interval(from, to *Expr) (all []entry) {
	width := int64(f.size) + 1
	if to.op == opLiteral {
		width++
	}
	if from.op == opLiteral && to.op == opLiteral {
		width = to.number - from.number + 1
		f.spend(int(max(0, min(width, expansionMax+1))))
	} else {
		f.bounds = append(f.bounds, Less(to, Plus(from, Int(width))))
	}
	for i := range width {
		x := Plus(from, Int(i))
		all = append(all, entry{AtMost(x, to), x})
	}
	return all
}

// subsets returns an entry for each subset of some entries. A subset is present if all its members
// are.
func (f *Finite) subsets(sort *Sort, base []entry) []entry {
	all := []entry{{True, blank(sort)}}
	for _, e := range base {
		f.spend(len(all))
		for _, without := range all {
			with := append(entries(without.value), entry{True, e.value})
			all = append(all, entry{And(without.when, e.when), bag(sort, with)})
		}
	}
	return all
}

// rows returns a value for each way to take one element from each set.
func (f *Finite) rows(sets []*Expr, build func(row []*Expr) *Expr) (all []entry) {
	var extend func(when *Expr, row []*Expr)
	extend = func(when *Expr, row []*Expr) {
		f.spend(1)
		if len(row) == len(sets) {
			all = append(all, entry{when, build(row)})
			return
		}
		for _, e := range entries(sets[len(row)]) {
			extend(And(when, e.when), append(slices.Clone(row), e.value))
		}
	}
	extend(True, nil)
	return all
}
