package stepper

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/steplog"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/tlc"
)

// Outline is the names of a specification. Its vocabulary has every action that the next-state
// relation calls, at any depth.
type Outline struct {
	steplog.Vocabulary
	// Next is the name of the next-state relation.
	Next string
	// Leaves lists the actions among which the next-state relation finally chooses. Coverage is
	// counted in them. It ends with Next if that relation has a branch without a name.
	Leaves []string
}

// LeavesAmong returns the leaves that a step with these calls has taken.
func (o *Outline) LeavesAmong(calls []string) []string {
	taken := lists.Filter(o.Leaves, func(leaf string) bool {
		return leaf != o.Next && slices.Contains(calls, leaf)
	})
	if len(taken) == 0 && slices.Contains(o.Leaves, o.Next) {
		return []string{o.Next}
	}
	return taken
}

// ReadOutline has SANY parse a specification. A mistake in a module is a *[tlc.RunError].
func ReadOutline(ctx context.Context, tools *tlc.Tools, spec *Spec) (*Outline, error) {
	job := tlc.Job{Files: spec.Modules, Module: spec.Module, ClassPath: spec.ClassPath}
	text, err := tools.Export(ctx, job)
	if err != nil && strings.Contains(err.Error(), "Cannot find source file") {
		return nil, fmt.Errorf("%w Name the folder or jar that has it with --library", err)
	} else if err != nil {
		return nil, err
	}
	tree, err := sany.Read(text)
	if err != nil {
		return nil, err
	}
	r := outliner{
		Outline: &Outline{}, tree: tree, symbols: tree.Symbols(spec.Module),
		replacements: map[string]string{}, entered: map[*sany.Node][]string{},
	}
	for _, k := range spec.Config.Constants() {
		if strings.HasPrefix(k.Value, "<-") {
			r.replacements[k.Name] = strings.TrimSpace(k.Value[strings.LastIndexAny(k.Value, "-]")+1:])
		}
	}
	r.Initial = spec.Config.Names("INIT")
	next := r.findNext(spec)
	if next == nil {
		return nil, fmt.Errorf("module %s: found no next-state relation; the cfg needs INIT and NEXT, "+
			`or a SPECIFICATION of the form Init /\ [][Next]_vars, and the module must define them`,
			spec.Module)
	}
	r.Actions, r.Choices = map[string][]string{r.Next: nil}, map[string][]string{}
	r.Choices[r.Next] = r.addActions(next)
	r.addLeaves(next)
	r.addState()
	return r.Outline, nil
}

// The levels of expressions in SANY's tree.
const (
	levelState  = "1"
	levelAction = "2"
)

func level(n *sany.Node) string { return n.Find("level").Text }

// outliner fills an outline. Syntax.java follows the same forms of Next.
type outliner struct {
	*Outline
	tree *sany.Tree
	// symbols has the entry of each name that the root module can use.
	symbols map[string]string
	// replacements has the definition by which the cfg replaces a name.
	replacements map[string]string
	// entered has the definitions whose actions have been added, with the names that each binds.
	entered map[*sany.Node][]string
}

// definition returns the definition that a name of the root module stands for.
func (r outliner) definition(name string) *sany.Node {
	if other := r.replacements[name]; other != "" {
		name = other
	}
	return r.tree.Entry(r.symbols[name])
}

// callee returns the definition that an expression calls, or nil.
func (r outliner) callee(x *sany.Node) *sany.Node {
	switch operator := r.tree.Operator(x); {
	case x.Tag() != "OpApplNode" || !operator.IsDefinition() || operator.Standard() != "":
		return nil
	case r.replacements[operator.Name()] != "":
		return r.definition(operator.Name())
	default:
		return operator
	}
}

// findNext returns the formula of the next-state relation, and notes its name.
func (r outliner) findNext(spec *Spec) (next *sany.Node) {
	for _, name := range spec.Config.Names("NEXT") {
		r.Next = name
		if r.definition(name).IsDefinition() {
			return r.definition(name).Body()
		}
	}
	var visit func(x *sany.Node)
	visit = func(x *sany.Node) {
		operator, operands, callee := r.tree.Operator(x).Name(), x.Operands(), r.callee(x)
		switch {
		case callee != nil && level(x) == levelState:
			r.Initial = append(r.Initial, operator)
		case callee != nil && level(x) > levelAction:
			visit(callee.Body())
		case operator == "[]" && r.tree.Operator(operands[0]).Name() == "$SquareAct" && next == nil:
			next = operands[0].Operands()[0]
		case isConjunction(operator), x.Tag() == "LetInNode":
			for _, part := range slices.Concat(operands, x.Find("body").Children) {
				visit(part)
			}
		}
	}
	for _, name := range spec.Config.Names("SPECIFICATION") {
		visit(r.definition(name).Body())
	}
	r.Next = "Next"
	if next != nil && r.callee(next) != nil && len(next.Operands()) == 0 {
		r.Next = r.tree.Operator(next).Name()
		return r.callee(next).Body()
	}
	if _, taken := r.symbols[r.Next]; taken {
		r.Next = "NextStep" // The relation has no name, and Next is only a part of it.
	}
	return next
}

func isConjunction(operator string) bool { return operator == "$ConjList" || operator == `\land` }

// parts returns the action formulas directly below a conjunction, a choice or a LET. For any other
// formula, ok is false.
func (r outliner) parts(x *sany.Node) (parts []*sany.Node, ok bool) {
	switch x.Tag() {
	case "LetInNode", "LabelNode", "SubstInNode":
		return []*sany.Node{x.Find("body", "*")}, true
	}
	switch operands := x.Operands(); r.tree.Operator(x).Name() {
	case "$ConjList", `\land`, "$DisjList", `\lor`, "$BoundedExists":
		parts = operands
	case "$IfThenElse":
		parts = operands[1:]
	case "$Case":
		parts = lists.Map(operands, func(arm *sany.Node) *sany.Node { return arm.Find("operands", "*") })
	default:
		return nil, false
	}
	return lists.Filter(parts, func(part *sany.Node) bool { return level(part) == levelAction }), true
}

// addActions adds every action that a formula can call. It returns the names that the formula and
// those actions bind with \E.
func (r outliner) addActions(x *sany.Node) (bound []string) {
	if callee := r.callee(x); callee != nil && level(x) == levelAction {
		if _, isEntered := r.entered[callee]; !isEntered {
			r.entered[callee] = nil // This ends a recursion.
			r.entered[callee] = r.addActions(callee.Body())
		}
		operator := r.tree.Operator(x)
		if _, known := r.Actions[operator.Name()]; !known {
			r.Actions[operator.Name()] = r.namesIn(operator.Find("params"))
			r.Choices[operator.Name()] = r.entered[callee]
		}
		return r.entered[callee]
	}
	parts, ok := r.parts(x)
	if ok {
		bound = r.namesIn(x.Find("boundSymbols"))
	}
	for _, part := range parts {
		bound = append(bound, r.addActions(part)...)
	}
	return lists.Unique(bound)
}

// namesIn returns the names in a list of parameters or of bound variables.
func (r outliner) namesIn(list *sany.Node) (names []string) {
	for _, group := range list.Children {
		for _, ref := range group.Children {
			if ref.Tag() == "FormalParamNodeRef" {
				names = append(names, r.tree.Entry(ref.ID()).Name())
			}
		}
	}
	return names
}

// choice is what a formula chooses among.
type choice struct {
	// calls lists the branches that are calls of actions.
	calls []*sany.Node
	// hasOthers is set if a branch assigns variables itself, or combines several actions.
	hasOthers bool
	// binds is set if the formula chooses arguments with \E, and has no guard.
	binds bool
}

func (r outliner) choiceOf(x *sany.Node) (c choice) {
	parts, ok := r.parts(x)
	operator := r.tree.Operator(x).Name()
	if r.callee(x) != nil && level(x) == levelAction {
		return choice{calls: []*sany.Node{x}}
	}
	if isConjunction(operator) {
		parts = lists.Filter(parts, func(part *sany.Node) bool {
			return r.tree.Operator(part).Name() != "UNCHANGED"
		})
	}
	if !ok || isConjunction(operator) && len(parts) != 1 {
		return choice{hasOthers: true}
	}
	for _, part := range parts {
		inner := r.choiceOf(part)
		c.calls = append(c.calls, inner.calls...)
		c.hasOthers = c.hasOthers || inner.hasOthers
		c.binds = c.binds || inner.binds
	}
	c.binds = (c.binds || operator == "$BoundedExists") && !isConjunction(operator)
	return c
}

func (r outliner) addLeaves(next *sany.Node) {
	c := r.choiceOf(next)
	for _, call := range c.calls {
		r.Leaves = append(r.Leaves, r.leavesOf(call, nil)...)
	}
	if c.hasOthers || len(c.calls) == 0 {
		r.Leaves = append(r.Leaves, r.Next)
	}
	r.Leaves = lists.Unique(r.Leaves)
}

// leavesOf returns the leaves below a call. For example, Receive(n) == \E m \in msgs : Grant(n, m)
// only chooses, so its leaf is Grant. Ask(n) == Send([src |-> n]) is a leaf itself.
func (r outliner) leavesOf(call *sany.Node, above []*sany.Node) (leaves []string) {
	callee, itself := r.callee(call), []string{r.tree.Operator(call).Name()}
	c := r.choiceOf(callee.Body())
	if c.hasOthers || slices.Contains(above, callee) {
		return itself
	}
	for _, inner := range c.calls {
		leaves = append(leaves, r.leavesOf(inner, append(above, callee))...)
	}
	if len(lists.Unique(leaves)) < 2 && !c.binds || len(leaves) == 0 {
		return itself
	}
	return leaves
}

// addState adds the variables and the state functions.
func (r outliner) addState() {
	for _, name := range slices.Sorted(maps.Keys(r.symbols)) {
		switch entry := r.tree.Entry(r.symbols[name]); {
		case entry.IsVariable():
			r.Variables = append(r.Variables, name)
		case entry.IsDefinition() && level(entry) == levelState && entry.Find("arity").Text == "0":
			r.Functions = append(r.Functions, name)
		}
	}
}
