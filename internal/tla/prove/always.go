package prove

import "slices"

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

func (x *expr) isName() bool { return x.kind == kindDefined && len(x.args) == 0 }
