package check

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// A cfg may switch an action off on purpose, so an action that is never taken is usually only a
// note. But two slips disable an action whatever the constants are, and TLC accepts both:
//
//	Down == floor' = floor - 1 /\ UNCHANGED <<floor, door>>
//	Down == floor = floor - 1 /\ UNCHANGED door
//
// The first is a clash, and its text does not prove a slip. Beside UNCHANGED x, the conjunct x' = e
// can be a test, as in a spec that validates a log. So the action must have failed at the clash.

// slip is what is suspicious in the text of one action. Its zero value is nothing.
type slip struct {
	// missing describes the variables that get no value.
	missing string
	clashes []clash
	// branch is the formula of an action that has no name.
	branch *sany.Node
}

// clash is a variable that one conjunct assigns and another one keeps.
type clash struct {
	text string
	// later is the conjunct that TLC evaluates second, which is the one that can be false.
	later sany.Place
}

// Surveyor tries actions in every reachable state, as [stepper.Stepper.Survey] does.
type Surveyor func(actions []stepper.Target) (failures map[string][]sany.Place, err error)

// accountForUntaken enters the actions that a whole search has never taken. survey may be nil.
func (e evidence) accountForUntaken(l *account.Ledger, untaken []string, survey Surveyor) {
	slips := e.slipsIn(untaken)
	var clashing []stepper.Target
	for _, name := range untaken {
		if s := slips[name]; s.missing == "" && len(s.clashes) > 0 {
			action := stepper.Target{Name: name}
			action.Suspects = lists.Map(s.clashes, func(c clash) sany.Place { return c.later })
			if s.branch != nil {
				action.Branch = new(s.branch.Place())
			}
			clashing = append(clashing, action)
		}
	}
	var failures map[string][]sany.Place
	err := errors.New("there is no evaluator")
	if len(clashing) > 0 && survey != nil {
		failures, err = survey(clashing)
	}
	for _, name := range untaken {
		part, s := l.Enter(account.KindAction, name, ""), slips[name]
		failed := slices.IndexFunc(s.clashes, func(c clash) bool {
			return slices.Contains(failures[name], c.later)
		})
		switch {
		case s.missing != "":
			part.Leave("never taken, and " + s.missing)
		case len(s.clashes) == 0:
			part.Excuse(neverTaken)
		case err != nil:
			part.Leave(fmt.Sprintf("never taken, and %s; it is not known whether the action fails "+
				"there: %.300s", s.clashes[0].text, runner.OneLine(err.Error())))
		case failed >= 0:
			part.Leave("never taken, and " + s.clashes[failed].text + "; remove one of the two, or, if " +
				"the spec compares that value with a log, test the log's event first")
		default:
			part.Excuse("never taken; " + s.clashes[0].text)
		}
	}
}

// slipFinder looks for those slips in the actions that a search has never taken.
type slipFinder struct {
	evidence
	flow     *sany.Flow
	replaced map[*sany.Node]*sany.Node
	untaken  []string
	// slips describes each slip, by the name of its action in untaken.
	slips map[string]slip
	seen  map[visit]bool
}

// visit is a formula of the next-state relation. isWholeStep says that no other conjunct beside it
// speaks of the next state.
type visit struct {
	formula     *sany.Node
	isWholeStep bool
}

// slipsIn describes the slips in some actions, by their names.
func (e evidence) slipsIn(untaken []string) map[string]slip {
	if len(untaken) == 0 {
		return nil
	}
	f := slipFinder{
		evidence: e, replaced: e.config.Replaced(e.tree, e.module), untaken: untaken,
		slips: map[string]slip{}, seen: map[visit]bool{},
	}
	f.flow = sany.NewFlow(e.tree, f.replaced, e.roots("SPECIFICATION", "NEXT", "CONSTANT")...)
	for _, root := range e.roots("SPECIFICATION", "NEXT") {
		if _, isReplaced := f.replaced[root]; !isReplaced {
			f.judge(root.Name(), visit{root.Body(), true}, nil)
			f.descend(visit{root.Body(), true})
		}
	}
	return f.slips
}

// descend judges each action among which a formula chooses.
func (f *slipFinder) descend(v visit) {
	if f.seen[v] {
		return
	}
	f.seen[v] = true
	x, operator := v.formula, f.tree.Operator(v.formula)
	for _, a := range f.run.Counted {
		if a.Branch != nil && *a.Branch == x.Place() {
			f.judge(a.Label(), v, x)
		}
	}
	inner := x.Operands()
	switch name := operator.Standard(); {
	case x.Tag() == "LetInNode", x.Tag() == "LabelNode":
		inner = []*sany.Node{x.Body()}
	case f.isExpandable(operator):
		inner = []*sany.Node{operator.Body()}
		f.judge(operator.Name(), visit{operator.Body(), v.isWholeStep}, nil)
	case name == "[]", name == "$SquareAct":
		inner = inner[:1]
	case name == "$IfThenElse", name == "$Pair":
		inner = inner[1:]
	case isConjunction(name) && x.IsTemporal():
		inner = lists.Filter(inner, (*sany.Node).IsTemporal)
	case isConjunction(name):
		inner = lists.Filter(inner, f.speaksOfNextState)
		v.isWholeStep = v.isWholeStep && len(inner) == 1
	case !slices.Contains([]string{`\lor`, "$DisjList", "$BoundedExists", "$Case"}, name):
		return
	}
	for _, part := range inner {
		f.descend(visit{part, v.isWholeStep})
	}
}

func isConjunction(operator string) bool { return operator == `\land` || operator == "$ConjList" }

// isExpandable reports whether an entry is a user's definition that the cfg leaves as it is.
func (f *slipFinder) isExpandable(entry *sany.Node) bool {
	_, isReplaced := f.replaced[entry]
	return entry.IsDefinition() && entry.Standard() == "" && !isReplaced
}

// judge records the slip of an action. branch is its formula if it has no name, and otherwise nil.
func (f *slipFinder) judge(action string, v visit, branch *sany.Node) {
	if !slices.Contains(f.untaken, action) || f.slips[action].missing != "" {
		return
	}
	conjuncts := f.conjunctsOf(v.formula, map[*sany.Node]bool{})
	if v.formula.IsConstant() || slices.ContainsFunc(conjuncts, f.isFalse) {
		return // It is switched off on purpose.
	}
	for branch != nil && (branch.Tag() == "LetInNode" || branch.Tag() == "LabelNode") {
		branch = branch.Body()
	}
	found := slip{clashes: f.clashesAmong(conjuncts), branch: branch}
	if v.isWholeStep {
		found.missing = f.withoutValue(v.formula)
	}
	f.slips[action] = found
}

// conjunctsOf returns the formulas that each step of an action satisfies. It enters no INSTANCE,
// because a variable means something else in each.
func (f *slipFinder) conjunctsOf(x *sany.Node, seen map[*sany.Node]bool) (conjuncts []*sany.Node) {
	if seen[x] {
		return nil
	}
	seen[x] = true
	inner := x.Operands()
	switch operator := f.tree.Operator(x); {
	case x.Tag() == "LetInNode", x.Tag() == "LabelNode":
		inner = []*sany.Node{x.Body()}
	case f.isExpandable(operator):
		inner = operator.Find("body").Children
	case !isConjunction(operator.Standard()) && operator.Standard() != "$BoundedExists":
		return []*sany.Node{x}
	}
	for _, part := range inner {
		conjuncts = append(conjuncts, f.conjunctsOf(part, seen)...)
	}
	return conjuncts
}

// isFalse reports whether a formula is FALSE, or an assertion of FALSE.
func (f *slipFinder) isFalse(x *sany.Node) bool {
	if f.tree.Operator(x).Standard() == "Assert" {
		x = x.Operands()[0]
	}
	return f.tree.Operator(x).Standard() == "FALSE"
}

// clashesAmong returns the clashes of some conjuncts, which are in the order of their evaluation.
func (f *slipFinder) clashesAmong(conjuncts []*sany.Node) (clashes []clash) {
	for i, keeping := range conjuncts {
		if f.tree.Operator(keeping).Standard() != "UNCHANGED" {
			continue
		}
		kept := f.itemsOf(keeping.Operands()[0], map[*sany.Node]bool{})
		for j, x := range conjuncts {
			if variable := f.assignedBy(x); slices.Contains(kept, variable) {
				text := fmt.Sprintf("%s is assigned at %s, and is UNCHANGED at %s", variable.Name(),
					x.Where(), keeping.Where())
				clashes = append(clashes, clash{text, conjuncts[max(i, j)].Place()})
			}
		}
	}
	return clashes
}

// assignedBy returns the x of x' = e or x' \in S. It returns nil for x' = x and any other formula.
func (f *slipFinder) assignedBy(formula *sany.Node) *sany.Node {
	if name := f.tree.Operator(formula).Standard(); name != "=" && name != `\in` {
		return nil
	}
	left, right := formula.Operands()[0], formula.Operands()[1]
	if f.tree.Operator(left).Standard() != "'" {
		return nil
	}
	if variable := f.tree.Operator(left.Operands()[0]); variable != f.tree.Operator(right) {
		return variable
	}
	return nil
}

// itemsOf returns the variables of a tuple, and of the tuples within it.
func (f *slipFinder) itemsOf(x *sany.Node, seen map[*sany.Node]bool) (variables []*sany.Node) {
	if seen[x] {
		return nil
	}
	seen[x] = true
	var inner []*sany.Node
	switch operator := f.tree.Operator(x); {
	case operator.IsVariable():
		return []*sany.Node{operator}
	case operator.Standard() == "$Tuple":
		inner = x.Operands()
	case f.isExpandable(operator):
		inner = operator.Find("body").Children
	}
	for _, item := range inner {
		variables = append(variables, f.itemsOf(item, seen)...)
	}
	return variables
}

// withoutValue describes the variables that no part of an action primes or keeps.
func (f *slipFinder) withoutValue(action *sany.Node) string {
	given := lists.Map(f.usedBy(f.primedIn(action)...), f.tree.Operator)
	symbols := f.tree.Symbols(f.module)
	missing := lists.Filter(f.variables(), func(name string) bool {
		return !slices.Contains(given, f.tree.Entry(symbols[name]))
	})
	if len(missing) == 0 {
		return ""
	}
	return fmt.Sprintf("its formula at %s gives no value to %s'; add a missing prime, or an UNCHANGED",
		action.Where(), strings.Join(missing, "', "))
}

func (f *slipFinder) speaksOfNextState(x *sany.Node) bool {
	return x.IsAction() || len(f.primedIn(x)) > 0 // A parameter may stand for an action.
}

// primedIn returns the expressions of whose next value a formula may speak.
func (f *slipFinder) primedIn(formula *sany.Node) (primed []*sany.Node) {
	for _, x := range f.usedBy(formula) {
		switch f.tree.Operator(x).Standard() {
		case "'", "UNCHANGED", "$SquareAct":
			primed = append(primed, x.Operands()[len(x.Operands())-1])
		}
	}
	return primed
}

// usedBy returns all that some expressions may use, also through parameters, the substitutions of
// an INSTANCE and the replacements of the cfg.
func (f *slipFinder) usedBy(roots ...*sany.Node) (used []*sany.Node) {
	seen := map[*sany.Node]bool{}
	for pending := slices.Clone(roots); len(pending) > 0; pending = pending[1:] {
		f.tree.Walk(func(x *sany.Node) bool {
			if _, isReplaced := f.replaced[x]; isReplaced || seen[x] {
				return false
			}
			seen[x], used = true, append(used, x)
			pending = append(pending, f.flow.Passed(x)...)
			if substitute := f.replaced[f.tree.Operator(x)]; substitute != nil {
				pending = append(pending, substitute)
			}
			return true
		}, pending[0])
	}
	return used
}
