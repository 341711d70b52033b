package clauses

import (
	"math/bits"
	"slices"
)

// frame is a list of variables, such as two nodes and one value, with all literals over them.
//
// A state and a value for each variable make each literal true or false. That list of bits is a
// row. The search works on rows alone.
type frame struct {
	// domains has the domain of each variable, in ascending order.
	domains []int
	// literals has each atom with each choice of variables. It is nil until a search needs it.
	literals []Literal
	// light has, for each weight, the literals that weigh no more.
	light []row
	// rows has the rows of samples that have refuted a clause so far. They are few, and refute most
	// of the later candidates too.
	rows []row
}

// row has a bit for each literal of a frame.
type row []uint64

func (r row) has(i int) bool { return r[i/64]>>(i%64)&1 == 1 }

func (r row) flip(i int) { r[i/64] ^= 1 << (i % 64) }

// differences returns the bits in which two rows differ.
func (r row) differences(other row) row {
	result := make(row, len(r))
	for i := range r {
		result[i] = r[i] ^ other[i]
	}
	return result
}

// within returns the bits that a mask has too.
func (r row) within(mask row) row {
	result := make(row, len(r))
	for i := range r {
		result[i] = r[i] & mask[i]
	}
	return result
}

// countWithin counts the bits that a mask has too.
func (r row) countWithin(mask row) (count int) {
	for i := range r {
		count += bits.OnesCount64(r[i] & mask[i])
	}
	return count
}

// ones returns the positions of the bits that are set.
func (r row) ones() (positions []int) {
	for i, word := range r {
		for ; word != 0; word &= word - 1 {
			positions = append(positions, 64*i+bits.TrailingZeros64(word))
		}
	}
	return positions
}

// framesOf returns each frame that has at most limits[d] variables of domain d, and at most
// [variablesMax] in all. Those with more variables come first, since at the same cost their clauses
// have fewer literals.
func framesOf(limits []int) (frames []*frame) {
	var extend func(domains []int, d int)
	extend = func(domains []int, d int) {
		if d == len(limits) {
			frames = append(frames, &frame{domains: domains})
			return
		}
		for count := range min(limits[d], variablesMax-len(domains)) + 1 {
			extend(slices.Concat(domains, slices.Repeat([]int{d}, count)), d+1)
		}
	}
	extend(nil, 0)
	slices.SortStableFunc(frames, func(a, b *frame) int { return len(b.domains) - len(a.domains) })
	return frames
}

// prepare lists the literals, unless that has been done.
func (f *frame) prepare(atoms []Atom) {
	if f.light != nil {
		return
	}
	for index, atom := range atoms {
		// The variables of one domain are adjacent, so a count and an offset describe them.
		counts, offsets := make([]int, len(atom.Domains)), make([]int, len(atom.Domains))
		for i, domain := range atom.Domains {
			offsets[i], _ = slices.BinarySearch(f.domains, domain)
			end, _ := slices.BinarySearch(f.domains, domain+1)
			counts[i] = end - offsets[i]
		}
		Tuples(counts, func(tuple []int) {
			variables := slices.Clone(tuple)
			for i := range variables {
				variables[i] += offsets[i]
			}
			if !atom.IsEquality || variables[0] < variables[1] {
				f.literals = append(f.literals, Literal{Atom: index, Variables: variables})
			}
		})
	}
	for weight := range weightMax + 1 {
		light := f.emptyRow()
		for i, literal := range f.literals {
			if atoms[literal.Atom].Weight <= weight {
				light.flip(i)
			}
		}
		f.light = append(f.light, light)
	}
}

func (f *frame) emptyRow() row { return make(row, len(f.literals)/64+1) }

// rowOf evaluates all literals for some values of the variables.
func (f *frame) rowOf(s *State, sizes, values []int) row {
	r := f.emptyRow()
	for i := range f.literals {
		if f.literals[i].holds(s, sizes, values) {
			r.flip(i)
		}
	}
	return r
}

// rowsOf returns the rows of a state. It gives the variables of one domain ascending values only.
// The values 2 and 1 would lead to the same clauses as 1 and 2, with the variables swapped.
func (f *frame) rowsOf(s *State) (rows []row) {
	sizes := s.SizesOf(f.domains)
	Tuples(sizes, func(values []int) {
		for i := 1; i < len(values); i++ {
			if f.domains[i] == f.domains[i-1] && values[i] < values[i-1] {
				return
			}
		}
		r := f.rowOf(s, sizes, values)
		if !slices.ContainsFunc(rows, func(other row) bool { return slices.Equal(r, other) }) {
			rows = append(rows, r)
		}
	})
	return rows
}

// nearestRow completes the unset values so that the row differs little from a target. Such a row
// leaves the search few literals to try. It sets one variable after another, each to its best.
func (f *frame) nearestRow(s *State, partial []int, target row) row {
	sizes, values := s.SizesOf(f.domains), slices.Clone(partial)
	for v := range values {
		values[v] = max(values[v], 0)
	}
	distance := func(r row) int { return r.differences(target).countWithin(f.light[weightMax]) }
	nearest := f.rowOf(s, sizes, values)
	for v := range values {
		best := values[v]
		for value := 1; partial[v] == unset && value < sizes[v]; value++ {
			values[v] = value
			if r := f.rowOf(s, sizes, values); distance(r) < distance(nearest) {
				nearest, best = r, value
			}
		}
		values[v] = best
	}
	return nearest
}
