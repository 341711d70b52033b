package nodes

import (
	"cmp"
	"context"
	"errors"
	"slices"
)

// ErrPasses means that the run does not fail, so there is nothing to shrink.
var ErrPasses = errors.New("the run passes; find a failing seed with 'viewstamp sim nodes'")

// Shrink looks for the smallest run that fails like the given one. It first reduces the eras, the
// kinds of fault, the groups, clients, processes and ticks. It then removes single faults, so only
// [Result.Scenario] can repeat the result. Each step keeps the failure's Kind and AfterRun, but its
// text may change.
//
// tried is called after each run, if it is not nil. If ctx ends, Shrink returns the smallest run so
// far.
//
// Errors: ErrPasses; an option is out of range.
func Shrink(ctx context.Context, options Options, tried func(runs int)) (*Result, error) {
	options.recordFaults = true
	first, err := Run(options)
	if err != nil {
		return nil, err
	}
	if first.Failure == nil {
		return nil, ErrPasses
	}
	if first.Chosen.Season != SeasonStorm { // Setting groups, clients or faults would select a storm.
		options.Season = first.Chosen.Season
	}
	options.eras = first.eras
	s := &shrinker{ctx: ctx, best: first, options: options, tried: tried}
	for changed := true; changed && s.err == nil; {
		changed = s.lower(func(o *Options) *int { return &o.eras }, s.best.eras)
		changed = s.dropFaults() || changed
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
	o.Only = nil // The list of faults replaces it.
	s.try(o)
	return s.best, s.err
}

// runsMax bounds the search, because a failure may depend on each of thousands of lost frames.
const runsMax = 3000

// thinOut removes single faults, and reports whether it could. It tries all faults of a kind, then
// each half of the list, each quarter, and so on.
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

// shrinker is the state of one search.
type shrinker struct {
	// ctx ends the search early.
	ctx context.Context
	// best is the smallest failing run so far.
	best *Result
	// options are the options of that run.
	options Options
	// tried is the caller's callback, or nil.
	tried func(int)
	// runs counts the runs that were tried.
	runs int
	// err is the error that ended the search, or nil.
	err error
}

// try runs with smaller options, and keeps them if the run fails in the same way.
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

// dropFaults tries a run without faults, and then disables one kind of fault after another.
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

// lower tries each value of an option below the one that failed, the smallest first.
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

// lowerTicks shortens the phase with faults for as long as the run still fails. It ends the phase
// just after the failure, or halves it.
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

func (s *shrinker) ticks() int { return cmp.Or(s.options.Ticks, DefaultTicks) }
