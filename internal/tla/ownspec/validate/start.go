package validate

import (
	"errors"
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// A search begins in each initial state that fits every Init line. If n1's log says that its term
// is 0, and n2's log says the same of n2, the first state must have both.
//
// A log that was rotated begins in mid-run, in a state that the initial predicate does not allow.
// With [Options.Resumes], the Init lines together give that state in full. A pass then shows that
// the steps are right from there on, and not that the specification can reach that state.

// starts returns a point for each first state that fits every Init line. If there is none, it
// records the rejection. isPartial says that there are more such states than it returns.
func (v *validator) starts(events []*steplog.Event) (starts []*point, isPartial bool, err error) {
	lines := lists.Filter(events, func(e *steplog.Event) bool { return e.IsInitial })
	if len(lines) == 0 {
		lines = []*steplog.Event{{}}
	}
	var answer stepper.Answer
	if v.options.Resumes {
		answer, err = v.resume(lines)
	} else {
		answer, err = v.spec.Initial(stepper.Query{State: lines[0].State, Explain: true})
	}
	isPartial = answer.Partial || answer.Guessed != nil
	for i, line := range lines {
		if i > 0 && err == nil {
			answer, err = v.spec.Keep(answer.Steps, line.State)
		}
		if err != nil {
			return nil, false, err
		}
		if len(answer.Steps) == 0 {
			return nil, false, v.rejectStart(line, answer.Obstacle, isPartial)
		}
	}
	at := make([]int, len(v.streams))
	return lists.Map(answer.Steps, func(step stepper.Step) *point {
		return &point{state: step.To, class: step.Class, at: at}
	}), isPartial, nil
}

// rejectStart records that no first state fits a line. It returns an error if the specification is
// at fault.
func (v *validator) rejectStart(line *steplog.Event, o stepper.Obstacle, isPartial bool) error {
	why := v.spec.Explain(o, line, "the log").Summary
	switch {
	case line.File == "" && o.Stage == 0:
		return errors.New("no state satisfies the spec's initial predicate")
	case line.File == "":
		return fmt.Errorf("the spec has no sound initial state: %s", why)
	case o.Stage == 0:
		why = "the initial predicate allows no such values"
	}
	v.result.Status = runner.Failed
	v.result.Reason = fmt.Sprintf("%s: no initial state fits: %s", line.Where(), why)
	v.result.Cause = Cause{Kind: CauseStart, Text: "no initial state fits the first line"}
	if isPartial {
		v.undecided("%s; not all initial states were tried", v.result.Reason)
	}
	if !v.options.Resumes {
		v.result.Details = append(v.result.Details,
			"if the log begins in mid-run, and this line gives the whole state, add --resume")
	}
	return nil
}

// resume returns the state that some lines give together.
func (v *validator) resume(lines []*steplog.Event) (stepper.Answer, error) {
	state := map[string]any{}
	for _, line := range lines {
		state = steplog.Merge(state, line.State)
	}
	missing := lists.Filter(v.spec.Variables, func(name string) bool { return state[name] == nil })
	if len(missing) > 0 {
		return stepper.Answer{}, fmt.Errorf("--resume needs a first line with the whole state, but "+
			"found no value of %s", strings.Join(missing, ", "))
	}
	v.result.Account.Enter("first state", "", lines[0].Where()).
		Assume("the spec can reach it, and the line has all keys of each value")
	answer, err := v.spec.Resume(stepper.Query{State: state, Explain: true})
	if err != nil {
		err = fmt.Errorf("%s: --resume: %w", lines[0].Where(), err)
	}
	return answer, err
}

// withStart returns the logs with an Init line. If none has one, the first line of the only log
// gives the state in which the rest begins. Its own step cannot be checked without the state
// before.
func withStart(logs []*steplog.Log) []*steplog.Log {
	if len(logs) != 1 || len(logs[0].Events) == 0 || logs[0].Events[0].IsInitial {
		return logs
	}
	log, first := *logs[0], *logs[0].Events[0]
	first.IsInitial, first.Call = true, steplog.Call{}
	log.Events = append([]*steplog.Event{&first}, log.Events[1:]...)
	return []*steplog.Log{&log}
}
