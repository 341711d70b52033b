package validate

import (
	"fmt"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
)

// A wrong value that the specification could also have chosen fits its own line. Suppose that line
// 3 says that the system picked 2, while it picked 1. Only line 9, which uses the value, is then
// rejected. To find line 3, the search is repeated without the values of each earlier line in turn.

const (
	// doubtedMax is the number of lines before the rejected one that are doubted.
	doubtedMax = 50
	// confirmingLines is the number of lines from the rejected one on that must then fit. A change to
	// an innocent line often lets the rejected line fit too, but rarely the following ones.
	confirmingLines = 100
	// doubtPoints bounds the search for one doubted line, and doubtTime all of them.
	doubtPoints = 5000
	doubtTime   = 10 * time.Second
	// doubtsShown is the number of lines that a rejection names as other causes.
	doubtsShown = 3
)

// doubtEarlierLines names the explained lines whose values may be the cause of a rejection.
func (s *search) doubtEarlierLines() (doubts []string, err error) {
	var doubted []*steplog.Event // The latest comes first.
	first := s.furthest[0]
	for ; first.before != nil && len(doubted) < doubtedMax; first = first.before {
		e := first.move.event
		if first.move.stream != unlogged && !e.IsForbidden && len(e.Args)+len(e.With)+len(e.State) > 0 {
			doubted = append(doubted, e)
		}
	}
	starts := s.initial
	if first.before != nil {
		starts = []*point{first}
	}
	quiet := *s.validator
	quiet.options.Progress = func(int, int) {}
	deadline := time.Now().Add(doubtTime)
	for _, e := range doubted {
		if len(doubts) == doubtsShown || time.Now().After(deadline) {
			break
		}
		without := &search{
			validator: &quiet, skew: s.skew, budget: doubtPoints, patience: time.Until(deadline),
			doubted: e, blank: &steplog.Event{Call: steplog.Call{Action: e.Action}},
			spared: max(s.total-s.furthest[0].done-confirmingLines, 0),
		}
		if err := without.run(starts); unlessUndefined(err) != nil {
			return nil, err
		}
		if without.isAccepted() {
			doubt, err := without.describeDoubt()
			if err != nil {
				return nil, err
			}
			doubts = append(doubts, doubt)
		}
	}
	slices.Reverse(doubts)
	return doubts, nil
}

// describeDoubt says how the doubted line differs from the behaviour that a search has found.
func (s *search) describeDoubt() (string, error) {
	e, p := s.doubted, s.furthest[0]
	for p.before != nil && p.move.event != e {
		p = p.before
	}
	change, err := s.changeOf(e, p)
	return fmt.Sprintf("%s: %s fits, but may be the cause; the later lines would fit if %s",
		e.Where(), e.Label(), change), err
}

// changeOf says how the step to a point differs from its line. Other arguments also give other
// values, and those say nothing about the logged call.
func (s *search) changeOf(e *steplog.Event, p *point) (string, error) {
	const otherArguments = "it had other arguments"
	if len(e.Args)+len(e.With) > 0 {
		logged, err := s.spec.Steps(p.before.state, stepper.Query{Call: e.Call})
		isTaken := func(step stepper.Step) bool { return step.To == p.state }
		if err != nil || !slices.ContainsFunc(logged.Steps, isTaken) {
			return otherArguments, unlessUndefined(err)
		}
	}
	answer, err := s.spec.Stay(p.state, stepper.Query{State: e.State, Explain: true})
	if err != nil || len(answer.Steps) > 0 {
		return otherArguments, err
	}
	return "its values were others: " + s.spec.Explain(answer.Obstacle, e, "the log").Summary, nil
}
