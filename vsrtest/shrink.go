package vsrtest

import (
	"errors"
	"slices"
)

const (
	// shrinkCostMax bounds the cost of the runs that shrink one failure.
	shrinkCostMax = 120_000
	// shrinkPatience is how many rounds without progress count as a stall while shrinking. The shrunk
	// schedule is then replayed with the full limit, which is the constant patience. A round ticks
	// every replica once.
	shrinkPatience = 8
)

// shrinker removes steps from a schedule for as long as it fails in the same way.
type shrinker struct {
	*tester
	schedule Schedule
	// fails reports whether a run shows the failure, and returns the schedule that leads to it.
	fails func(*cluster) (Schedule, bool)
	// budget is the cost, in steps, that further replays may have. patience is the number of rounds
	// without progress that count as a stall in those replays.
	budget   int
	patience int
}

// shrink returns the shortest failure of the same kind as f that it finds. If a replay does not
// repeat the failure, shrink returns f with ShrinkError set.
func (t *tester) shrink(f *Failure) *Failure {
	f.StepsBefore = len(f.Schedule.Steps)
	var short *Failure
	fails := func(c *cluster) (Schedule, bool) {
		short = c.failure()
		if short == nil || t.kind(short) != t.kind(f) || short.situation != f.situation {
			return Schedule{}, false
		}
		return short.Schedule, true
	}
	// With the short patience, a slow replica may look stalled. If the shrunk schedule then passes
	// with the full patience, start again with the full patience.
	for _, idleRounds := range []int{shrinkPatience, patience} {
		s := shrinker{t, f.Schedule, fails, shrinkCostMax, idleRounds}
		s.minimise()
		if _, ok := fails(t.replay(s.schedule, 0)); ok {
			short.Script, short.StepsBefore = f.Script, f.StepsBefore
			return short
		}
		if f.Step > 0 || t.broken != nil {
			break // Patience matters only for a stall (Step 0), and t.broken forbids further runs.
		}
	}
	f.ShrinkError = "the failure did not repeat; a node's answers must depend only on its inputs"
	if t.broken != nil {
		f.ShrinkError = t.broken.Error()
	}
	return f
}

// shrinkNodeError returns the error of the shortest run that it finds in which a node fails at the
// same kind of input.
func (t *tester) shrinkNodeError(best *NodeError) *NodeError {
	last := func(e *NodeError) Step {
		s := e.Schedule.Steps[len(e.Schedule.Steps)-1]
		return Step{Type: s.Type, Kind: s.Kind}
	}
	s := shrinker{tester: t, schedule: best.Schedule, budget: shrinkCostMax}
	s.fails = func(c *cluster) (Schedule, bool) {
		short, ok := errors.AsType[*NodeError](c.err)
		if ok && short.Input.Type != Init && last(short) == last(best) {
			best = short
			return short.Schedule, true
		}
		return Schedule{}, false
	}
	s.minimise()
	return best
}

// minimise repeats all reductions until none shortens the schedule, or the budget is spent. The
// main reduction removes windows of consecutive steps, from half of the schedule down to single
// steps.
func (s *shrinker) minimise() {
	for before := -1; before != len(s.schedule.Steps) && s.budget > 0; {
		before = len(s.schedule.Steps)
		s.reduceOutage()
		s.reduceDamage()
		s.removeAlike()
		// The size of the window halves down to 3, and then becomes 2 and 1.
		for size := max(before/2, 1); size > 0; size = min(size-1, max(size/2, 3)) {
			for end := len(s.schedule.Steps); end > 0; {
				from := max(end-size, 0)
				removed := s.without(func(i int, _ Step) bool { return i >= from && i < end })
				if !removed && size <= 3 {
					from = end - 1 // A small window moves by one step, and not by its size.
				}
				end = min(from, len(s.schedule.Steps))
			}
		}
		if before == len(s.schedule.Steps) {
			s.removePairs()
		}
	}
}

func (s *shrinker) reduceOutage() {
	try := func(o Outage) bool {
		candidate := s.schedule
		candidate.Outage = &o
		short, ok := s.try(candidate)
		if ok {
			s.schedule = short
		}
		return ok
	}
	o := s.schedule.Outage
	if o == nil {
		return
	}
	for requests := 1; requests < o.Requests; requests *= 2 {
		if try(Outage{o.Kind, o.Replicas, requests}) {
			break
		}
	}
	for _, r := range o.Replicas {
		if o := s.schedule.Outage; o != nil && len(o.Replicas) > 1 {
			fewer := slices.DeleteFunc(slices.Clone(o.Replicas), func(x int) bool { return x == r })
			try(Outage{o.Kind, fewer, o.Requests})
		}
	}
}

func (s *shrinker) reduceDamage() {
	for i := 0; i < len(s.schedule.Steps) && s.budget > 0 && s.broken == nil; i++ {
		if s.schedule.Steps[i].Damage == "" {
			continue
		}
		candidate := s.schedule
		candidate.Steps = slices.Clone(candidate.Steps)
		candidate.Steps[i].Damage, candidate.Steps[i].Op = "", 0
		if short, ok := s.try(candidate); ok {
			s.schedule = short
		}
	}
}

// removeAlike removes all steps of one type, kind, replica or client at once.
func (s *shrinker) removeAlike() {
	type group struct {
		by    int
		value any
	}
	groups := func(x Step) [4]group {
		return [4]group{{0, x.Type}, {1, x.Kind}, {2, x.Replica}, {3, x.Client}}
	}
	tried := map[group]bool{}
	for _, step := range s.schedule.Steps {
		for _, g := range groups(step) {
			if !tried[g] {
				tried[g] = true
				s.without(func(_ int, x Step) bool { return groups(x)[g.by] == g })
			}
		}
	}
}

// removePairs tries to remove each pair of steps that are not adjacent, because some steps can only
// be removed together. It leaves a schedule of at most 12 steps alone.
func (s *shrinker) removePairs() {
	if len(s.schedule.Steps) <= 12 {
		return
	}
	for a := 0; a < len(s.schedule.Steps) && s.budget > 0; a++ {
		for b := a + 2; b < len(s.schedule.Steps); b++ {
			s.without(func(i int, _ Step) bool { return i == a || i == b })
		}
	}
}

func (s *shrinker) try(candidate Schedule) (Schedule, bool) {
	c := s.replay(candidate, s.patience)
	s.budget -= c.cost
	return s.fails(c)
}

// without removes the steps that drop selects, if the schedule still fails without them. It reports
// whether it has removed them.
func (s *shrinker) without(drop func(int, Step) bool) bool {
	if s.budget <= 0 || s.broken != nil {
		return false
	}
	candidate := s.schedule
	candidate.Steps = nil
	// A delivery names the step that sent its message, so the steps need new numbers. A removed step
	// gets -1.
	renumbered := make([]int, len(s.schedule.Steps)+1)
	for i, step := range s.schedule.Steps {
		renumbered[i+1] = -1
		if !drop(i, step) {
			step.SentAt = renumbered[step.SentAt]
			candidate.Steps = append(candidate.Steps, step)
			renumbered[i+1] = len(candidate.Steps)
		}
	}
	if slices.Equal(candidate.Steps, s.schedule.Steps) {
		return false
	}
	short, ok := s.try(candidate)
	if !ok || len(short.Steps) >= len(s.schedule.Steps) {
		return false
	}
	s.schedule = short
	return true
}
