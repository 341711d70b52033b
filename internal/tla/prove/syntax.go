package prove

import (
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file turns SANY's tree into the small type [expr], which the rest of the prover reads. It
// gives no expression a meaning. For example, \A n \in Nodes : Safe(n) becomes the built-in
// operator $BoundedForall, with one binding for n and one argument that calls Safe.
//
// Each use of a name keeps SANY's number for its symbol. Two bound variables that are both called n
// thus stay apart, and the prover never resolves a name itself.

// The kinds of expressions.
const (
	kindNumber    = "number"
	kindString    = "string"
	kindBuiltIn   = "built-in"  // An operator of TLA+ or of a standard module.
	kindDefined   = "defined"   // A call of a definition.
	kindDeclared  = "declared"  // A constant or a variable.
	kindParameter = "parameter" // A parameter, a bound variable or @.
	kindLet       = "let"       // Its argument, with local definitions.
	kindInstance  = "instance"  // Its argument, with the substitutions of an INSTANCE.
	kindOperator  = "operator"  // A definition or a LAMBDA that is passed as an argument.
)

// expr is an expression as SANY, the parser of TLC, has resolved it.
type expr struct {
	// kind is one of the constants above.
	kind string
	// name is the name of an operator, or the text of a literal.
	name string
	// id is SANY's number for the symbol that name refers to.
	id string
	// where is the file and the line, for messages.
	where string
	// args are the operands. The body of a quantifier is its only operand.
	args []*expr
	// bindings are the bound variables with their sets, or the substitutions of an INSTANCE.
	bindings []binding
	// locals are the definitions of a LET.
	locals []*definition
	// def is the definition that is called, if the kind is kindDefined.
	def *definition
	// isVariable tells a variable from a constant, if the kind is kindDeclared.
	isVariable bool
	// source is the expression in SANY's tree. It is nil for one that the prover has made.
	source *sany.Node
}

// binding is x \in S in a quantifier, or x <- e in an INSTANCE.
type binding struct {
	// id is SANY's number for x, and name is its text.
	id, name string
	// to is S or e. It is nil for a bound variable without a set.
	to *expr
	// parts has the variables of a tuple such as <<a, b>> \in S. The binding then has no id.
	parts []binding
}

// definition is an operator that a module or a LET defines.
type definition struct {
	// id is SANY's number for the operator, and name is its text.
	id, name string
	// params has SANY's number for each parameter.
	params []string
	// body is the right side of ==. It is nil while the reader is still within it.
	body *expr
	// recursive is true if the body calls the definition, directly or not.
	recursive bool
	// source is the definition in SANY's tree, which has its place in the text. It is an empty node
	// for a definition that inference has made.
	source *sany.Node
}

// reader turns SANY's tree into expressions.
type reader struct {
	// tree is the input.
	tree *sany.Tree
	// definitions has those that were met so far, by SANY's number.
	definitions map[string]*definition
}

// definition reads a definition once. It finds recursion by meeting a definition whose body is not
// complete yet.
func (r reader) definition(id string) *definition {
	if r.definitions[id] == nil {
		e := r.tree.Entry(id)
		d := &definition{id: id, name: e.Name(), source: e}
		r.definitions[id] = d
		for _, param := range e.Find("params").Children {
			d.params = append(d.params, param.Find("FormalParamNodeRef").ID())
		}
		d.body = r.expr(e.Find("body", "*"))
	} else if r.definitions[id].body == nil {
		r.definitions[id].recursive = true
	}
	return r.definitions[id]
}

// expr reads one expression. A node that the prover does not know becomes a built-in operator
// without a translation, so it is refused if a proof reaches it.
func (r reader) expr(e *sany.Node) *expr {
	x := &expr{where: e.Where(), source: e}
	switch e.Tag() {
	case "NumeralNode":
		x.kind, x.name = kindNumber, strings.TrimSpace(e.Find("IntValue").Text)
	case "StringNode":
		x.kind, x.name = kindString, e.Find("StringValue").Text
	case "AtNode":
		x.kind, x.name, x.id = kindParameter, "@", "@"
	case "LabelNode":
		return r.expr(e.Find("body", "*"))
	case "LetInNode":
		x.kind, x.args = kindLet, []*expr{r.expr(e.Find("body", "*"))}
		for _, ref := range e.Find("opDefs").Children {
			if entry := r.tree.Entry(ref.ID()); entry.IsDefinition() && entry.Standard() == "" {
				x.locals = append(x.locals, r.definition(ref.ID()))
			}
		}
	case "SubstInNode":
		x.kind, x.args = kindInstance, []*expr{r.expr(e.Find("body", "*"))}
		for _, subst := range e.Find("substs").Children {
			id := subst.Children[0].ID()
			x.bindings = append(x.bindings, binding{id: id, to: r.expr(subst.Find("*"))})
		}
	case "OpArgNode":
		r.resolve(x, e.Find("argument", "*").ID())
		x = &expr{kind: kindOperator, name: x.name, where: x.where, args: []*expr{x}}
	case "OpApplNode":
		r.application(x, e)
	default:
		x.kind, x.name = kindBuiltIn, strings.TrimSuffix(e.Tag(), "Node")
	}
	return x
}

// resolve sets the kind and the name of x from the symbol that it uses.
func (r reader) resolve(x *expr, id string) {
	entry := r.tree.Entry(id)
	x.kind, x.id, x.name = kindBuiltIn, id, entry.Name()
	switch {
	case entry.Standard() != "":
		x.name = entry.Standard()
	case entry.Tag() == "FormalParamNode":
		x.kind = kindParameter
	case entry.Tag() == "OpDeclNode":
		x.kind, x.isVariable = kindDeclared, entry.IsVariable()
	case entry.IsDefinition():
		x.kind, x.def = kindDefined, r.definition(id)
	default: // It must not pass for the built-in operator of the same name.
		x.name = "the theorem or assumption " + x.name
	}
}

// application reads an operator with its operands and bound variables. It writes [a \in A, b \in B
// |-> e] as a function of one tuple <<a, b>> \in A \X B, which is what TLA+ defines it to be.
func (r reader) application(x *expr, e *sany.Node) {
	r.resolve(x, e.Find("operator", "*").ID())
	for _, operand := range e.Operands() {
		x.args = append(x.args, r.expr(operand))
	}
	for _, bound := range e.Find("boundSymbols").Children {
		var set *expr
		refs := bound.Children
		if bound.Tag() == "bound" {
			set, refs = r.expr(bound.Find("*")), refs[:len(refs)-1]
		}
		var variables []binding
		for _, ref := range refs {
			if ref.Tag() != "tuple" {
				name := r.tree.Entry(ref.ID()).Name()
				variables = append(variables, binding{id: ref.ID(), name: name, to: set})
			}
		}
		if len(variables) < len(refs) {
			variables = []binding{tupleOf(variables, set)}
		}
		x.bindings = append(x.bindings, variables...)
	}
	if x.is("$NonRecursiveFcnSpec") {
		x.name = "$FcnConstructor"
	}
	if x.is("$FcnConstructor") && len(x.bindings) > 1 { // Its argument is a tuple.
		sets := lists.Map(x.bindings, func(b binding) *expr { return b.to })
		product := &expr{kind: kindBuiltIn, name: "$CartesianProd", where: x.where, args: sets}
		x.bindings = []binding{tupleOf(x.bindings, product)}
	}
}

// tupleOf returns the binding <<a, b>> \in set.
func tupleOf(parts []binding, set *expr) binding {
	names := lists.Join(parts, ", ", func(b binding) string { return b.name })
	return binding{name: "<<" + names + ">>", to: set, parts: parts}
}

// reaches reports whether a part of x, or of a definition that x uses, matches.
func (x *expr) reaches(match func(*expr) bool) bool {
	seen := map[*expr]bool{nil: true}
	var visit func(x *expr) bool
	visit = func(x *expr) bool {
		if seen[x] {
			return false
		}
		seen[x] = true
		return match(x) || slices.ContainsFunc(x.args, visit) || x.def != nil && visit(x.def.body) ||
			slices.ContainsFunc(x.bindings, func(b binding) bool { return visit(b.to) })
	}
	return visit(x)
}

// call returns a use of a definition without parameters.
func (d *definition) call() *expr {
	return &expr{kind: kindDefined, name: d.name, id: d.id, def: d, where: d.body.where}
}

// is reports whether x applies one of these built-in operators.
func (x *expr) is(names ...string) bool {
	return x.kind == kindBuiltIn && slices.Contains(names, x.name)
}

func (x *expr) isConjunction() bool { return x.is("$ConjList", `\land`) }

func (x *expr) isDisjunction() bool { return x.is("$DisjList", `\lor`) }

// conjuncts returns A, B and C for A /\ (B /\ C). It does not look into definitions.
func (x *expr) conjuncts() (all []*expr) {
	if !x.isConjunction() {
		return []*expr{x}
	}
	for _, arg := range x.args {
		all = append(all, arg.conjuncts()...)
	}
	return all
}
