package nodes

import (
	"context"
	"errors"
	"slices"
)

// ErrPasses says that a run does not fail, so that there is nothing to be shrunk.
var ErrPasses = errors.New("the run passes; find a failing seed with 'viewstamp sim nodes'")

// Shrink looks for the smallest run that fails like the given one: fewer kinds of fault, groups,
// clients, processes and ticks, and then fewer single faults, so that only [Result.Scenario] runs
// it again. Each step keeps the kind of failure and whether it comes after the run, though not its
// text.
//
// tried is called after each run, if it is not nil. If ctx ends the smallest so far is returned.
//
// Errors: ErrPasses; options out of range.
func Shrink(ctx context.Context, options Options, tried func(runs int)) (*Result, error) {
	options.takeDown = true
	first, err := Run(options)
	if err != nil {
		return nil, err
	}
	if first.Failure == nil {
		return nil, ErrPasses
	}
	if first.Chosen.Season != SeasonStorm { // Fewer groups, clients or faults would make it one.
		options.Season = first.Chosen.Season
	}
	s := &shrinker{ctx: ctx, best: first, options: options, tried: tried}
	for changed := true; changed && s.err == nil; {
		changed = s.dropFaults()
		changed = s.lower(func(o *Options) *int { return &o.Groups }, s.best.Chosen.Groups) || changed
		changed = s.lower(func(o *Options) *int { return &o.Clients }, s.best.Chosen.Clients) || changed
		changed = s.lower(func(o *Options) *int { return &o.Replicas },
			s.best.Chosen.Replicas) || changed
		changed = s.lowerTicks() || changed
	}
	s.options.Scripted, s.options.Faults = true, s.best.Faults
	for changed := true; changed; {
		changed = s.thinOut()
		changed = s.lowerTicks() || changed
		changed = s.lower(func(o *Options) *int { return &o.Clients }, s.best.Chosen.Clients) || changed
	}
	o := s.options
	o.Only = nil // The list says it.
	s.try(o)
	return s.best, s.err
}

// runsMax bounds a search: a failure may need each of thousands of lost frames for its timing.
const runsMax = 3000

// thinOut leaves out single faults: all of a kind, then halves of the list, quarters, and so on.
func (s *shrinker) thinOut() (changed bool) {
	try := func(faults []Fault) bool {
		o := s.options
		o.Faults = faults
		fails := len(faults) < len(s.best.Faults) && s.try(o)
		changed = changed || fails
		return fails
	}
	for _, kind := range FeatureNames() {
		try(slices.DeleteFunc(slices.Clone(s.best.Faults), func(f Fault) bool { return f.Kind == kind }))
	}
	for span := len(s.best.Faults); span > 0; span /= 2 {
		for from := 0; from < len(s.best.Faults); {
			all := s.best.Faults
			if !try(slices.Concat(all[:from], all[min(from+span, len(all)):])) {
				from += span
			}
		}
	}
	return changed
}

// shrinker is the search: what fails so far, and what it was asked for.
type shrinker struct {
	ctx     context.Context //nolint:containedctx // of one search
	best    *Result
	options Options
	tried   func(int)
	runs    int
	err     error
}

// try runs smaller options and keeps them if they fail alike.
func (s *shrinker) try(o Options) bool {
	if s.err != nil || s.ctx.Err() != nil || s.runs >= runsMax {
		return false
	}
	r, err := Run(o)
	if err != nil {
		s.err = err
		return false
	}
	s.runs++
	if s.tried != nil {
		s.tried(s.runs)
	}
	if r.Failure == nil || r.Failure.Kind != s.best.Failure.Kind ||
		r.Failure.AfterRun != s.best.Failure.AfterRun {
		return false
	}
	s.best, s.options = r, o
	return true
}

// dropFaults leaves out one kind of fault after the other.
func (s *shrinker) dropFaults() bool {
	if s.options.Calm {
		return false
	}
	o := s.options
	o.Calm = true
	if s.try(o) {
		return true
	}
	changed := false
	for _, name := range s.best.Chosen.Faults {
		if len(s.best.Chosen.Faults) == 1 {
			break
		}
		o := s.options
		o.Only = slices.DeleteFunc(slices.Clone(s.best.Chosen.Faults),
			func(other string) bool { return other == name })
		changed = s.try(o) || changed
	}
	return changed
}

// lower tries the numbers below the one that failed, the smallest first.
func (s *shrinker) lower(field func(*Options) *int, failed int) bool {
	for n := 1; n < failed; n++ {
		o := s.options
		*field(&o) = n
		if s.try(o) {
			return true
		}
	}
	return false
}

// lowerTicks ends the phase with faults right after the failure, or halves it.
func (s *shrinker) lowerTicks() bool {
	changed := false
	for {
		ticks := s.best.HealedAt
		if ticks == 0 || ticks > s.best.Failure.Tick {
			ticks = s.best.Failure.Tick + 1
		}
		o := s.options
		o.Ticks = ticks
		if ticks >= s.ticks() || !s.try(o) {
			o.Ticks = s.ticks() / 2
			if o.Ticks == 0 || !s.try(o) {
				return changed
			}
		}
		changed = true
	}
}

func (s *shrinker) ticks() int {
	if s.options.Ticks == 0 {
		return DefaultTicks
	}
	return s.options.Ticks
}
