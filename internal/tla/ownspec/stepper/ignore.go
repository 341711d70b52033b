package stepper

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// Guard is a definition that a search may take as true where it is a guard. Ignored.java says
// where that is.
type Guard struct {
	Name string
	// start is where its body begins, as in M:12:9.
	start string
}

// FindGuard returns the definition of a name. It may be one within a LET, or in an instantiated
// module. An error says why the name is no guard.
func (o *Outline) FindGuard(name string) (Guard, error) {
	bodies := map[string][]*sany.Node{}
	for _, d := range o.tree.Entries {
		if d.IsDefinition() && d.Standard() == "" && !strings.Contains(d.Name(), "!") {
			bodies[d.Name()] = append(bodies[d.Name()], d.Body())
		}
	}
	delete(bodies, "LAMBDA")
	found := lists.Distinct(bodies[name], placeOf)
	switch {
	case len(found) == 0:
		return Guard{}, fmt.Errorf("the spec has no definition %.80q, %s", name,
			suggest.Hint(name, slices.Sorted(maps.Keys(bodies))))
	case len(found) > 1:
		return Guard{}, fmt.Errorf("the spec has %d definitions of that name, at %s; rename the one "+
			"that you mean", len(found), lists.Join(found, " and ", (*sany.Node).Where))
	case found[0].IsTemporal() || slices.Contains(o.Leaves, name) || o.assigns(found[0]):
		return Guard{}, errors.New("it says what a step does, expected a guard; give the guard a " +
			"definition of its own, and name that")
	}
	at := placeOf(found[0])
	return Guard{name, fmt.Sprintf("%s:%d:%d", at.Module, at.Line, at.Column)}, nil
}

func placeOf(x *sany.Node) Place { return Place{x.Module(), x.Span()} }

// assigns reports whether a formula can give a primed variable its value.
func (o *Outline) assigns(formula *sany.Node) (assigns bool) {
	o.tree.Walk(func(x *sany.Node) bool {
		switch name := o.tree.Operator(x).Name(); {
		case name == "ENABLED":
			return false
		case name == "UNCHANGED":
			assigns = true
		case (name == "=" || name == `\in`) && len(x.Operands()) == 2:
			left := x.Operands()[0]
			assigns = assigns ||
				o.tree.Operator(left).Name() == "'" && o.tree.Operator(left.Operands()[0]).IsVariable()
		}
		return !assigns
	}, formula)
	return assigns
}

// Ignore lets [Stepper.Steps] take some guards as true, until the next call.
func (s *Stepper) Ignore(guards []Guard) error {
	if slices.Equal(guards, s.ignored) {
		return nil
	}
	var words []any
	for _, g := range guards {
		words = append(words, g.Name, g.start)
	}
	s.ignored = guards
	return s.ask(request("ignore", 0, Query{Call: steplog.Call{Args: words}}), &struct{}{})
}

// NameOfGuard returns the innermost definition that makes a formula false. isGuard is false if no
// name would make the formula ignorable, as for the condition of an IF.
func (o *Outline) NameOfGuard(c Cause) (name string, isGuard bool) {
	for _, at := range slices.Concat(c.Bodies, c.Parts, []Place{c.Place}) {
		inner, isPlain, _ := o.guardAt(at)
		name, isGuard = cmp.Or(name, inner), isGuard || isPlain
	}
	_, _, isCondition := o.guardAt(c.Place)
	return name, isGuard && !isCondition
}

// guardAt returns the definition that a formula calls, or whose whole body it is. isGuard says that
// the formula assigns nothing, and isCondition that it selects an arm of an IF or a CASE.
func (o *Outline) guardAt(at Place) (name string, isGuard, isCondition bool) {
	isAt := func(x *sany.Node) bool { return x.Tag() == "OpApplNode" && placeOf(x) == at }
	o.tree.Walk(func(x *sany.Node) bool {
		operator := o.tree.Operator(x)
		switch kind := operator.Name(); {
		case (kind == "$IfThenElse" || kind == "$Pair") && isAt(x.Operands()[0]):
			isCondition = true
		case x.IsDefinition() && isAt(x.Body()) && !strings.Contains(x.Name(), "!"):
			name = x.Name()
		case isAt(x):
			isGuard = !o.assigns(x)
			if name == "" && operator.IsDefinition() && operator.Standard() == "" {
				name = kind[strings.LastIndex(kind, "!")+1:]
			}
		}
		return true
	}, lists.Filter(o.tree.Entries, func(d *sany.Node) bool {
		return d.IsDefinition() && d.Body().Module() == at.Module
	})...)
	if _, err := o.FindGuard(name); err != nil {
		name = ""
	}
	return name, isGuard, isCondition
}
