package stepper

import (
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The leaves are the actions among which the next-state relation finally chooses. They are the
// inputs that a replay sends, and the units of coverage. In each of these they are Lock and Unlock:
//
//	Next == \E p \in P : Lock(p) \/ Unlock(p)
//	Next == (\E p \in P : Lock(p) \/ Unlock(p)) /\ seen' = seen \cup {holder}
//	Next == Each(Lock) \/ Each(Unlock)
//
// The choice of leaves only names steps. The evaluator always takes a whole step of the next-state
// relation, so a poor choice cannot let a wrong log or program pass.

// choice is what a formula chooses among.
type choice struct {
	// calls lists the branches that are calls of actions.
	calls []*sany.Node
	// hasOthers is set if a branch assigns variables itself, or combines several actions.
	hasOthers bool
	// binds is set if the formula chooses arguments with \E, and has no guard.
	binds bool
}

// choiceOf takes a formula apart. isTop says that no action has been chosen on the way to it.
func (r outliner) choiceOf(x *sany.Node, isTop bool) (c choice) {
	if actual := r.passed[r.tree.Operator(x)]; actual != nil {
		return r.choiceOf(actual, isTop)
	}
	if r.callee(x) != nil && r.isActionCall(x) {
		return r.choiceInCall(x, isTop)
	}
	parts, ok := r.parts(x)
	operator := r.tree.Operator(x).Name()
	if isConjunction(operator) {
		parts = r.choosers(parts, isTop)
	}
	if !ok || isConjunction(operator) && len(parts) != 1 {
		return choice{hasOthers: true}
	}
	for _, part := range parts {
		inner := r.choiceOf(part, isTop)
		c.calls = append(c.calls, inner.calls...)
		c.hasOthers = c.hasOthers || inner.hasOthers
		c.binds = c.binds || inner.binds
	}
	c.binds = (c.binds || operator == "$BoundedExists") && !isConjunction(operator)
	return c
}

// choiceInCall looks through an operator that only wraps the actions which it is given, as
// Only(A) == A /\ UNCHANGED y does. Any other call is one branch.
func (r outliner) choiceInCall(call *sany.Node, isTop bool) choice {
	callee, itself := r.callee(call), choice{calls: []*sany.Node{call}}
	if callee.Name() == lambda {
		return r.choiceOf(callee.Body(), isTop)
	}
	inner, params := r, r.params(callee)
	inner.passed = maps.Clone(r.passed)
	for i, operand := range call.Operands() {
		if r.passed[params[i]] != nil { // The operator is recursive, or wraps itself.
			return itself
		}
		if r.isActionCall(operand) {
			inner.passed[params[i]] = operand
		}
	}
	if len(inner.passed) == len(r.passed) {
		return itself
	}
	if c := inner.choiceOf(callee.Body(), isTop); !c.hasOthers && len(c.calls) > 0 {
		return c
	}
	return itself
}

// choosers returns the conjuncts that may name a step. If one remains, the others accompany it.
//
// Below the top, a conjunction is usually one action: in Handle(m) == Discard(m) /\ (Reply(m) \/
// Forward(m)), the input is Handle. At the top nothing else could name the step, so a conjunct that
// chooses among actions is preferred, and one that only updates history variables is passed over.
func (r outliner) choosers(parts []*sany.Node, isTop bool) []*sany.Node {
	parts = lists.Filter(parts, func(part *sany.Node) bool {
		return r.tree.Operator(part).Name() != "UNCHANGED"
	})
	tests := []func(*sany.Node) bool{r.usesPassed}
	if isTop {
		tests = append(tests, r.offersSeveral, r.changesPresent)
	}
	for _, test := range tests {
		if len(parts) > 1 && lists.Count(parts, test) == 1 {
			return lists.Filter(parts, test)
		}
	}
	return parts
}

func (r outliner) offersSeveral(x *sany.Node) bool {
	var leaves []string
	for _, call := range r.choiceOf(x, false).calls {
		leaves = append(leaves, r.leavesOf(call, nil, false)...)
	}
	return len(lists.Unique(leaves)) > 1
}

// changesPresent reports whether a formula primes a variable that is no history variable.
func (r outliner) changesPresent(x *sany.Node) bool {
	return r.tree.Has(x, func(n *sany.Node) bool {
		return r.tree.Operator(n).Name() == "'" && !r.history[r.tree.Operator(n.Operands()[0])]
	})
}

// historyVariables returns the variables that the next-state relation reads only to update them, as
// in seen' = seen \cup {holder}. No guard and no other variable depends on them.
func (r outliner) historyVariables(next *sany.Node) map[*sany.Node]bool {
	history := map[*sany.Node]bool{}
	for _, id := range r.symbols { //nolint:maporder // It only fills a set.
		history[r.tree.Entry(id)] = r.tree.Entry(id).IsVariable()
	}
	var noteReads func(root, updated *sany.Node)
	noteReads = func(root, updated *sany.Node) {
		r.tree.Walk(func(n *sany.Node) bool {
			operator, operands := r.tree.Operator(n), n.Operands()
			if operator.Name() == "=" && updated == nil && r.tree.Operator(operands[0]).Name() == "'" {
				noteReads(operands[1], r.tree.Operator(operands[0].Operands()[0]))
				return false
			}
			if operator != updated {
				delete(history, operator)
			}
			return operator.Name() != "UNCHANGED"
		}, root)
	}
	noteReads(next, nil)
	return history
}

// addLeaves looks for the leaves twice. Answer == \E m \in msgs : m.type = "ask" /\ Reply(m) seems
// to choose only the argument of Reply. If the first search finds another leaf that calls Reply
// too, then Reply is a helper, and the second search takes Answer.
func (r outliner) addLeaves(next *sany.Node) {
	first := r.leavesOfNext(next)
	r.helpers = map[string]bool{}
	for _, leaf := range first {
		if definition := r.definition(leaf); definition != nil && leaf != r.Next {
			for _, n := range r.tree.Below(definition.Body()) {
				r.helpers[r.tree.Operator(n).Name()] = true
			}
		}
	}
	r.Leaves = r.leavesOfNext(next)
}

func (r outliner) leavesOfNext(next *sany.Node) (leaves []string) {
	c := r.choiceOf(next, true)
	for _, call := range c.calls {
		isOnly := len(c.calls) == 1 && !c.hasOthers && len(call.Operands()) == 0
		leaves = append(leaves, r.leavesOf(call, nil, isOnly)...)
	}
	if c.hasOthers || len(c.calls) == 0 {
		leaves = append(leaves, r.Next)
	}
	return lists.Unique(leaves)
}

// leavesOf returns the leaves below a call. For example, Receive(n) == \E m \in msgs : Grant(n, m)
// only chooses, so its leaf is Grant. Ask(n) == Send([src |-> n]) is a leaf itself.
func (r outliner) leavesOf(call *sany.Node, above []*sany.Node, isTop bool) (leaves []string) {
	callee, itself := r.callee(call), []string{r.tree.Operator(call).Name()}
	if slices.Contains(above, callee) || slices.Contains(r.inputs, itself[0]) {
		return itself
	}
	c := r.choiceOf(callee.Body(), isTop)
	if c.hasOthers {
		return itself
	}
	for _, inner := range c.calls {
		leaves = append(leaves, r.leavesOf(inner, append(above, callee), false)...)
	}
	leaves = lists.Unique(leaves)
	if len(leaves) == 1 && slices.Contains(r.inputs, leaves[0]) {
		return leaves
	}
	if len(leaves) == 0 || len(leaves) == 1 && (!c.binds || r.helpers[leaves[0]]) {
		return itself
	}
	return leaves
}
