package prove

import (
	"context"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// This file shows that a proof is about the system that the user has specified.
//
// A proof is about Init and Next, but the user's system is Spec, which may be
// Init /\ [][Next \/ Crash]_vars. The proof carries over to Spec if
//
//   - each initial state of Spec satisfies Init;
//   - the subscript has every variable, so that a step which leaves it alone changes nothing; and
//   - from a state that satisfies the invariant, each other step of Spec is one of Next.
//
// By induction, each behaviour of Spec then keeps the invariant and is a behaviour of
// Init /\ [][Next]_vars. Further conjuncts of Spec only rule behaviours out.

const defSpec = "Spec"

// specification is a conjunction with an initial predicate and a formula [][A]_v.
type specification struct {
	// initial has the conjuncts without a temporal operator.
	initial []scoped
	// next is the formula [A]_v.
	next scoped
	// others has the remaining conjuncts, such as fairness.
	others []scoped
}

// partsOf returns the parts of a definition that is a specification, and nil for any other.
func (y *system) partsOf(d *definition) *specification {
	if len(d.params) > 0 || !d.source.IsTemporal() {
		return nil
	}
	return y.specificationOf(d.body)
}

// specificationOf sorts the conjuncts of a formula. It returns nil unless there is an initial
// predicate and a formula [][A]_v.
func (y *system) specificationOf(x *expr) *specification {
	spec := &specification{}
	var read func(x *expr, s scope)
	read = func(x *expr, s scope) {
		body, inner := y.opened(x, s)
		switch {
		case x.kind != kindParameter && !x.reaches((*expr).isTemporalOperator):
			spec.initial = append(spec.initial, scoped{x, s})
		case body != nil:
			read(body, inner)
		case x.isConjunction():
			for _, arg := range x.args {
				read(arg, s)
			}
		case x.is("[]") && x.args[0].is("$SquareAct") && spec.next.expr == nil:
			spec.next = scoped{x.args[0], s}
		default:
			spec.others = append(spec.others, scoped{x, s})
		}
	}
	var refusal error // The formula is then no specification that the prover can read.
	defer catch(&refusal)
	if read(x, scope{}); len(spec.initial) == 0 || spec.next.expr == nil {
		return nil
	}
	return spec
}

func (x *expr) isTemporalOperator() bool {
	return x.is("[]", "<>", "~>", "$WF", "$SF", "-+->", "$TemporalExists", "$TemporalForall",
		"$SquareAct")
}

// covers returns the obligations under which the proof holds for a specification.
func (y *system) covers(spec *specification) (all []*Obligation) {
	isInit := func(x scoped) bool { return y.standsFor(x.expr, x.scope, defInit) }
	if !slices.ContainsFunc(spec.initial, isInit) {
		p, steps, place := y.newSplitter(), []step{newStep(defInit)}, spec.initial[0].expr
		p.initial = true
		for _, x := range spec.initial {
			steps = p.each(steps, x.expr, x.scope)
		}
		const claim = "each of its initial states satisfies Init"
		all = append(all, y.side(defSpec, place, p.allDefined(), new(newStep(defInit)), claim))
		for _, st := range steps {
			v := y.formula(y.module.definitions[defInit].body, scope{next: st.next, primed: true})
			all = append(all, y.side(defSpec, place, logic.And(v.defined, v.expr), &st, claim))
		}
	}
	action, s := spec.next.args[0], spec.next.scope
	y.checkSubscript(spec.next.args[1], s)
	if y.standsFor(action, s, defNext) {
		return all
	}
	p := y.newSplitter()
	for _, st := range p.split(action, s, newStep("its relation")) {
		y.requireComplete(action, st.action, st)
		all = append(all, y.side(defSpec, action, y.isStepOfNext(st, nil), &st,
			"each step of "+st.action+" is a step of Next; add it to Next"))
	}
	return append(all, y.side(defSpec, action, p.allDefined(), nil, "its expressions have values"))
}

// accountForSpecifications shows that the proof is about the user's system. That is Spec. Without
// that name it may be any of the specifications, since the others may be ones that it refines. A
// specification that the module's cfg names is the user's system in either case.
func (a auditor) accountForSpecifications(ctx context.Context) error {
	named := a.module.definitions[defSpec]
	if named != nil && !named.source.IsTemporal() {
		named = nil
	}
	var others []*account.Part
	isCovered := false
	for _, d := range a.module.all() {
		spec := a.partsOf(d)
		if d != named && (spec == nil || d.body.kind == kindInstance) {
			continue
		}
		part := a.ledger.Enter("specification", d.name, d.body.where)
		if spec == nil {
			part.Leave(`it lacks the form Init /\ [][Next]_vars, so the proof may be about another system`)
			continue
		}
		obstacle, err := a.attempt(ctx, func() []*Obligation { return a.covers(spec) })
		switch {
		case err != nil:
			return err
		case obstacle == "":
			part.Check()
			isCovered = true
		case d == named || slices.Contains(a.module.configured, d.name):
			part.Leave("the proof is about Init and Next, and " + obstacle)
		default:
			part.Leave("the proof is about Init and Next, and " + obstacle)
			others = append(others, part)
		}
		if d == named {
			a.accountForConjuncts(spec)
		}
	}
	for _, part := range others {
		if isCovered || named != nil {
			part.Excuse(part.Reason)
		}
	}
	return nil
}

// accountForConjuncts lists the conjuncts of Spec that only rule out behaviours.
func (a auditor) accountForConjuncts(spec *specification) {
	for _, x := range spec.others {
		part := a.ledger.Enter("conjunct of Spec", a.module.quote(x.expr), x.where)
		assumes := func(t *theorem) bool {
			assumed := &expr{args: lists.Map(t.assumptions, func(s scoped) *expr { return s.expr })}
			return assumed.reaches(func(other *expr) bool { return other == x.expr })
		}
		if slices.ContainsFunc(a.theorems, assumes) {
			part.Check()
		} else {
			part.Excuse("the proof holds without it")
		}
	}
}
