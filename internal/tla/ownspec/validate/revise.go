package validate

import (
	"fmt"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
)

// A rejection may be due to something that the search has assumed: the bound --gap, or the clocks.
// It may also hide its cause, if the only behaviours that fit break an invariant at an earlier
// line. So each such restriction is lifted in turn, and the search runs again.

// A search without a restriction may have no end. It gets this many points beyond one for each
// line. A shorter time limit than the user's would make the verdict depend on the machine.
const looserPoints = 20_000

// gapFactor is by how much a second search raises --gap.
const gapFactor = 4

// looser returns a search with the restrictions of s, of which the caller lifts one.
func (s *search) looser() *search {
	return &search{
		validator: new(*s.validator), skew: s.skew, budget: s.total + looserPoints,
		patience: s.options.Patience,
	}
}

// revise changes the verdict or the reason of a rejection by s.
func (s *search) revise() error {
	for _, doubt := range []func() (bool, error){
		s.doubtGap, s.doubtUnit, s.doubtClocks, s.findBrokenClaim,
	} {
		if isExplained, err := doubt(); isExplained || unlessUndefined(err) != nil {
			return unlessUndefined(err)
		}
	}
	return nil
}

func (s *search) doubtGap() (bool, error) {
	hasUnlogged := func(e *steplog.Event) bool { return e.Unlogged != nil }
	allowsUnlogged := func(stream steplog.Stream) bool {
		return slices.ContainsFunc(stream.Events, hasUnlogged)
	}
	if len(s.unloggedSteps) == 0 && !slices.ContainsFunc(s.streams, allowsUnlogged) {
		return false, nil
	}
	wider := s.looser()
	wider.options.Gap *= gapFactor
	if err := wider.run(s.initial); err != nil || !wider.isAccepted() {
		s.result.Reason += fmt.Sprintf("; --gap allows %d unlogged steps in a row", s.options.Gap)
		return false, err
	}
	needed := 0
	for p := wider.furthest[0]; p != nil; p = p.before {
		needed = max(needed, p.gap)
	}
	s.undecided("the logs fit only with more unlogged steps in a row; add --gap %d if the system may "+
		"take so many. With --gap %d: %s", needed, s.options.Gap, s.result.Reason)
	return true, nil
}

// doubtClocks lifts the order by times, unless the user has vouched for it, and the order by
// logical clocks if one of them goes back. No node's clock is comparable with one that has been
// reset, not even that of a node which has only heard from it.
func (s *search) doubtClocks() (bool, error) {
	reset := slices.IndexFunc(s.streams, func(s steplog.Stream) bool { return s.Reset() != nil })
	free := s.looser()
	free.skew = s.options.Skew
	if free.skew != nil && len(s.streams) > 1 {
		s.result.Reason += fmt.Sprintf("; --skew allows the clocks to differ by %v", *free.skew) +
			s.aboutGuessedUnit()
	}
	free.ignoresLogical = reset >= 0 && len(s.streams) > 1
	if free.skew == s.skew && !free.ignoresLogical {
		return false, nil
	}
	switch err := free.run(s.initial); {
	case err != nil:
		return false, err
	case free.ignoresLogical && (free.isAccepted() || !free.isExhausted):
		s.undecided("the clock goes back at %s, so the clocks do not give the order; keep them across "+
			"a restart, or log times. By the clocks: %s", s.streams[reset].Reset().Where(), s.result.Reason)
		return true, nil
	case free.isAccepted() && s.assumedUnit() != 0:
		s.undecided("the logs fit only in another order than that of their times; add --skew and "+
			"--time-unit if the clocks may differ, or --skew 0s if they agree. By the times: %s",
			s.result.Reason)
		return true, nil
	case free.isAccepted():
		s.undecided("the logs fit only in another order than that of their times; add --skew %v if the "+
			"clocks may differ so much, or --skew 0s if they agree. By the times: %s",
			skewOf(free.furthest[0]), s.result.Reason)
		return true, nil
	case !free.isExhausted:
		s.result.Details = append(s.result.Details, "this verdict assumes that the nodes' "+
			"clocks agree; if they do not, say by how much with --skew")
	}
	return false, nil
}

// skewOf returns a difference between clocks that allows the order of a behaviour.
func skewOf(end *point) (skew time.Duration) {
	var earliest time.Time // Of the later events.
	for p := end; p.before != nil; p = p.before {
		switch t := p.move.event.Clock.Wall; {
		case t.IsZero():
		case earliest.IsZero(), t.Before(earliest):
			earliest = t
		default:
			skew = max(skew, t.Sub(earliest))
		}
	}
	return skew.Truncate(time.Millisecond) + time.Millisecond
}

// findBrokenClaim names the invariant or property that keeps the rejected line from fitting.
// Suppose that lines 1 and 2 give no values, and that line 3 has a value which only a state that
// breaks an invariant at line 2 leads to. The rejection alone would only speak of that value.
func (s *search) findBrokenClaim() (bool, error) {
	if !s.spec.HasClaims() || s.result.Blocked[0].obstacle.Stage == stepper.StageInvariant {
		return false, nil
	}
	unsound := s.looser()
	unsound.isExperiment, unsound.spared = true, max(s.total-s.furthest[0].done-confirmingLines, 0)
	if err := unsound.run(s.initial); err != nil || unsound.furthest[0].done <= s.furthest[0].done {
		return false, err
	}
	var path []*point
	for p := unsound.furthest[0]; p.before != nil; p = p.before {
		path = append(path, p)
	}
	for _, p := range slices.Backward(path) {
		broken, err := s.brokenAt(p)
		if err != nil {
			return false, err
		} else if broken == "" {
			continue
		}
		step := "the unlogged step " + p.move.event.Label()
		if p.move.stream != unlogged {
			step = p.move.event.Where()
		}
		s.result.Reason += fmt.Sprintf("; it would fit in a behaviour that breaks %s at %s", broken, step)
		return true, nil
	}
	return false, nil
}

// brokenAt returns the claim that the last step before a point breaks, or "".
func (s *search) brokenAt(p *point) (string, error) {
	answer, err := s.spec.Stay(p.state, stepper.Query{})
	if err == nil && len(answer.Steps) > 0 {
		answer, err = s.evaluate(question{p.move.event, p.before.state}, stepper.Query{})
	}
	isSound := func(step stepper.Step) bool { return step.To == p.state }
	if err != nil || slices.ContainsFunc(answer.Steps, isSound) {
		return "", err
	}
	return s.spec.Broken(answer.Obstacle), nil
}
