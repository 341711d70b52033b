package tlccfg

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// KindLaterStates is the kind of the parts that [Config.AccountForPredicates] enters.
const KindLaterStates = "later states for"

// AccountForPredicates lists the state predicates under PROPERTY. A formula such as x < 3 is about
// the first state of a behaviour only, but whoever lists it usually means every state. The Init of
// a refinement Init /\ [][Next]_vars is meant for the first state, and is not listed.
func (c Config) AccountForPredicates(l *account.Ledger, tree *sany.Tree, module string) {
	if tree == nil {
		return
	}
	const reason = "a state predicate under PROPERTY holds for the first state only; to check it " +
		"in every state, list it under INVARIANT"
	symbols := tree.Symbols(module)
	isStep := func(x *sany.Node) bool {
		return tree.Operator(x).Standard() == "[]" &&
			tree.Operator(x.Operands()[0]).Name() == "$SquareAct"
	}
	for _, name := range c.Names(Property) {
		property := tree.Entry(symbols[name])
		conjuncts := conjunctsOf(tree, property.Body())
		if !property.IsDefinition() || slices.ContainsFunc(conjuncts, isStep) {
			continue
		}
		for _, x := range conjuncts {
			switch {
			case x.IsTemporal():
			case len(conjuncts) == 1:
				l.Enter(KindLaterStates, name, x.Where()).Excuse(reason)
			default:
				l.Enter(KindLaterStates, "a conjunct of "+name, x.Where()).Excuse(reason)
			}
		}
	}
}

// conjunctsOf splits a temporal formula. It returns any other formula whole.
func conjunctsOf(tree *sany.Tree, x *sany.Node) (conjuncts []*sany.Node) {
	operator := tree.Operator(x)
	var inner []*sany.Node
	switch name := operator.Standard(); {
	case !x.IsTemporal():
	case name == "$ConjList", name == `\land`, name == "$BoundedForall":
		inner = x.Operands()
	case x.Tag() == "LetInNode", x.Tag() == "LabelNode":
		inner = []*sany.Node{x.Body()}
	case operator.IsDefinition() && operator.Body().IsTemporal():
		inner = []*sany.Node{operator.Body()}
	}
	if inner == nil {
		return []*sany.Node{x}
	}
	for _, part := range inner {
		conjuncts = append(conjuncts, conjunctsOf(tree, part)...)
	}
	return conjuncts
}
