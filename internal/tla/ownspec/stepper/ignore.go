package stepper

import (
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

// Guard is a definition or a formula that a search may take as true where it is a guard.
// Ignored.java says where that is.
type Guard struct {
	// Name is the name of the definition, or the place of the formula.
	Name string
	// start is where the body of the definition begins, as in M:12:9. For a formula, it also has the
	// end, as in M:12:9-12:20.
	start string
}

// FindGuard returns the guard at a place such as M.tla:12, or the definition of a name. That may be
// one within a LET, or in an instantiated module. An error says why it is no guard.
func (o *Outline) FindGuard(name string) (Guard, error) {
	if strings.ContainsAny(name, ".:") {
		return o.findGuardAt(name)
	}
	bodies := map[string][]*sany.Node{}
	for _, d := range o.tree.Entries {
		if d.IsDefinition() && d.Standard() == "" && !strings.Contains(d.Name(), "!") {
			bodies[d.Name()] = append(bodies[d.Name()], d.Body())
		}
	}
	delete(bodies, "LAMBDA")
	found := lists.Distinct(bodies[name], (*sany.Node).Place)
	switch {
	case len(found) == 0:
		return Guard{}, fmt.Errorf("the spec has no definition %.80q, %s", name,
			suggest.Hint(name, slices.Sorted(maps.Keys(bodies))))
	case len(found) > 1:
		return Guard{}, fmt.Errorf("the spec has %d definitions of that name, at %s; give the place "+
			"of the guard instead, as in FILE.tla:LINE",
			len(found), lists.Join(found, " and ", (*sany.Node).Where))
	case found[0].IsTemporal() || slices.Contains(o.Leaves, name) || o.assigns(found[0]):
		return Guard{}, errors.New("it says what a step does, expected a guard; give the place of " +
			"the guard instead, as in FILE.tla:LINE")
	}
	at := found[0].Place()
	return Guard{name, fmt.Sprintf("%s:%d:%d", at.Module, at.Line, at.Column)}, nil
}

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

// NameOfGuard returns the innermost definition that makes a formula false and that can be ignored,
// or "".
func (o *Outline) NameOfGuard(c Cause) string {
	for _, at := range slices.Concat(c.Bodies, c.Parts, []Place{c.Place}) {
		if name := o.nameAt(at); name != "" {
			return name
		}
	}
	return ""
}

// nameAt returns the definition that a formula calls, or whose whole body it is.
func (o *Outline) nameAt(at Place) (name string) {
	isAt := func(x *sany.Node) bool { return x.Tag() == "OpApplNode" && x.Place() == at }
	o.tree.Walk(func(x *sany.Node) bool {
		switch operator := o.tree.Operator(x); {
		case x.IsDefinition() && isAt(x.Body()) && !strings.Contains(x.Name(), "!"):
			name = x.Name()
		case isAt(x) && name == "" && operator.IsDefinition() && operator.Standard() == "":
			name = operator.Name()[strings.LastIndex(operator.Name(), "!")+1:]
		}
		return true
	}, lists.Filter(o.tree.Entries, func(d *sany.Node) bool {
		return d.IsDefinition() && d.Body().Module() == at.Module
	})...)
	if _, err := o.FindGuard(name); err != nil {
		return ""
	}
	return name
}
