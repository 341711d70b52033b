package stepper

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/check/account"
	"github.com/viewstamp/viewstamp/internal/tla/specdir"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Part is a conjunct of a property, or of the specification, as Claims.java has found it.
type Part struct {
	// Name is the name of the whole formula in the cfg.
	Name string
	// Form is "checked" if the evaluator holds each step to the part, "liveness" or "unknown".
	Form  string
	Place Place
}

// Account returns what the evaluator does with each line of the cfg, and with each conjunct of
// its temporal formulas. isSearch says that the caller stays within the cfg's constraints.
func (s *Stepper) Account(isSearch bool) (l account.Ledger) {
	s.Config.AccountForConstants(&l, s.tree, s.Module)
	s.Config.AccountForPredicates(&l, s.tree, s.Module)
	for _, entry := range s.Config.Enter(&l) {
		switch entry.Kind {
		case "SPECIFICATION", "INIT", "NEXT", tlccfg.Invariant:
			entry.Check()
		case tlccfg.Property:
			s.accountForProperty(entry)
		case "CONSTRAINT", "ACTION_CONSTRAINT":
			if isSearch {
				entry.Check()
			} else {
				entry.Excuse("it bounds the model, and a real run may leave those bounds")
			}
		case "SYMMETRY", "VIEW", tlccfg.Alias, "CHECK_DEADLOCK":
			entry.Excuse("it concerns only a search by TLC")
		case tlccfg.Postcondition:
			entry.Leave("only a search by TLC can evaluate it; use a cfg without it")
		}
	}
	for _, part := range s.parts {
		entry := l.Enter("conjunct", fmt.Sprintf("%s of %s", s.Quote(part.Place), part.Name),
			part.Place.String())
		switch {
		case s.isChecked(part):
			entry.Check()
		case part.Form == "checked":
			entry.Suspect(fmt.Sprintf("TLC cannot evaluate it in every step (%.200s); restate it, or "+
				"replace an infinite set in the cfg, as in Nat <- Small", s.unevaluated[part.Place]))
		case part.Form == "liveness":
			entry.Excuse("liveness and fairness are checked only on infinite behaviours")
		default:
			entry.Leave(`only P, []P and [][A]_v, combined by /\ and \A, can be checked step by step; ` +
				"restate it, or use a cfg without it")
		}
	}
	for _, theorem := range s.tree.Theorems(s.Module) {
		if specdir.IsOwn(s.Modules, s.ClassPath, theorem.Module()) {
			l.Enter("THEOREM", s.tree.TheoremName(theorem), theorem.Where()).
				Excuse("only what the cfg lists is checked")
		}
	}
	return l
}

// isChecked reports whether the evaluator has held each step so far to a part.
func (s *Stepper) isChecked(p Part) bool {
	return p.Form == "checked" && s.unevaluated[p.Place] == ""
}

// accountForProperty leaves the reasons to the entries of the property's conjuncts.
func (s *Stepper) accountForProperty(entry *account.Part) {
	parts := lists.Filter(s.parts, func(p Part) bool { return p.Name == entry.Name })
	switch checked := lists.Count(parts, s.isChecked); {
	case len(parts) == 0:
	case checked == len(parts):
		entry.Check()
	default:
		entry.Excuse("this run does not decide all of its conjuncts")
	}
}
