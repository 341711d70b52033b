package logic

// A search evaluates a quantifier over Nat on a few small numbers. It would take \E k \in Nat : k >
// 100 for false, and could report a counterexample that is none. This file prepares the check of
// such a counterexample. It puts the values that were found into the formula, and leaves the
// infinite quantifiers for the solver.

// Specialize returns a closed formula with the known values in place of its symbols, all of which
// must have one. It evaluates each part that it can evaluate exactly, and leaves the quantifiers
// over infinite sets. A solver can then decide what [Finite.Expand] only samples.
//
// For example, if x = 3 and S = {1}, then \E k \in Nat : k > x + Cardinality(S) becomes
// \E k \in Nat : k > 4.
func (f *Finite) Specialize(formula *Expr) *Expr {
	s := specializer{f, map[*Expr]*Expr{}}
	return s.visit(formula)
}

// specializer is one run of [Finite.Specialize].
type specializer struct {
	*Finite
	// done has the result for each term that was visited.
	done map[*Expr]*Expr
}

func (s specializer) visit(t *Expr) *Expr {
	if s.done[t] == nil {
		s.spend(1)
		s.done[t] = s.visitNew(t)
	}
	return s.done[t]
}

func (s specializer) visitNew(t *Expr) *Expr {
	switch {
	case t.op == opVariable || t.op == opLiteral:
		return t
	case t.op == opLambda:
		fresh := freshVariables(t)
		return Lambda(fresh, s.visit(Call(t, fresh...)))
	case t.IsClosed() && !hasInfiniteSet(t):
		return written(s.Expand(t))
	case t.op == opNamed:
		return s.visit(Call(t.args[0], t.args[1:]...))
	case t.op == opSymbol && s.known[t.name] != nil:
		value := written(s.known[t.name])
		for _, arg := range t.args {
			value = Apply(value, s.visit(arg))
		}
		return value
	case t.op == opExists:
		return s.quantifier(t)
	}
	return rebuild(t, mapped(t.args, s.visit))
}

// quantifier puts the members of a known set into the test first, so that more of it is closed.
func (s specializer) quantifier(t *Expr) *Expr {
	set, test := s.visit(t.args[0]), t.args[1]
	if set.op == opListed {
		return Or(mapped(set.args, func(x *Expr) *Expr { return s.visit(Call(test, x)) })...)
	}
	if t.IsClosed() { // A small witness settles it.
		sample := NewFinite(s.size, s.known)
		sample.chosen = s.chosen
		if sample.Expand(t) == True && sample.IsExact() {
			return True
		}
	}
	return exists(set, s.visit(test))
}

// hasInfiniteSet reports whether Int, Nat, STRING or Seq(S) occurs in a term.
func hasInfiniteSet(t *Expr) (found bool) {
	walk([]*Expr{t}, map[*Expr]bool{}, func(t *Expr) {
		found = found || t.op == opAll || t.op == opSeqs
	})
	return found
}

// written returns an ordinary term for an explicit value of literals.
func written(t *Expr) *Expr {
	switch t.op {
	case opRecord:
		return record(t.sort.fields, mapped(t.args, written))
	case opBag:
		return node(opListed, t.sort, mapped(Elements(t), written)...)
	case opList:
		return sequence(t.args[0], writtenLookup(t, intSort))
	case opTable:
		return function(written(t.args[0]), writtenLookup(t, t.sort.key))
	}
	return t
}

// writtenLookup returns the lambda that has the values of a list or table.
func writtenLookup(t *Expr, key *Sort) *Expr {
	return Bind(key, func(x *Expr) *Expr {
		value, all := written(blank(t.sort.elem)), keys(t)
		for i := len(all) - 1; i >= 0; i-- { // The first entry of a key counts.
			if all[i].when == True {
				value = Ite(Equal(x, written(all[i].value)), written(t.args[i+1]), value)
			}
		}
		return value
	})
}
