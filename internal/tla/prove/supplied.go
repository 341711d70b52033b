package prove

import (
	"context"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// The prover reads only the definitions whose names it knows. A user may write Livenes == Spec =>
// <>Done, see a pass, and believe that the misspelt theorem is proved. This file accounts for the
// rest of the modules, so that no claim drops out of a passing proof.
//
// Each part gets one entry in a ledger (package account). It is checked if the proof covers it, and
// assumed if the proof rests on it. It is excused if it claims nothing, like a helper that nothing
// uses. A claim that is left over makes the result undecided.

// auditor accounts for the modules of a proof whose obligations are proved.
type auditor struct {
	*system
	// solver proves the obligations that are outside the proof itself.
	solver *Solver
	// options are those of the proof.
	options Options
	// ledger gets an entry for each part of the modules.
	ledger *account.Ledger
}

// run accounts for all parts. all has the obligations of the proof.
func (a auditor) run(ctx context.Context, all []*Obligation) error {
	for _, x := range a.module.conjuncts(defScope) {
		a.ledger.Enter("conjunct of Scope", a.module.quote(x), x.where).Check()
	}
	for _, list := range []string{defSafety, defInductive, defLemmas, defStepLemmas} {
		for _, x := range a.listed(list) {
			a.ledger.Enter("conjunct of "+list, x.name, x.where).Check()
		}
	}
	for _, t := range a.theorems {
		a.ledger.Enter("theorem", t.place.name, t.place.where).Check()
	}
	a.accountForAssumptions()
	a.accountForDefinitions(all)
	if err := a.accountForSpecifications(ctx); err != nil {
		return err
	}
	return a.accountForStatements(ctx)
}

// accountForAssumptions lists each ASSUME, which the proof does not use, and what the proof assumes
// besides Scope and the axioms.
func (a auditor) accountForAssumptions() {
	for _, entry := range a.module.tree.Assumptions(a.module.name) {
		if a.module.isOwn(entry) {
			a.ledger.Enter("ASSUME", "", entry.Where()).Excuse("Scope takes its place")
		}
	}
	if d := a.module.definitions[defConstraint]; d != nil {
		a.ledger.Enter("constraint", defConstraint, d.body.where).Assume("every state satisfies it")
	}
	for _, name := range a.unknown {
		if slices.Contains(a.outsiders, name) {
			a.ledger.Enter("constant", name, "").Assume("it has the type of the set that it is outside of")
		} else if a.constants[name].Sort().HasSets() {
			a.ledger.Enter("constant", name, "").Assume("its sets are finite")
		}
	}
}

// isOfProof reports whether a proof module has the definition, and not the specification.
func (d *definition) isOfProof() bool { return strings.HasSuffix(d.source.Module(), Suffix) }

// hintName matches a name that is made like that of a hint.
var hintName = regexp.MustCompile(`\w(` + hintRank + `$|` + hintDue + `[A-Z])`)

// accountForDefinitions lists what the proof does not read. A temporal formula in a proof module is
// a claim. One in the specification may be meant for TLC, with other constants or more fairness.
func (a auditor) accountForDefinitions(all []*Obligation) {
	definitions := a.module.all()
	read, mentioned := usedBy(a.roots(all)), map[*definition]bool{}
	for _, d := range definitions {
		if d.source.IsTemporal() {
			maps.Copy(mentioned, usedBy([]*expr{d.body}))
		}
	}
	for _, d := range definitions {
		isSystem := d.name != defLiveness && a.partsOf(d) != nil
		isClaim := d.isOfProof() && d.source.IsTemporal() && !mentioned[d]
		enter := func() *account.Part { return a.ledger.Enter("definition", d.name, d.body.where) }
		switch {
		case read[d] || isSystem || d.source.Body().Module() == "SetFacts": // An INSTANCE copies all.
		case a.module.definitions[d.name] != d:
			enter().Excuse(renamed + d.name + " takes its place")
		case isClaim && d.name == defLiveness:
			enter().Leave("it has no rank; give each theorem T in it the hints TRank and TDueA")
		case isClaim:
			enter().Leave("it is a temporal claim; list it under Liveness or Safety, or remove it")
		case d.name == defLiveness:
			enter().Excuse("it has no rank, and the proof module does not take it up")
		case d.isOfProof():
			enter().Excuse("nothing in the proof uses it")
		}
	}
}

// roots returns a use of each definition that the prover has looked up by its name.
func (a auditor) roots(all []*Obligation) (roots []*expr) {
	names := []string{
		defInit, defNext, defScope, defShapes, defAxioms, defNamed, defInductive, defSafety, defLemmas,
		defStepLemmas, defDefinedUses, defConstraint, defHistory + defInit, "BugNames",
		"OwnBugNames",
	}
	for _, action := range a.actions {
		names = append(names, defHistory+"Of"+action)
	}
	for _, o := range all {
		names = append(names, o.usesList(), o.usesList()+"In"+o.Action)
	}
	for _, t := range a.theorems {
		names = append(names, defLiveness, t.place.name+hintRank, t.place.name+hintWhile)
		for _, action := range a.hints(t.place.name, hintDue) {
			names = append(names, t.place.name+hintDue+action, t.place.name+hintWitness+action)
		}
	}
	for _, name := range lists.Unique(names) {
		if d := a.module.definitions[name]; d != nil {
			roots = append(roots, d.call())
		}
	}
	return append(roots, lists.Map(a.module.statements, func(s statement) *expr { return s.body })...)
}

// usedBy returns the definitions that some expressions use, directly or not.
func usedBy(roots []*expr) map[*definition]bool {
	used := map[*definition]bool{}
	(&expr{args: roots}).reaches(func(x *expr) bool {
		used[x.def] = true
		return false
	})
	return used
}

// accountForStatements accounts for each THEOREM. It proves those of the form Spec => []P, because
// the user will take a pass for a proof of them. Any other theorem about behaviours is a claim too,
// unless it is in the specification and asks another question.
func (a auditor) accountForStatements(ctx context.Context) error {
	for _, s := range a.module.statements {
		part := a.ledger.Enter("THEOREM", s.name, s.source.Where())
		isClaim := strings.HasSuffix(s.source.Module(), Suffix) ||
			s.source.IsTemporal() && !a.isLivenessOrRefinement(s.body)
		obstacle := "it is neither of the form Spec => []P nor listed under Liveness"
		if slices.ContainsFunc(a.theorems, s.isStatedBy) {
			obstacle = ""
		} else if spec, predicate := a.asInvariance(s.body); predicate != nil {
			var err error
			obstacle, err = a.attempt(ctx, func() []*Obligation {
				v := a.formula(predicate, scope{})
				return append(a.covers(spec), a.side("THEOREM", predicate, logic.And(v.defined, v.expr), nil,
					"Inductive implies its predicate; add that to Safety to see why"))
			})
			if isClaim = true; err != nil {
				return err
			}
		}
		switch {
		case obstacle == "":
			part.Check()
		case s.hasProof():
			part.Excuse("it has a proof of its own, which is for TLAPS")
		case isClaim:
			part.Leave(obstacle)
		default:
			part.Excuse(obstacle)
		}
	}
	return nil
}

// isStatedBy reports whether a theorem of Liveness says the same as a THEOREM.
func (s statement) isStatedBy(t *theorem) bool {
	var same func(a, b *expr) bool
	same = func(a, b *expr) bool {
		return a.kind == b.kind && a.name == b.name && a.id == b.id &&
			len(a.bindings)+len(b.bindings) == 0 && slices.EqualFunc(a.args, b.args, same)
	}
	return same(s.body, t.place) || same(s.body, t.place.def.body)
}

// asInvariance returns the parts of Spec, and P, if a formula is Spec => []P. Otherwise it returns
// nil.
func (a auditor) asInvariance(x *expr) (*specification, *expr) {
	premise, conclusion := asImplication(x)
	if premise == nil {
		return nil, nil
	}
	spec := a.specificationOf(premise)
	predicate, boxes := withoutAlways(conclusion)
	if spec == nil || len(boxes) == 0 || predicate.reaches((*expr).isTemporalOperator) {
		return nil, nil
	}
	return spec, predicate
}

// isLivenessOrRefinement reports whether a formula is Spec => F, where F promises progress or is
// another specification.
func (a auditor) isLivenessOrRefinement(x *expr) bool {
	_, conclusion := asImplication(x)
	return conclusion != nil && conclusion.reaches(func(part *expr) bool {
		return part.is("<>", "~>", "$WF", "$SF") || part.kind == kindInstance ||
			part.def != nil && a.partsOf(part.def) != nil
	})
}

// asImplication returns both sides of a formula P => Q, or of one that is defined as that.
// Otherwise it returns nil.
func asImplication(x *expr) (premise, conclusion *expr) {
	x = unfolded(x)
	if !x.is("=>") {
		return nil, nil
	}
	return x.args[0], x.args[1]
}

// side returns an obligation outside the proof itself. It holds in a step or, if st is nil, in a
// state that satisfies the invariant. claim says in words what it shows.
func (y *system) side(goal string, place *expr, formula smt, st *step, claim string) *Obligation {
	o := &Obligation{Goal: goal, place: place, formula: formula, step: st}
	o.rule = &ruleClaim{holds: claim}
	if st != nil && st.action == defInit {
		o.Action = defInit
		return y.assume(o, knowledge{})
	}
	return y.assume(o, y.known)
}

// attempt has the solver prove some obligations. It returns why one is not proved, or "".
func (a auditor) attempt(ctx context.Context, build func() []*Obligation) (string, error) {
	options := a.options
	options.Dump, options.Limit = "", max(options.Limit/sideShare, 1)
	var all []*Obligation
	var answers []answer
	err := func() (err error) {
		defer catch(&err)
		defer logic.Catch(&err)
		all = build()
		answers, err = a.solver.prove(ctx, all, options)
		return err
	}()
	_, isRefused := errors.AsType[*InputError](err)
	if _, isBeyond := errors.AsType[logic.Error](err); isRefused || isBeyond {
		return err.Error(), nil
	}
	if i := slices.IndexFunc(answers, func(a answer) bool { return a.verdict != unsat }); i >= 0 {
		return "Z3 found no proof that " + all[i].claim(), err
	}
	return "", err
}

// sideShare divides the resource limit for an obligation outside the proof. Such an obligation is
// usually either easy or false.
const sideShare = 4
