package explain

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// describe finds the action of a step. Until then, the step has TLC's name, if any.
func (x *explainer) describe(before, s *Step, line Logged) {
	const missing = "some steps lack their arguments"
	s.Line = line.Where
	var d *stepper.Derived
	if !x.ask(missing, func() (err error) {
		d, err = x.derive(before, s, line)
		return err
	}) {
		return
	}
	switch {
	case d != nil:
		x.name(before, s, d, line)
	case line.Action != "":
	case before.state.Text != s.state.Text:
		x.note("%s: the evaluator cannot repeat them, as with a random value or an infinite set", missing)
	case s.Action == "":
		s.Action = "(stuttering)"
	}
}

// derive looks first for the action that the log or TLC names, because several may have one effect.
func (x *explainer) derive(before, s *Step, line Logged) (*stepper.Derived, error) {
	if x.run.Logged != nil || s.Action == "" {
		return x.spec.Derive(before.state, s.state, line.Call)
	}
	named := stepper.CallOf(s.Action)
	d, err := x.spec.Derive(before.state, s.state, named)
	if d == nil && err == nil && len(named.Args) > 0 {
		d, err = x.spec.Derive(before.state, s.state, steplog.Call{Action: named.Action})
	}
	if d != nil || err != nil {
		return d, err
	}
	d, err = x.spec.Derive(before.state, s.state, steplog.Call{})
	if d != nil && indexOf(d.Calls, named.Action) < 0 {
		x.note("TLC calls step %d %s, but only another action allows it", s.Number, named.Action)
	}
	return d, err
}

// indexOf returns the index of the call that TLC means by a name, or -1.
func indexOf(calls []stepper.Invocation, name string) int {
	return slices.IndexFunc(calls, func(c stepper.Invocation) bool {
		return stepper.IsCalled(c.Name, name)
	})
}

// name gives a step the names, the arguments and the source of its derivation.
func (x *explainer) name(before, s *Step, d *stepper.Derived, line Logged) {
	named, others := d.Named, []int{d.Outer, indexOf(d.Calls, stepper.CallOf(s.Action).Action)}
	if line.Action != "" { // Several actions may lead to one state, and the log knows better.
		isLogged := func(c stepper.Invocation) bool { return c.Name == line.Action }
		named, others = slices.IndexFunc(d.Calls, isLogged), nil
		if named < 0 {
			return
		}
	} else if label := labelAmong(d.Calls, before.state); label >= 0 {
		named, s.self = label, selfOf(d.Calls[label], before.state)
		if label > 0 && d.Calls[label-1].Name != "Next" {
			s.Process = d.Calls[label-1].Name
		}
		others = lists.Filter(others, func(i int) bool { return i != label-1 })
	}
	call := d.Whole
	if named >= 0 {
		call, s.Action = d.Calls[named], d.Calls[named].Name
	}
	s.derived, s.Action = d, cmp.Or(s.Action, "Next")
	s.Args, s.With, s.Place = call.Args, call.With, call.Place.String()
	others = lists.Filter(others, func(i int) bool { return i >= d.Roots && i != named })
	if len(others) == 0 {
		s.source = sourceOf(x.modules, call.Place, call.Used)
		return
	}
	for i, c := range d.Calls {
		if i == named || slices.Contains(others, i) {
			s.Calls = append(s.Calls, Call{c.Name, c.Args, c.With, c.Place.String()})
			s.source = append(s.source, sourceOf(x.modules, c.Place, c.Used)...)
		}
	}
}
