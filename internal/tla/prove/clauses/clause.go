package clauses

import "slices"

// Atom is a predicate with parameters, such as <<a, b>> \in links.
type Atom struct {
	// Domains has the number of the set over which each parameter ranges.
	Domains []int
	// Weight is what a literal of the atom adds to the cost of a clause. It is at least 1.
	Weight int
	// IsEquality marks the atom a = b. A clause needs neither b = a nor a = a beside it.
	IsEquality bool
}

// State is the truth of each atom in one state.
type State struct {
	// Sizes has the number of members of each domain.
	Sizes []int
	// Tables has a table for each atom, in the order in which [Tuples] visits the arguments.
	Tables [][]bool
}

// Literal is an atom that is applied to variables of a clause, or its negation.
type Literal struct {
	// Atom is the index of the atom.
	Atom int
	// Variables has the index of the variable that each parameter gets.
	Variables []int
	// IsNegated says that the literal holds where the atom does not.
	IsNegated bool
}

// Clause says that, for all values of its variables, one of its literals holds.
type Clause struct {
	// Domains has the domain of each variable.
	Domains  []int
	Literals []Literal
	// Cost is the number of variables plus the weights of the literals.
	Cost int
}

// Tuples visits each list of numbers that are below some sizes. For the sizes 2 and 2 those are
// 00, 01, 10 and 11, in this order. The visitor must not keep or change the list.
func Tuples(sizes []int, visit func(tuple []int)) {
	if slices.Contains(sizes, 0) {
		return
	}
	tuple := make([]int, len(sizes))
	for {
		visit(tuple)
		i := len(sizes) - 1
		for ; i >= 0 && tuple[i] == sizes[i]-1; i-- {
			tuple[i] = 0
		}
		if i < 0 {
			return
		}
		tuple[i]++
	}
}

// SizesOf returns the size of each of some domains.
func (s *State) SizesOf(domains []int) []int {
	sizes := make([]int, len(domains))
	for i, domain := range domains {
		sizes[i] = s.Sizes[domain]
	}
	return sizes
}

// holds evaluates a literal. sizes and values have an entry for each variable of its clause.
func (l *Literal) holds(s *State, sizes, values []int) bool {
	index := 0
	for _, v := range l.Variables {
		index = index*sizes[v] + values[v]
	}
	return s.Tables[l.Atom][index] != l.IsNegated
}

// HoldsIn reports whether the clause is true in a state.
func (c *Clause) HoldsIn(s *State) bool { return c.violation(s) == nil }

// unset is the value of a variable that no literal has needed.
const unset = -1

// violation returns values of the variables that make all literals false, or nil.
func (c *Clause) violation(s *State) []int {
	sizes := s.SizesOf(c.Domains)
	values := make([]int, len(sizes))
	for i := range values {
		values[i] = unset
	}
	if slices.Contains(sizes, 0) || !falsify(c.Literals, s, sizes, values) {
		return nil
	}
	return values
}

// falsify gives the unset variables values that make some literals false, if it can. It sets a
// variable only when a literal needs it, so a true literal saves the loops over all later ones.
func falsify(literals []Literal, s *State, sizes, values []int) bool {
	if len(literals) == 0 {
		return true
	}
	for _, v := range literals[0].Variables {
		if values[v] != unset {
			continue
		}
		for values[v] = range sizes[v] {
			if falsify(literals, s, sizes, values) {
				return true
			}
		}
		values[v] = unset
		return false
	}
	return !literals[0].holds(s, sizes, values) && falsify(literals[1:], s, sizes, values)
}
