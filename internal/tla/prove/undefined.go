package prove

import (
	"maps"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
)

// This file explains why an expression has no value. Take log[i] + m.term, and a state in which the
// proof that it has a value fails. The user needs to know which of the two reads is at fault.
//
// The module is translated again, with a switch on each condition such as i \in DOMAIN log. A
// switch that is on excuses its condition. The prover evaluates the counterexample with all
// switches on, and turns them off one by one. The first that makes it fail names the cause. No
// proof uses this translation, so it affects only the message.

// hazards lists the ways in which the expressions of a module can lack a value.
type hazards struct{ causes []string }

// excuse returns the name of the switch for a hazard.
func excuse(hazard int) string { return "excuse " + strconv.Itoa(hazard) }

// needs returns the condition without which x has no value. In a translation with hazards, a
// symbol can excuse x from it.
func (t *translator) needs(x *expr, condition smt) smt {
	if t.hazards == nil {
		return condition
	}
	cause := x.where + " " + x.hazard()
	if !slices.Contains(t.hazards.causes, cause) {
		t.hazards.causes = append(t.hazards.causes, cause)
	}
	name := excuse(slices.Index(t.hazards.causes, cause))
	return logic.Or(logic.Symbol(name, logic.True.Sort()), condition)
}

// hazard says what x does when it has no value.
func (x *expr) hazard() string {
	switch {
	case x.kind != kindBuiltIn:
		return "calls " + x.name + " recursively, which the prover cannot follow; " +
			"use a quantifier or Cardinality instead"
	case x.is("$RcdSelect"):
		return "reads the field " + x.args[1].name + " of a record that lacks it; " +
			"check the name, or test the record's kind first"
	case x.is("$FcnApply"):
		return "reads outside a function's domain; guard the expression"
	case x.is("$Except"):
		return "uses EXCEPT outside a function's domain or a record's fields; guard the expression"
	case x.is(`\div`, "%"):
		return "divides by a number below 1; guard the expression"
	case x.is("$Case"):
		return "has no CASE arm that applies; add one, or OTHER"
	case x.is("$BoundedChoose"):
		return "has no witness for CHOOSE; guard the expression"
	}
	return "applies " + x.name + " beyond the ends of a sequence; guard the expression"
}

// blame returns the line and the cause of the first expression that has no value in a
// counterexample to a [Obligation.Defined] obligation, or "".
func (y *system) blame(o *Obligation, example *instance) string {
	found := &hazards{}
	all := translateSystem(y.module, y.fixed, found).obligations()
	same := all[slices.IndexFunc(all, func(other *Obligation) bool {
		return other.Defined && other.Goal == o.Goal && other.Action == o.Action &&
			other.place == o.place
	})]
	trial := &instance{example.size, maps.Clone(example.known)}
	for i := range found.causes {
		trial.known[excuse(i)] = logic.True
	}
	for i, cause := range found.causes {
		trial.known[excuse(i)] = logic.False
		if fails, _ := trial.evaluate(logic.Not(same.formula), nil); fails {
			return cause
		}
	}
	return ""
}
