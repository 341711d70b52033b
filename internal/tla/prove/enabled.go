package prove

import (
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file says that some step exists, as ENABLED A does. An obligation about a step holds for all
// of its choices, so those are symbols (steps.go). Here they must be variables of an \E instead.
// For example:
//
//	A == \E m \in net : m.to = n /\ net' = net \ {m}
//
//	ENABLED A    is    \E m \in net : m.to = n
//
// The assignments drop out, because a step gives each variable a term, and so can be taken whenever
// its guard holds. The file also says that a given step is one of Next, which needs the same \E
// over the choices of Next.

// enabled translates ENABLED x. A bound variable of x that witnesses names gets that value, so with
// witnesses the result only implies ENABLED x.
func (t *translator) enabled(x *expr, s scope, witnesses map[string]smt) value {
	if s.instance != nil || t.shapes == nil {
		x.refuse("ENABLED cannot be used in an INSTANCE, in Scope or in Shapes")
	}
	inner := *t
	if s.primed {
		inner.now, inner.memo = s.next, map[memoKey]value{}
	}
	s.next, s.primed = nil, false
	p := inner.newSplitter()
	p.quantified, p.witnesses = true, witnesses
	possible := logic.False
	for _, st := range p.split(x, s, newStep("")) {
		possible = logic.Or(possible, forSome(st.choices, st.guard))
	}
	t.unbounded = t.unbounded || inner.unbounded
	return value{possible, p.allDefined()}
}

// forSome says that a formula holds for some values of the choices, which must be variables.
func forSome(choices []choice, formula smt) smt {
	for _, c := range slices.Backward(choices) {
		formula = logic.Exists(c.set, logic.Abstract(c.symbol, formula))
	}
	return formula
}

// allDefined says that each expression that the splitter has read has a value.
func (p *splitter) allDefined() smt {
	var all []smt
	for _, action := range slices.Sorted(maps.Keys(p.defined)) {
		all = append(all, p.defined[action]...)
	}
	return logic.And(all...)
}

// assignmentsMax limits the values that are tried for the choices of one step of Next.
const assignmentsMax = 1000

// isStepOfNext returns a formula that implies that st stutters or is a step of Next. The choices in
// bound are those of the quantifiers around st.
//
// A solver is poor at showing that two states are equal. Usually st calls an action of Next,
// though, so both give the variables the very same terms once the choices of Next are matched with
// terms of st. Only the guard then remains to be proved.
func (y *system) isStepOfNext(st step, bound []choice) smt {
	if y.quantifiedSteps == nil {
		p := y.newSplitter()
		p.quantified = true
		y.quantifiedSteps = p.split(y.module.definitions[defNext].body, scope{}, newStep(defNext))
	}
	terms := lists.Map(slices.Concat(bound, st.choices), func(c choice) smt { return c.symbol })
	if st.call != nil {
		for _, arg := range st.call.args {
			if arg.kind != kindOperator && !arg.reaches(func(x *expr) bool { return x.is("'") }) {
				terms = append(terms, y.translate(arg, st.scope).expr)
			}
		}
	}
	var guards []smt
	for _, other := range y.quantifiedSteps {
		guards = append(guards, y.matches(st, other, lists.Unique(terms))...)
	}
	if len(guards) > 0 {
		return logic.Or(guards...)
	}
	guards = []smt{y.sameState(st.next, y.now)}
	for _, other := range y.quantifiedSteps {
		same := y.sameState(st.next, other.next)
		guards = append(guards, forSome(other.choices, logic.And(other.guard, same)))
	}
	return logic.Or(guards...)
}

// sameState says that two states agree on the variables of the specification.
func (y *system) sameState(a, b *state) smt {
	return logic.And(lists.Map(y.ownVariables(), func(name string) smt {
		return logic.Equal(a.values[name], b.values[name])
	})...)
}

// matches returns the guard of other for each way to choose among terms that gives it the next
// state of st.
func (y *system) matches(st, other step, terms []smt) (guards []smt) {
	variables := lists.Map(other.choices, func(c choice) smt { return c.symbol })
	var values, wanted []smt // Of the variables whose next values depend on the choices.
	for _, name := range y.ownVariables() {
		ours, theirs := st.next.values[name], other.next.values[name]
		if !theirs.IsClosed() {
			values, wanted = append(values, logic.Lambda(variables, theirs)), append(wanted, ours)
		} else if ours != theirs {
			return nil
		}
	}
	assignments := [][]smt{nil}
	for _, v := range variables {
		var longer [][]smt
		for _, start := range assignments {
			for _, term := range terms {
				if term.Sort() == v.Sort() && len(longer) < assignmentsMax {
					longer = append(longer, append(slices.Clone(start), term))
				}
			}
		}
		assignments = longer
	}
	for _, args := range assignments {
		gives := func(value, want smt) bool { return logic.Call(value, args...) == want }
		if slices.EqualFunc(values, wanted, gives) {
			guards = append(guards, logic.Call(logic.Lambda(variables, other.guard), args...))
		}
	}
	return guards
}
