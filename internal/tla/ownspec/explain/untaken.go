package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// A run may go on forever only if the specification's fairness lets it leave some actions undone.
// This file lists those actions, with the reason. Untaken.java and Fairness.java find both.

const (
	// untakenMax bounds the list. A reader looks for the actions of one process, which come first.
	untakenMax = 10
	// excusesMax bounds the conditions of fairness that the text shows for one action.
	excusesMax = 3
)

// The reasons for which a loop need not take an action.
const (
	// Unfair says that no step which the action could take in the loop satisfies any fairness.
	Unfair = "unfair"
	// Weak says that a condition is weak, and is disabled in a state of the loop.
	Weak = "weak"
	// Shared says that a condition covers other actions too, and that a step of the loop satisfies it.
	Shared = "shared"
)

// Untaken is an action that could change a state of the loop, and that the loop never takes.
type Untaken struct {
	Action string       `json:"action"`
	Args   []*term.Term `json:"args,omitempty"`
	// Process is the name of a PlusCal process. The action is then a label of it.
	Process string `json:"process,omitempty"`
	// Callers has the calls that tell the action from another of its name, from the outermost one.
	Callers []Call `json:"callers,omitempty"`
	// Branch is the formula if only a branch of the action is meant. With has its bound values, or
	// those that an action within a LET takes from around it.
	Branch string            `json:"branch,omitempty"`
	With   []stepper.Binding `json:"with,omitempty"`
	Place  string            `json:"place"`
	// Choice is nil unless the loop takes the action, and only never makes this choice within it.
	Choice *Choice `json:"choice,omitempty"`
	// PossibleIn lists the states of the loop that the action could change.
	PossibleIn []int `json:"possible_in"`
	// Reason is Unfair, or the reason of the first condition. It is empty if it is unknown.
	Reason string `json:"reason,omitempty"`
	// Fairness has each condition that covers the action.
	Fairness []Condition `json:"fairness,omitempty"`

	// actors has the process that would take the step, and then the arguments and choices.
	actors []*term.Term
	// isLong says that Branch has several lines.
	isLong bool
}

// Choice is a branch within an action, or the values that an \E there binds.
type Choice struct {
	With []stepper.Binding `json:"with,omitempty"`
	// Branch is the place of the branch. It is empty if only the values are meant.
	Branch string `json:"branch,omitempty"`
	// Arm is THEN or ELSE for a branch of an IF, and If is then its condition.
	Arm string `json:"arm,omitempty"`
	If  string `json:"if,omitempty"`
}

// Condition is a WF or an SF of the specification, and why the loop satisfies it.
type Condition struct {
	Formula string            `json:"formula"`
	Place   string            `json:"place"`
	With    []stepper.Binding `json:"with,omitempty"`
	// Reason is Weak or Shared.
	Reason string `json:"reason"`
	// DisabledIn is the state for Weak. SatisfiedBy is the state after the step for Shared.
	DisabledIn  int `json:"disabled_in,omitempty"`
	SatisfiedBy int `json:"satisfied_by,omitempty"`

	// isLong says that Formula has several lines.
	isLong bool
}

func (x *explainer) findUntaken() {
	property := x.run.Property
	if f := x.Fault; f != nil && f.Temporal.isFinite {
		return // What the loop leaves undone is no cause.
	} else if f != nil {
		property = f.Within[0]
	}
	var stall stepper.Stall
	x.Loop.isJudged = x.ask("the actions that the loop never takes are missing", func() error {
		l, err := x.lasso()
		if err == nil {
			stall, err = x.spec.FindUntaken(l, property)
		}
		return err
	})
	if !x.Loop.isJudged {
		return
	}
	all := lists.Map(stall.Untaken, func(u stepper.Untaken) *Untaken {
		return x.untakenOf(u, stall.Unknown == nil)
	})
	subjects := x.Fault.subjects()
	actions := lists.Filter(all, (*Untaken).isWhole)
	if slices.ContainsFunc(actions, func(u *Untaken) bool { return u.starves(subjects) }) {
		all = actions // The choices of other actions would only distract.
	}
	if slices.ContainsFunc(all, func(u *Untaken) bool { return u.Reason == "" }) {
		x.note("some actions have no reason: the conjunct at %v is no WF or SF, and may cover them",
			stall.Unknown)
	}
	slices.SortStableFunc(all, func(a, b *Untaken) int {
		return cmp.Or(cmp.Compare(a.rank(subjects), b.rank(subjects)), a.tier()-b.tier())
	})
	x.Loop.Untaken = all[:min(len(all), untakenMax)]
	x.Loop.MoreUntaken = len(all) - len(x.Loop.Untaken)
	x.findBlocked(subjects, all)
}

func (u *Untaken) isWhole() bool { return u.Choice == nil }

// tier puts whole actions before choices. Among each, those with fairness come first, because the
// author expects them to happen.
func (u *Untaken) tier() int {
	tier := 1 - min(len(u.Fairness), 1)
	if !u.isWhole() {
		tier += 2
	}
	return tier
}

// starves reports whether the action is one of a subject, and the author expects it to happen.
func (u *Untaken) starves(subjects []*term.Term) bool {
	return len(u.Fairness) > 0 && u.rank(subjects) < 2*len(subjects)
}

// rank is lowest for an action of the first subject, and highest for one that names no subject.
func (u *Untaken) rank(subjects []*term.Term) int {
	for i, subject := range subjects {
		isSubject := func(t *term.Term) bool { return t.String() == subject.Text }
		if at := slices.IndexFunc(u.actors, isSubject); at >= 0 {
			return 2*i + min(at, 1)
		}
	}
	return 2 * len(subjects)
}

// untakenOf names an action. knowsAll says that each temporal conjunct is a WF or an SF.
func (x *explainer) untakenOf(found stepper.Untaken, knowsAll bool) *Untaken {
	d := found.Step
	call := d.Whole
	if d.Named >= 0 {
		call = d.Calls[d.Named]
	}
	u := &Untaken{PossibleIn: found.PossibleIn}
	before := x.run.States[found.PossibleIn[0]-1]
	if label := labelAmong(d.Calls, before); label >= 0 {
		if self := selfOf(d.Calls[label], before); self != nil {
			u.actors = append(u.actors, self)
		}
		if label == d.Named && label > d.Roots {
			u.Process = d.Calls[label-1].Name
		}
	}
	if b := found.Branch; b != nil {
		call.Place, call.With = b.Place, b.With
		u.Branch, u.With, u.isLong = x.modules.Quote(b.Place), b.With, b.Place.Line < b.Place.LastLine
	}
	if c := found.Choice; c != nil {
		u.Choice, call.With = x.choiceOf(c), c.With
	}
	if last := len(found.Calls) - 1; last >= 0 {
		call.Args, u.With = found.Calls[last].Args, found.Calls[last].With
		call.With = slices.Concat(u.With, call.With)
		for _, c := range found.Calls[:last] {
			u.Callers = append(u.Callers, Call{c.Name, c.Args, c.With, c.Place.String()})
			u.actors = append(u.actors, (&Step{Args: c.Args, With: c.With}).inputs()...)
		}
	}
	u.Action, u.Args, u.Place = cmp.Or(call.Name, "Next"), call.Args, call.Place.String()
	u.actors = append(u.actors, (&Step{Args: call.Args, With: call.With}).inputs()...)
	for _, e := range found.Excuses {
		c := Condition{
			Formula: x.modules.Quote(e.Place), Place: e.Place.String(), With: e.With, Reason: Shared,
			DisabledIn: e.DisabledIn, SatisfiedBy: e.SatisfiedBy, isLong: e.Place.Line < e.Place.LastLine,
		}
		if e.DisabledIn > 0 {
			c.Reason = Weak
		}
		u.Fairness, u.Reason = append(u.Fairness, c), cmp.Or(u.Reason, c.Reason)
	}
	if knowsAll {
		u.Reason = cmp.Or(u.Reason, Unfair)
	}
	return u
}

func (x *explainer) choiceOf(found *stepper.Choice) *Choice {
	c := &Choice{With: found.With}
	if found.IsBranch {
		c.Branch = found.Place.String()
	}
	if at := found.Condition; at != nil {
		condition := Moment{Formula: x.modules.Quote(*at), Place: at.String(), at: *at}
		c.Arm, c.If = "ELSE", condition.text()
		if found.IsThen {
			c.Arm = "THEN"
		}
	}
	return c
}

// untakenLines says why the run may go on as it does.
func (e *Explanation) untakenLines() (lines []string) {
	switch l := e.Loop; {
	case !l.isJudged:
		return nil
	case len(l.Untaken) > 0:
		lines = []string{"possible, but never taken:"}
	case l.Step == nil:
		return []string{fmt.Sprintf("no action can change state %d", l.To)}
	default:
		return []string{"the loop takes each action that could change one of its states"}
	}
	for _, u := range e.Loop.Untaken {
		lines = append(lines, fmt.Sprintf("  %s  (%s; possible in %s)", u.label(), u.Place,
			statesText(u.PossibleIn)))
		if c := u.Choice; c != nil && c.Arm != "" {
			lines = append(lines, fmt.Sprintf("    the loop reaches this IF only where %s is %s", c.If,
				map[string]string{"THEN": "FALSE", "ELSE": "TRUE"}[c.Arm]))
		}
		if u.Reason == Unfair {
			lines = append(lines, "    no fairness covers it there")
		}
		for _, c := range u.Fairness[:min(len(u.Fairness), excusesMax)] {
			lines = append(lines, "    "+e.excuseText(u, c))
		}
		if more := len(u.Fairness) - excusesMax; more > 0 {
			lines = append(lines, fmt.Sprintf("    and %d more", more))
		}
	}
	if e.Loop.MoreUntaken > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more", e.Loop.MoreUntaken))
	}
	return lines
}

func (u *Untaken) label() string {
	if u.Branch == "" {
		calls := append(slices.Clone(u.Callers), Call{Action: u.Action, Args: u.Args})
		c := cmp.Or(u.Choice, &Choice{})
		step := &Step{Calls: calls, With: slices.Concat(u.With, c.With), Process: u.Process}
		if c.Branch == "" {
			return step.label(argumentMax)
		}
		return fmt.Sprintf("%s, in its %s at %s", step.label(argumentMax),
			strings.TrimSpace(c.Arm+" branch"), c.Branch)
	}
	text := "a branch of " + u.Action
	if !u.isLong {
		text += ": " + cut(u.Branch, argumentMax)
	}
	return withValues(text, u.With)
}

func withValues(text string, with []stepper.Binding) string {
	if len(with) > 0 {
		text += " with " + bindings(with, argumentMax)
	}
	return text
}

func (e *Explanation) excuseText(u *Untaken, c Condition) string {
	formula := c.Formula
	if c.isLong {
		formula = "the condition"
	}
	formula = withValues(formula, c.With) + " (" + c.Place + ")"
	if c.Reason == Weak {
		return fmt.Sprintf("its fairness is weak: %s is disabled in state %d", formula, c.DisabledIn)
	}
	step, direction := e.stepOf(c.SatisfiedBy), "to"
	if c.SatisfiedBy == e.Loop.To {
		step, direction = e.Loop.Step, "back to"
	}
	covered := "actions"
	if u.Choice != nil {
		covered = "choices"
	}
	text := fmt.Sprintf("its fairness covers several %s: %s is satisfied by the step %s state %d",
		covered, formula, direction, c.SatisfiedBy)
	if step.derived != nil {
		text += ", " + step.label(argumentMax)
	}
	return text
}
