package prove

import "slices"

// A specification often states its property as Safety == []Agreement, while the prover shows that a
// predicate holds in each reachable state. This file takes the [] away. That is sound, because a
// predicate that holds in each reachable state always holds.
//
// It also turns \A n \in Nodes : []Safe(n) into \A n \in Nodes : Safe(n). That needs a constant
// set. If a variable holds the set, the formula speaks of its members in the first state, and the
// predicate of those in each later state. Such a [] stays, and the translation then refuses it.

// withoutAlways returns P for a formula []P, and the operators [] that it has removed. It also
// removes them below /\, \A and definitions, because [] distributes over those. A conjunct without
// [] stays as it is, so "P always holds" implies the formula.
func withoutAlways(x *expr) (predicate *expr, boxes []*expr) {
	if x.is("[]") {
		predicate, boxes = withoutAlways(x.args[0])
		return predicate, append(boxes, x)
	}
	changed := *x
	switch {
	case x.kind == kindDefined && !x.def.recursive && x.def.source.IsTemporal():
		changed.def = new(*x.def)
		changed.def.body, boxes = withoutAlways(x.def.body)
	case x.isConjunction(), x.is("$BoundedForall"), x.kind == kindLet, x.kind == kindInstance:
		changed.args = slices.Clone(x.args)
		for i, arg := range x.args {
			var more []*expr
			changed.args[i], more = withoutAlways(arg)
			boxes = append(boxes, more...)
		}
	}
	// In \A n \in S : []P, the set is that of the first state.
	readsVariable := func(y *expr) bool { return y.kind == kindDeclared && y.isVariable }
	if len(boxes) == 0 || slices.ContainsFunc(x.bindings, func(b binding) bool {
		return x.kind != kindInstance && b.to.reaches(readsVariable)
	}) {
		return x, nil
	}
	return &changed, boxes
}

// readSafety finds the properties. Safety may be the specification's own definition, in any form.
func (y *system) readSafety() {
	d := y.module.definitions[defSafety]
	for _, conjunct := range y.module.conjuncts(defSafety) {
		predicate, boxes := withoutAlways(conjunct)
		y.safety, y.boxes = append(y.safety, predicate.conjuncts()...), append(y.boxes, boxes...)
	}
	if slices.ContainsFunc(y.safety, func(x *expr) bool { return !x.isName() || !y.module.owns(x) }) {
		whole := d.call()
		whole.def = new(*d)
		whole.def.body, y.boxes = withoutAlways(d.body)
		y.safety = []*expr{whole}
	}
}

// isName reports whether x uses a definition without parameters.
func (x *expr) isName() bool { return x.kind == kindDefined && len(x.args) == 0 }
