package stepper

import (
	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file has the questions about a behaviour that ends in a loop. The answers number its states
// from 1.

// Lasso is such a behaviour.
type Lasso struct {
	States []State
	// Loop is the index of the state that follows the last one.
	Loop int
}

// EnterLasso numbers the states of a behaviour. State loop, from 1, follows the last one.
func (s *Stepper) EnterLasso(states []*term.Term, loop int) (Lasso, error) {
	l := Lasso{Loop: loop - 1}
	for _, state := range states {
		number, err := s.Enter(state)
		if err != nil {
			return l, err
		}
		l.States = append(l.States, number)
	}
	return l, nil
}

func (s *Stepper) askOfLasso(verb string, l Lasso, target string, answer any) error {
	numbers := lists.Map(l.States, func(state State) any { return state })
	call := steplog.Call{Action: target, Args: numbers}
	return s.ask(request(verb, State(l.Loop), Query{Call: call}), answer)
}

// Forever is the verdict on a behaviour that ends in a loop.
type Forever struct {
	// Unfair is a temporal conjunct of the specification that excludes the behaviour, or nil.
	Unfair *Falsehood
	// Violated lists the false properties of the cfg, unless the behaviour is excluded.
	Violated []string
}

// JudgeLoop evaluates the temporal formulas of the specification and the cfg.
func (s *Stepper) JudgeLoop(l Lasso) (f Forever, err error) {
	err = s.askOfLasso("lasso", l, "", &f)
	return f, err
}

// Lapse is how a temporal formula fails.
type Lapse struct {
	// From is the first state of the part of the behaviour on which the formula is false.
	From int
	// Premise holds in its state, and Goal never holds from its state on. Each may be nil.
	Premise, Goal *struct {
		Place Place
		State int
	}
	// Part is nil, or a predicate or an action within the formula that is false in each of States.
	Part   *Falsehood
	States []int
	// Enabled has, for a false WF or SF, the states of the loop in which it is enabled.
	Enabled []int
	// IsFinite says that no fairness can repair the formula, as with [](P => []P).
	IsFinite bool
	// Disjuncts says, for a disjunction, how each of its parts fails.
	Disjuncts []*Falsehood
}

// RefuteForever returns the false part of a PROPERTY of the cfg, or nil if it finds none.
func (s *Stepper) RefuteForever(property string, l Lasso) (*Falsehood, error) {
	var answer struct{ Falsehood *Falsehood }
	err := s.askOfLasso("lapse", l, property, &answer)
	return answer.Falsehood, err
}

// Stall is what a loop leaves undone.
type Stall struct {
	Untaken []Untaken
	// Unknown is a temporal conjunct of the specification or a premise that is no WF or SF, or nil.
	Unknown *Place
}

// Untaken is an action that could change a state of the loop, and that no step of it satisfies.
type Untaken struct {
	// Step is one of its possible steps. It cannot be repeated.
	Step *Derived
	// Calls ends with the action, unless that is a branch. Before it stand those of its callers that
	// tell it from an action of the same name. With has the names that a LET takes from around it.
	Calls []Invocation
	// Branch is nil unless the action is a branch of the next-state relation without a name. It has
	// only a place and bound values.
	Branch *Falsehood
	// Choice is nil unless the loop takes the action, and only never makes this choice within it.
	Choice *Choice
	// PossibleIn lists the states that it could change.
	PossibleIn []int
	// Excuses has each condition of fairness that one of its possible steps would satisfy.
	Excuses []Excuse
}

// Choice is a branch within an action, or the values that an \E there binds.
type Choice struct {
	// Place is the formula that is chosen. With has what \E has bound up to there.
	Place    Place
	With     []Binding
	IsBranch bool
	// Condition is nil unless the branch is one of an IF. IsThen says which one.
	Condition *Place
	IsThen    bool
}

// Excuse is why a loop satisfies a WF or an SF.
type Excuse struct {
	Place Place
	With  []Binding
	// SatisfiedBy is the state after a step of the loop that satisfies the condition, or else 0.
	SatisfiedBy int
	// DisabledIn is a state of the loop in which a WF is disabled. It is 0 if a step satisfies it.
	DisabledIn int
}

// FindUntaken fails with [ErrUndefined] if it cannot list the steps from the states of the loop.
// The fairness in the premises of the violated property counts like that of the specification.
func (s *Stepper) FindUntaken(l Lasso, property string) (stall Stall, err error) {
	err = s.askOfLasso("untaken", l, property, &stall)
	return stall, err
}
