package check

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/specdir"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// accountForCfg says what TLC does with each line of the cfg.
func (e evidence) accountForCfg(l *account.Ledger) {
	e.config.AccountForConstants(l, e.tree, e.module)
	e.config.AccountForPredicates(l, e.tree, e.module)
	for _, part := range e.config.Enter(l) {
		switch part.Kind {
		case "SPECIFICATION", "INIT", "NEXT", "CHECK_DEADLOCK", tlccfg.Invariant,
			tlccfg.Property, tlccfg.Postcondition, tlccfg.Possible, tlccfg.Alias:
			part.Check()
			continue
		case "CONSTRAINT":
			part.Excuse("the search leaves out what follows a state outside of " + part.Name)
		case "ACTION_CONSTRAINT":
			part.Excuse("the search leaves out what follows a step outside of " + part.Name)
		case "SYMMETRY":
			part.Assume("the module and the properties are symmetric in " + part.Name)
		case "VIEW":
			part.Assume("states with the same " + part.Name + " have the same future and properties")
		default:
			part.Leave("it is not known what a pass means with " + part.Kind)
			continue
		}
		// A constraint ends behaviours early, which TLC then discards as unfair. Merged states may be
		// ones that a cycle must tell apart.
		if e.run.Temporal {
			remedy := "check those properties in a second cfg without " + part.Kind
			if slices.Contains(boundingKeywords, part.Kind) {
				remedy += ", and keep its states finite with guards in the actions"
			}
			part.Leave("under " + part.Kind + ", TLC can miss the violation of a temporal property; " +
				remedy)
		}
	}
}

// accountForModules says what TLC does with each theorem, and with each conjunct of the
// specification.
func (e evidence) accountForModules(l *account.Ledger) {
	if e.tree == nil {
		return
	}
	for _, theorem := range e.tree.Theorems(e.module) {
		if !specdir.IsOwn(e.files, e.classPath, theorem.Module()) {
			continue
		}
		l.Enter("THEOREM", e.tree.TheoremName(theorem), theorem.Where()).
			Excuse("TLC checks only what the cfg lists")
	}
	for _, root := range e.roots("SPECIFICATION") {
		e.accountForConjunct(l, root.Body())
	}
}

func (e evidence) accountForConjunct(l *account.Ledger, x *sany.Node) {
	operator := e.tree.Operator(x)
	var inner []*sany.Node
	switch name := operator.Standard(); {
	case !x.IsTemporal():
	case name == "$ConjList", name == `\land`:
		inner = x.Operands()
	case x.Tag() == "LetInNode", x.Tag() == "LabelNode":
		inner = []*sany.Node{x.Body()}
	case operator.IsDefinition() && len(x.Operands()) == 0:
		inner = []*sany.Node{operator.Body()}
	}
	for _, conjunct := range inner {
		e.accountForConjunct(l, conjunct)
	}
	if inner != nil {
		return
	}
	part := l.Enter("conjunct", x.Span().Quote(string(e.files[x.Module()+".tla"])), x.Where())
	always, progress := e.temporalParts(x)
	switch isNext := always != nil && e.tree.Operator(always.Operands()[0]).Name() == "$SquareAct"; {
	case !x.IsTemporal(), isNext && operator.Name() != "$BoundedForall":
		part.Check()
	case always != nil:
		part.Leave("TLC ignores a conjunct []P of the specification when it checks invariants; list P " +
			"under INVARIANT or CONSTRAINT, or make it a guard")
	case progress && e.run.Temporal:
		part.Check()
	case progress:
		part.Excuse("only a liveness property depends on fairness, and the cfg has none")
	}
}

// temporalParts returns a part []F of a formula that restricts finite behaviours, or nil. progress
// says that the formula has a condition that only infinite behaviours can break.
func (e evidence) temporalParts(x *sany.Node) (always *sany.Node, progress bool) {
	e.walk(func(n *sany.Node) bool {
		name := e.tree.Operator(n).Standard()
		if slices.Contains([]string{"<>", "~>", "$WF", "$SF"}, name) {
			progress = true
			return false
		}
		if name == "[]" && !n.Operands()[0].IsTemporal() {
			always = n
		}
		return true
	}, x)
	return always, progress
}
