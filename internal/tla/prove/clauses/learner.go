package clauses

import (
	"context"
	"slices"
)

const (
	// variablesMax bounds the variables of a clause. "Two messages about one key are the same" needs
	// five: the key, two nodes and two values.
	variablesMax = 6
	// weightMax bounds the weights of a clause's literals together. The search grows exponentially
	// with it, and a longer clause is more often true of the samples by chance.
	weightMax = 6
	// costMax bounds the variables and the weights together.
	costMax = 10
	// workMax bounds the rows that one call of Exclude examines. That takes a few seconds.
	workMax = 200_000_000
)

// Learner finds clauses that hold in all of its samples. It is not safe for concurrent use.
type Learner struct {
	atoms  []Atom
	frames []*frame
	// samples drift to the front when they refute a clause, because they are likely to do so again.
	samples []*State
}

// NewLearner returns a learner whose clauses have at most limits[d] variables of domain d.
func NewLearner(atoms []Atom, limits []int) *Learner {
	return &Learner{atoms: atoms, frames: framesOf(limits)}
}

// Add adds a sample.
func (l *Learner) Add(s *State) { l.samples = append(l.samples, s) }

// Exclude returns a cheapest clause that is false in a state and true in all samples. It returns
// nil if there is none within the bounds, or if the context ends.
func (l *Learner) Exclude(ctx context.Context, state *State) *Clause {
	targets, work := map[*frame][]row{}, 0
	for cost := 1; cost <= costMax; cost++ {
		for _, f := range l.frames {
			weight := cost - len(f.domains)
			if weight < 1 || weight > weightMax {
				continue
			}
			if weight == 1 { // This is the first cost at which the frame has clauses.
				f.prepare(l.atoms)
				targets[f] = f.rowsOf(state)
			}
			for _, target := range targets[f] {
				s := search{Learner: l, frame: f, target: target, work: work}
				if found := s.run(weight); found != nil {
					found.Cost = cost
					return found
				}
				if work = s.work; work > workMax || ctx.Err() != nil {
					return nil
				}
			}
		}
	}
	return nil
}

// search looks for a clause that one row, the target, makes false.
//
// Such a clause says "differ from the target in one of these literals". It holds in the samples if
// each of their rows does differ in one. For example, take the target 111 and the rows 011 and 100.
// Their differences are 100 and 011, so the first literal and one of the others make a clause. This
// is the hitting set problem.
type search struct {
	*Learner
	frame  *frame
	target row
	// discovered has the differences of the rows that this search has added to the frame.
	discovered []row
	// work counts the rows that were examined.
	work int
}

func (s *search) run(weight int) *Clause {
	open := make([]row, len(s.frame.rows))
	for i, r := range s.frame.rows {
		open[i] = r.differences(s.target)
	}
	s.work += len(open)
	return s.extend(nil, open, s.frame.light[weight], weight)
}

// extend completes the chosen literals with allowed ones of at most some weight. open has the
// differences that no chosen literal hits yet.
func (s *search) extend(chosen []int, open []row, allowed row, weight int) *Clause {
	if len(open) == 0 {
		candidate := s.clauseOf(chosen)
		if !s.refute(candidate) {
			return candidate
		}
		open = append(open, s.discovered[len(s.discovered)-1])
	}
	if weight == 0 || s.work > workMax {
		return nil
	}
	allowed = allowed.within(s.frame.light[weight])
	known := len(s.discovered)
	// Some literal must hit the narrowest row, so its literals are the only branches.
	for _, i := range s.narrowest(open, allowed).ones() {
		open, known = append(open, s.discovered[known:]...), len(s.discovered)
		left := weight - s.atoms[s.frame.literals[i].Atom].Weight
		if missed, isHopeless := s.missedBy(i, open, left); !isHopeless {
			if found := s.extend(append(chosen, i), missed, allowed, left); found != nil {
				return found
			}
		}
		allowed.flip(i) // The other branches need not find the clauses with this literal again.
	}
	return nil
}

// narrowest returns the allowed literals of the row that has the fewest.
func (s *search) narrowest(open []row, allowed row) row {
	best, fewest := open[0], open[0].countWithin(allowed)
	for _, r := range open[1:] {
		if count := r.countWithin(allowed); count < fewest {
			best, fewest = r, count
		}
	}
	s.work += len(open)
	return best.within(allowed)
}

// missedBy returns the rows that a literal does not hit. That is hopeless if there is one, and no
// weight is left for a further literal.
func (s *search) missedBy(literal int, open []row, left int) (missed []row, isHopeless bool) {
	for _, r := range open {
		s.work++
		if r.has(literal) {
			continue
		}
		if left == 0 {
			return nil, true
		}
		missed = append(missed, r)
	}
	return missed, false
}

// clauseOf returns the clause in which each chosen literal is false of the target.
func (s *search) clauseOf(chosen []int) *Clause {
	c := &Clause{Domains: s.frame.domains}
	for _, i := range slices.Sorted(slices.Values(chosen)) {
		literal := s.frame.literals[i]
		literal.IsNegated = s.target.has(i)
		c.Literals = append(c.Literals, literal)
	}
	return c
}

// refute reports whether a sample violates a clause. If so, it records a row of that sample.
func (s *search) refute(c *Clause) bool {
	for i, sample := range s.samples {
		s.work += sampleWork
		values := c.violation(sample)
		if values == nil {
			continue
		}
		s.samples[i], s.samples[i/2] = s.samples[i/2], sample
		r := s.frame.nearestRow(sample, values, s.target)
		s.frame.rows = append(s.frame.rows, r)
		s.discovered = append(s.discovered, r.differences(s.target))
		return true
	}
	return false
}

// sampleWork is about how many rows can be examined in the time that one sample takes.
const sampleWork = 50
