package guards

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Site is an expression in a module.
type Site struct {
	*sany.Node
	// In names the definition that has the expression.
	In string
}

// Premise is the P of P => Q or P ~> Q, where a property asserts that formula.
type Premise struct {
	Site
	// Property is the name in the cfg, and Conclusion is Q.
	Property   string
	Conclusion *sany.Node
	// Outer is the premise within whose conclusion this one stands, or nil.
	Outer *Premise
	// IsInitial says that the property asks about the premise in the first state only.
	IsInitial bool
	// HasSubscript says that the premise stands in the A of [A]_v.
	HasSubscript bool
}

// Found is what a cfg uses of its modules. Each list is in the order of the text.
type Found struct {
	// Guards are the conjuncts of actions that say nothing about the next state.
	Guards []Site
	// Read has the guards that a property reads, as through ENABLED. To drop one would change the
	// property too. TestsOfPC has those by which a process tests its own label, as in
	// pc[self] = "l". Neither kind is in Guards.
	Read, TestsOfPC []Site
	Premises        []*Premise
	// Empty has the comparisons that make an invariant true in any case.
	Empty []Empty
	// TypeInvariants has the names in the cfg that are invariants of types. TypeConjuncts has the
	// calls of such invariants that are conjuncts of other properties.
	TypeInvariants []string
	TypeConjuncts  []*sany.Node
	// belowEnabled has what the specification itself reads through ENABLED.
	belowEnabled map[sany.Place]bool
}

// OnlyAddsSteps reports whether the specification keeps all its steps without a guard. It may not
// if another action asks whether that guard's action is enabled.
func (f Found) OnlyAddsSteps(guard *sany.Node) bool { return !f.belowEnabled[guard.Place()] }

// typeName matches TypeOK, TypeInvariant and their like. Only its name marks such an invariant.
var typeName = regexp.MustCompile(`Type|TYPE|(^|_)type`)

type finder struct {
	Found
	tree     *sany.Tree
	replaced map[*sany.Node]*sany.Node
	// inSpec and inProperties have all that the specification and the properties use.
	inSpec, inProperties map[sany.Place]bool
	// entered has the bodies of the definitions that the current walk has entered.
	entered map[sany.Place]bool
	// primed has the parameters for which some call passes an action or a primed expression.
	primed map[*sany.Node]bool
	// step is the outermost conjunction of an action that the current definition has entered, or nil.
	step *sany.Node
}

// Find reads the syntax tree of a module for a cfg.
func Find(tree *sany.Tree, module string, config tlccfg.Config) Found {
	f := &finder{
		tree: tree, replaced: config.Replaced(tree, module),
		entered: map[sany.Place]bool{}, primed: map[*sany.Node]bool{},
	}
	properties := config.Roots(tree, module, tlccfg.Invariant, tlccfg.Property)
	f.inProperties = f.placesBelow(properties)
	specification := config.Roots(tree, module, "SPECIFICATION", "INIT", "NEXT")
	f.inSpec = f.placesBelow(specification)
	isTest := func(n *sany.Node) bool { return tree.Operator(n).Standard() == "ENABLED" }
	f.belowEnabled = f.placesBelow(lists.Filter(tree.Below(specification...), isTest))
	for _, root := range config.Roots(tree, module, "SPECIFICATION", "NEXT") {
		f.enter(root, f.behaviour)
	}
	for _, root := range properties {
		clear(f.entered)
		isInitial := !slices.Contains(config.Names(tlccfg.Invariant), root.Name())
		f.claimOf(root, Premise{Property: root.Name(), IsInitial: isInitial})
		clear(f.entered)
		if isTypeInvariant(root) {
			f.TypeInvariants = append(f.TypeInvariants, root.Name())
		} else {
			f.enter(root, f.types)
		}
	}
	f.Empty = f.emptyClaims(config, module)
	slices.SortStableFunc(f.Guards, func(a, b Site) int {
		s, t := a.Span(), b.Span()
		return cmp.Or(cmp.Compare(a.Module(), b.Module()), s.Line-t.Line, s.Column-t.Column)
	})
	return f.Found
}

// placesBelow returns all that some definitions use, also through the replacements of the cfg.
func (f *finder) placesBelow(roots []*sany.Node) map[sany.Place]bool {
	places := map[sany.Place]bool{}
	for i := 0; i < len(roots); i++ {
		for _, n := range f.tree.Below(roots[i]) {
			places[n.Place()] = true
			if other := f.replaced[f.tree.Operator(n)]; other != nil && !slices.Contains(roots, other) {
				roots = append(roots, other)
			}
		}
	}
	return places
}

// enter visits the body of a definition once, or that of its replacement in the cfg.
func (f *finder) enter(definition *sany.Node, visit func(body *sany.Node, in string)) {
	if d := f.meaningOf(definition); d.IsDefinition() && !f.entered[d.Body().Place()] {
		f.entered[d.Body().Place()] = true
		outer := f.step
		f.step = nil
		visit(d.Body(), d.Name())
		f.step = outer
	}
}

// meaningOf returns the entry that TLC uses for an operator. It is empty if that is no text.
func (f *finder) meaningOf(operator *sany.Node) *sany.Node {
	if other, isReplaced := f.replaced[operator]; isReplaced {
		operator = other
	}
	if operator == nil || operator.Standard() != "" {
		return &sany.Node{}
	}
	return operator
}

// open returns the expression within any LET and label, and the name of its standard operator.
func (f *finder) open(n *sany.Node) (*sany.Node, string) {
	for n.Tag() == "LetInNode" || n.Tag() == "LabelNode" {
		n = n.Body()
	}
	operator := f.tree.Operator(n).Standard()
	if operator == "$ConjList" {
		operator = `\land`
	}
	return n, operator
}

// behaviour looks for the next-state relation in a formula of the specification.
func (f *finder) behaviour(n *sany.Node, in string) {
	switch n, operator := f.open(n); {
	case operator == "$SquareAct":
		f.action(n.Operands()[0], in)
	case n.IsAction():
		f.action(n, in)
	case !n.IsTemporal():
	case operator == "":
		f.enter(f.tree.Operator(n), f.behaviour)
	case operator == `\land`, operator == "[]":
		for _, x := range n.Operands() {
			f.behaviour(x, in)
		}
	}
}

// isAction reports whether an expression can speak of the next state. In Set(v) == v = 1, it does
// so if the call is Set(x').
func (f *finder) isAction(n *sany.Node) bool {
	operator := f.tree.Operator(n)
	if n.IsAction() || f.primed[operator] || f.replaced[operator] != nil &&
		f.replaced[operator].IsAction() {
		return true
	}
	return operator.Standard() != "ENABLED" && slices.ContainsFunc(n.Children, f.isAction)
}

func (f *finder) action(n *sany.Node, in string) {
	n, operator := f.open(n)
	if !f.isAction(n) {
		return
	}
	operands := n.Operands()
	switch operator {
	case `\land`:
		outer := f.step
		f.step = cmp.Or(outer, n)
		f.guard(n, in)
		f.step = outer
		return
	case "$DisjList", `\lor`, "$BoundedExists", "$BoundedForall", "$Case":
	case "$IfThenElse", "$Pair", "=>":
		operands = operands[1:]
	case "":
		for i, param := range f.meaningOf(f.tree.Operator(n)).Find("params").Children {
			if i < len(operands) && f.isAction(operands[i]) {
				f.primed[f.tree.Entry(param.Find("FormalParamNodeRef").ID())] = true
			}
		}
		f.enter(f.tree.Operator(n), f.action)
	default:
		return
	}
	for _, x := range operands {
		f.action(x, in)
	}
}

// guard takes a conjunct of an action. It splits one that has conjuncts of its own, also under \E.
func (f *finder) guard(n *sany.Node, in string) {
	inner, operator := f.open(n)
	for operator == "$BoundedExists" {
		inner, operator = f.open(inner.Operands()[0])
	}
	switch site := (Site{n, in}); {
	case operator == `\land`:
		for _, x := range inner.Operands() {
			f.guard(x, in)
		}
	case f.isAction(n):
		f.action(n, in)
	case slices.Contains([]string{"TRUE", "Assert", "Print", "PrintT"}, operator):
	case f.testsOwnLabel(n):
		f.TestsOfPC = append(f.TestsOfPC, site)
	case f.inProperties[n.Place()]:
		f.Read = append(f.Read, site)
	default:
		f.Guards = append(f.Guards, site)
	}
}

func (f *finder) claimOf(definition *sany.Node, p Premise) {
	f.enter(definition, func(body *sany.Node, in string) {
		p.In = in
		f.claim(body, p)
	})
}

// claim collects the premises in a formula that a property asserts. p has what they share.
func (f *finder) claim(n *sany.Node, p Premise) {
	n, operator := f.open(n)
	switch x := n.Operands(); operator {
	case "=>", "~>":
		if f.inSpec[n.Place()] {
			return
		}
		if !x[0].IsTemporal() {
			own := p
			own.Node, own.Conclusion, own.IsInitial = x[0], x[1], p.IsInitial && operator == "=>"
			f.Premises, p.Outer = append(f.Premises, &own), &own
		}
		if operator == "=>" { // P ~> Q asserts Q in no particular state.
			f.claim(x[1], p)
		}
	case "[]":
		p.IsInitial = false
		f.claim(x[0], p)
	case "$SquareAct":
		p.HasSubscript = true
		f.claim(x[0], p)
	case "$BoundedForall":
		f.claim(x[0], p)
	case `\land`:
		for _, conjunct := range x {
			f.claim(conjunct, p)
		}
	case "":
		f.claimOf(f.tree.Operator(n), p)
	}
}

func isTypeInvariant(d *sany.Node) bool {
	return d.IsDefinition() && typeName.MatchString(d.Name()) && len(d.Find("params").Children) == 0
}

// types collects the invariants of types among the conjuncts of a property.
func (f *finder) types(n *sany.Node, in string) {
	switch n, operator := f.open(n); {
	case operator == `\land`, operator == "[]":
		for _, x := range n.Operands() {
			f.types(x, in)
		}
	case operator != "", f.inSpec[n.Place()]:
	case !isTypeInvariant(f.tree.Operator(n)):
		f.enter(f.tree.Operator(n), f.types)
	case !slices.Contains(f.TypeConjuncts, n):
		f.TypeConjuncts = append(f.TypeConjuncts, n)
	}
}
