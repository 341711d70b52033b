package retrace

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/explain"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/savedrun"
	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// fitsMax bounds the states that fit one state of the file. To follow more would be a search.
const fitsMax = 200

// path is the beginning of a behaviour that fits the file.
type path struct {
	// before is nil for a path of one state.
	before *path
	// state is the last state, and number is its number in the evaluator.
	state  *term.Term
	number stepper.State
}

// prefixes returns the path to each state, from the first one. p may be nil.
func (p *path) prefixes() (all []*path) {
	for ; p != nil; p = p.before {
		all = append(all, p)
	}
	slices.Reverse(all)
	return all
}

// runOf returns a path with the names and the further values that the file has for it.
func (t tracer) runOf(end *path) (run explain.Run) {
	for i, p := range end.prefixes() {
		s := t.saved.States[i]
		run.States = append(run.States, p.state)
		run.Actions = append(run.Actions, t.actionOf(s.Action))
		run.Aliases = append(run.Aliases, cmp.Or(s.Exact, p.state))
	}
	return run
}

// actionOf returns TLC's name for a step if it names an action below the next-state relation.
func (t tracer) actionOf(label string) string {
	name := stepper.CallOf(label).Action
	isMeant := func(action string) bool { return stepper.IsCalled(action, name) }
	if name == t.spec.Next || !slices.ContainsFunc(slices.Sorted(maps.Keys(t.spec.Actions)), isMeant) {
		return ""
	}
	return label
}

// goal is a state that a step must reach.
type goal struct {
	// number is that of the state, from 1.
	number int
	// action is TLC's name for the step, or "".
	action string
	// values has the variables that the file gives, and exact has them with types, or is nil.
	values map[string]any
	exact  *term.Term
	// isWhole says that exact has every variable.
	isWhole bool
}

func (t tracer) goalOf(number int, s savedrun.State) goal {
	g := goal{number: number, action: t.actionOf(s.Action), values: map[string]any{}}
	for _, name := range t.spec.Variables {
		if value := s.Values[name]; value != nil {
			g.values[name] = value
		}
	}
	steplog.MarkWhole(g.values)
	if s.Exact != nil {
		g.exact = g.given(s.Exact)
		g.isWhole = len(g.exact.Keys) == len(t.spec.Variables)
	}
	return g
}

// given returns those variables of a state that the file gives.
func (g goal) given(state *term.Term) *term.Term {
	return state.Restrict(func(name *term.Term) bool { return g.values[name.Name()] != nil })
}

// query asks for the steps to a goal. An action that the spec lacks under that name stands for any.
func (t tracer) query(g goal, action string) stepper.Query {
	q := stepper.Query{State: g.values, IgnoreInvariants: true}
	call := stepper.CallOf(action)
	if parameters, isKnown := t.spec.Actions[call.Action]; isKnown {
		q.Action = call.Action
		if len(parameters) == len(call.Args) { // A repair may have added one.
			q.Args = call.Args
		}
	}
	return q
}

// follow returns the longest paths that fit the file. refusal is nil if they reach its last state.
func (t tracer) follow() (ends []*path, refusal *Result, err error) {
	for i, s := range t.saved.States {
		g := t.goalOf(i+1, s)
		longer, err := t.advance(ends, g)
		switch {
		case errors.Is(err, stepper.ErrUndefined), errors.Is(err, errOpen):
			reason := fmt.Sprintf("cannot follow the run to state %d: %v", g.number, err)
			return ends, &Result{Reason: reason, Run: t.runOf(cmp.Or(ends...))}, nil
		case err != nil:
			return nil, nil, err
		case len(longer) == 0:
			refusal, err = t.refuse(cmp.Or(ends...), g)
			return ends, refusal, err
		}
		ends = longer
	}
	return ends, nil, nil
}

var errOpen = fmt.Errorf("more than %d states fit what the file has of it; if an ALIAS has hidden "+
	"variables, run TLC without it", fitsMax)

// advance extends some paths to a goal. It prefers the action that TLC has named.
func (t tracer) advance(ends []*path, g goal) (longer []*path, err error) {
	if len(ends) == 0 {
		return t.extend(nil, g, "")
	}
	var undefined error // It ends one path, which need not be TLC's.
	for _, action := range lists.Unique([]string{g.action, ""}) {
		for _, end := range ends {
			paths, err := t.extend(end, g, action)
			if errors.Is(err, stepper.ErrUndefined) {
				undefined = err
			} else if err != nil {
				return nil, err
			}
			longer = append(longer, paths...)
			longer = lists.Distinct(longer, func(p *path) stepper.State { return p.number })
			if len(longer) > fitsMax {
				return nil, errOpen
			}
		}
		if len(longer) > 0 {
			return longer, nil
		}
	}
	return nil, undefined
}

// extend returns each way to reach a goal after a path, or as the first state if from is nil.
func (t tracer) extend(from *path, g goal, action string) (paths []*path, err error) {
	if g.isWhole {
		switch isAllowed, err := t.allows(from, g.exact); {
		case isAllowed:
			number, err := t.spec.Enter(g.exact)
			return []*path{{from, g.exact, number}}, err
		case errors.Is(err, stepper.ErrUndefined): // TLC cannot compare values of different types.
		case err != nil, from == nil:
			return nil, err
		}
	}
	steps, err := t.steps(from, t.query(g, action))
	if len(steps) > fitsMax {
		return nil, errOpen
	}
	for _, step := range steps {
		state, err := t.spec.Values(step.To)
		if err != nil {
			return nil, err
		}
		if g.exact == nil || g.given(state).Text == g.exact.Text {
			paths = append(paths, &path{from, state, step.To})
		}
	}
	return paths, err
}

// allows tests a whole state, without listing the other initial states or successors.
func (t tracer) allows(from *path, state *term.Term) (bool, error) {
	if from == nil {
		f, err := t.spec.RefuteInitial(state)
		return f == nil && err == nil, err
	}
	if from.state.Text == state.Text {
		return true, nil
	}
	d, err := t.spec.Derive(from.state, state, steplog.Call{})
	return d != nil, err
}

// steps returns a step to each state that fits a query. It stutters only if no action fits.
func (t tracer) steps(from *path, q stepper.Query) ([]stepper.Step, error) {
	answer, err := t.ask(from, q)
	if err == nil && len(answer.Steps) == 0 && from != nil && q.Action == "" {
		answer, err = t.spec.Stay(from.number, q)
	}
	return lists.Distinct(answer.Steps, func(s stepper.Step) stepper.State { return s.To }), err
}

func (t tracer) ask(from *path, q stepper.Query) (stepper.Answer, error) {
	if from == nil {
		return t.spec.Initial(q)
	}
	return t.spec.Steps(from.number, q)
}
