package logic

import (
	"slices"
	"strings"
)

// The solver cannot try every value in a hypothesis such as \A m \in msgs : m.term <= term[m.from].
// It uses the hypothesis only for the terms that match a pattern, the trigger. With the trigger m
// \in msgs, it does so for each term that it has seen tested for membership in msgs.
//
// This file chooses the triggers. One that matches too seldom loses a proof, and one that matches
// too often exhausts the limit. Each instance of a true hypothesis is true, so no choice can prove
// anything false.

// triggersMax limits the alternative triggers of one quantifier.
const triggersMax = 16

// triggers chooses when the solver instantiates a quantifier: once it has met all terms of one of
// the lists. The choice affects which proofs the solver finds, and never what is true.
//
// A hypothesis "m \in S" or a named predicate binds its variables alone. Otherwise the solver
// would invent messages that were never sent, and instantiate every invariant for them. Any
// smallest application binds the other variables.
func triggers(variables []*Expr, body *Expr) [][]*Expr {
	candidates := applications(variables, body)
	var chosen []*Expr
	for _, wanted := range []func(*Expr) bool{isMembership, isNamed} {
		for _, hypothesis := range Conjuncts(Not(body)) {
			if wanted(hypothesis) && slices.Contains(candidates, hypothesis) &&
				slices.ContainsFunc(unbound(variables, chosen), hypothesis.mentions) {
				chosen = append(chosen, hypothesis)
			}
		}
	}
	safe := slices.DeleteFunc(slices.Clone(candidates), func(c *Expr) bool {
		return slices.ContainsFunc(symbolsIn(body), func(t *Expr) bool { return grows(variables, c, t) })
	})
	if len(chosen) == 1 && isNamed(chosen[0]) && len(unbound(variables, chosen)) == 0 {
		// Where one named predicate implies another of the same arguments, either may come first.
		return covers(variables, nil, slices.DeleteFunc(candidates, func(c *Expr) bool {
			return !isNamed(c) || !slices.Equal(c.args, chosen[0].args)
		}))
	}
	if found := covers(variables, chosen, safe); len(found) > 0 {
		return found
	}
	return covers(variables, chosen, candidates)
}

// isMembership reports whether a lowered term is x \in S.
func isMembership(t *Expr) bool { return t.op == opSymbol && t.name == "$"+opMember }

// isNamed reports whether a lowered term calls a [Named] definition.
func isNamed(t *Expr) bool { return t.op == opSymbol && strings.HasPrefix(t.name, "!") }

// unbound returns the variables that occur in none of the terms.
func unbound(variables, chosen []*Expr) []*Expr {
	return slices.DeleteFunc(slices.Clone(variables), func(v *Expr) bool {
		return slices.ContainsFunc(chosen, func(t *Expr) bool { return t.mentions(v) })
	})
}

// covers returns the shortest ways to extend chosen so that it has every variable.
func covers(variables, chosen, candidates []*Expr) [][]*Expr {
	missing := unbound(variables, chosen)
	if len(missing) == 0 {
		return [][]*Expr{chosen}
	}
	var found [][]*Expr
	for _, c := range candidates {
		binds := len(unbound(missing, []*Expr{c}))
		hasSmaller := slices.ContainsFunc(symbolsIn(c), func(part *Expr) bool {
			return part != c && slices.Contains(candidates, part) &&
				len(unbound(missing, []*Expr{part})) == binds
		})
		if c.mentions(missing[0]) && !hasSmaller {
			found = append(found, covers(variables, append(slices.Clone(chosen), c), candidates)...)
		}
	}
	slices.SortStableFunc(found, func(a, b []*Expr) int { return len(a) - len(b) })
	found = slices.DeleteFunc(slices.Clone(found), func(t []*Expr) bool {
		return len(t) > len(found[0])
	})
	return found[:min(len(found), triggersMax)]
}

// symbolsIn returns the applications of symbols in t, each once.
func symbolsIn(t *Expr) []*Expr {
	var found []*Expr
	seen := map[*Expr]bool{}
	var visit func(t *Expr)
	visit = func(t *Expr) {
		if seen[t] || len(t.free) == 0 {
			return
		}
		seen[t] = true
		for _, arg := range t.args {
			visit(arg)
		}
		if t.op == opSymbol {
			found = append(found, t)
		}
	}
	visit(t)
	return found
}

// applications returns the terms of the body that may be part of a trigger.
func applications(variables []*Expr, body *Expr) []*Expr {
	var matchable func(t *Expr) bool
	matchable = func(t *Expr) bool {
		switch t.op {
		case opVariable:
			return body.mentions(t)
		case opPlus, opMinus:
			if slices.ContainsFunc(variables, t.mentions) {
				return false
			}
		case opLiteral, opSymbol, opRecord, opField:
		default:
			return false
		}
		return !slices.ContainsFunc(t.args, func(arg *Expr) bool { return !matchable(arg) })
	}
	return slices.DeleteFunc(symbolsIn(body), func(t *Expr) bool {
		return !matchable(t) || !slices.ContainsFunc(variables, t.mentions)
	})
}

// grows reports whether t matches the pattern with a larger term for a variable, as f[g[x]] matches
// f[x]. Each instance would then trigger another one.
func grows(variables []*Expr, pattern, t *Expr) bool {
	larger := false
	var matches func(pattern, t *Expr) bool
	matches = func(pattern, t *Expr) bool {
		if slices.Contains(variables, pattern) {
			larger = larger || t != pattern && t.mentions(pattern)
			return pattern.sort == t.sort
		}
		return pattern.op == t.op && pattern.name == t.name && pattern.number == t.number &&
			slices.EqualFunc(pattern.args, t.args, matches)
	}
	return matches(pattern, t) && larger
}
