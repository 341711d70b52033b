package prove

import (
	"context"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/prove/clauses"
	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// world is one value for each constant, such as three nodes and two values. Inference samples the
// states of a few small worlds, and looks for counterexamples in them.
type world struct {
	// constants has canonical values.
	constants valuation
	// size bounds the members of infinite sets that are tried.
	size int
	// visited has the sampled states, by the key of their values.
	visited map[string]*sampled
	// tables caches the tables of each predicate, by the key of the values that it reads.
	tables map[*predicate]map[string][][]bool
	// unknown is an arbitrary state of this world, with its successors. It is nil if the world only
	// supplies samples.
	unknown *unknownState
	// isSearched is set once unknown has been built, even if it was too large.
	isSearched bool
	// isOnlyWalked says that the search has ended, so that the samples need not be learned.
	isOnlyWalked bool
	// kept has the conjuncts that have no counterexample here.
	kept map[*conjunct]bool
}

func newWorld(constants valuation, size int) *world {
	w := &world{
		constants: valuation{}, size: size, visited: map[string]*sampled{},
		tables: map[*predicate]map[string][][]bool{}, kept: map[*conjunct]bool{},
	}
	for name, value := range constants {
		w.constants[name] = logic.Canonical(value)
	}
	return w
}

// sizedConstants returns the unknown constants that are numbers or have a size.
func (y *system) sizedConstants() []string {
	return lists.Filter(y.unknown, func(name string) bool {
		return logic.Size(y.constants[name]) != nil && !slices.Contains(y.outsiders, name)
	})
}

// constantsOfSize returns constants in Scope that have about the wanted sizes, or nil. largest is
// the largest of those sizes.
func (v *vocabulary) constantsOfSize(
	ctx context.Context, solver *Solver, largest int, wanted func(name string) int,
) (valuation, error) {
	f := finder{system: v.system, solver: solver, question: v.ask(v.scope.expr, nil, nil)}
	for size := largest; f.example == nil; size++ {
		found, err := v.search(ctx, solver, f.question, bound{size: size})
		if err != nil || found.tooLarge || size > DefaultSize {
			return nil, err
		}
		f.example = found.example
	}
	var sizes, quorums, filled []smt
	for _, name := range v.sizedConstants() {
		c := v.constants[name]
		isSized := logic.Equal(logic.Size(c), logic.Int(int64(wanted(name))))
		if i := slices.IndexFunc(v.domains, func(d *domain) bool { return d.set == c }); i >= 0 &&
			v.domains[i].base != nil {
			quorums = append(quorums, hasNoDictator(v.domains[i]), isSized)
		} else {
			sizes = append(sizes, isSized)
		}
		filled = append(filled, logic.Less(zero, logic.Size(c)))
	}
	for _, wishes := range [][]smt{sizes, filled, quorums} {
		if err := f.prefer(ctx, wishes); err != nil {
			return nil, err
		}
	}
	f.example.shrink(f.question)
	return v.constantsOf(f.example), nil
}

// hasNoDictator says that no node is in all quorums. The quorums {1}, {1, 2} and {1, 3} do meet,
// but much is true of them that is false of majorities.
func hasNoDictator(family *domain) smt {
	return logic.Forall(family.base.set, func(n smt) smt {
		return logic.Exists(family.set, func(q smt) smt { return logic.Not(logic.Member(n, q)) })
	})
}

// observe evaluates all atoms in a state of a world.
func (v *vocabulary) observe(w *world, state valuation) *clauses.State {
	e := logic.NewEvaluator(w.size, state)
	seen := &clauses.State{}
	members := lists.Map(v.domains, func(d *domain) []smt { return logic.Elements(e.Value(d.set)) })
	seen.Sizes = lists.Map(members, func(all []smt) int { return len(all) })
	for _, p := range v.predicates {
		if w.tables[p] == nil {
			w.tables[p] = map[string][][]bool{}
		}
		key := state.key(p.reads)
		if w.tables[p][key] == nil {
			w.tables[p][key] = p.tabulate(e, members, seen.SizesOf(p.atoms[0].Domains))
		}
		seen.Tables = append(seen.Tables, w.tables[p][key]...)
	}
	return seen
}

// key identifies the values of some names.
func (v valuation) key(names []string) string {
	return logic.Key(lists.Map(names, func(name string) smt { return v[name] }))
}

// tabulate returns the table of each atom. Only the first one needs the evaluator. members has the
// members of each domain, and sizes their number for each parameter.
func (p *predicate) tabulate(e *logic.Evaluator, members [][]smt, sizes []int) [][]bool {
	domains := p.atoms[0].Domains
	var plain []bool
	args := make([]smt, len(domains))
	clauses.Tuples(sizes, func(tuple []int) {
		for i, k := range tuple {
			args[i] = members[domains[i]][k]
		}
		plain = append(plain, e.Call(p.lambda, args...) == logic.True)
	})
	tables := [][]bool{plain}
	for _, a := range p.atoms[1:] {
		var quorums [][]int
		if a.family != nil {
			quorums = lists.Map(members[a.family.index], func(q smt) []int {
				return lists.Map(logic.Elements(q), func(n smt) int {
					return slices.Index(members[a.family.base.index], n)
				})
			})
		}
		tables = append(tables, lists.Map(a.group(plain, sizes), func(values []bool) bool {
			return a.combine(values, quorums)
		}))
	}
	return tables
}

// group divides the table of a predicate by the parameters that a variant keeps. For the variant
// \E b : P(a, b), there is a group for each a, with the truth of P for each b.
func (a *atom) group(plain []bool, sizes []int) [][]bool {
	var kept []int
	count := 1
	for i, size := range sizes {
		if !slices.Contains(a.hidden, i) {
			kept, count = append(kept, i), count*size
		}
	}
	groups, cells := make([][]bool, count), make([]bool, len(plain))
	for i := range groups {
		width := len(plain) / count
		groups[i] = cells[i*width : i*width : (i+1)*width]
	}
	clauses.Tuples(sizes, func(tuple []int) {
		index := 0
		for _, i := range kept {
			index = index*sizes[i] + tuple[i]
		}
		groups[index], plain = append(groups[index], plain[0]), plain[1:]
	})
	return groups
}

// combine applies the quantifier of a variant to one group.
func (a *atom) combine(values []bool, quorums [][]int) bool {
	switch {
	case a.family != nil:
		isFalse := func(node int) bool { return node < 0 || !values[node] }
		agrees := func(quorum []int) bool { return !slices.ContainsFunc(quorum, isFalse) }
		return slices.ContainsFunc(quorums, agrees)
	case a.isUniversal:
		return !slices.Contains(values, false)
	}
	return slices.Contains(values, true)
}
