package eval

import (
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
)

// The names of the expressions that apply no operator.
const (
	opNumber   = "NumeralNode"
	opString   = "StringNode"
	opLet      = "LetInNode"
	opInstance = "SubstInNode"
	// opSymbol uses a definition, a constant, a variable, a parameter or @.
	opSymbol = "symbol"
	// opOperator passes a definition or a LAMBDA as an argument.
	opOperator = "OpArgNode"
)

// level says what an expression depends on, apart from its parameters.
type level uint8

const (
	constantLevel level = iota
	stateLevel
	actionLevel
)

// node is an expression.
type node struct {
	// op is one of the constants above, or SANY's name for a built-in operator.
	op string
	// evaluate computes the value of such an expression.
	evaluate form
	// text is the content of a string.
	text string
	// number is the value of a numeral.
	number int
	// symbol is what opSymbol and opOperator name.
	symbol *symbol
	// args are the operands. A quantifier, a LET and an instance have their body here.
	args []*node
	// binders are the bound variables with their sets, the definitions of a LET with their bodies,
	// or the substitutions of an instance.
	binders []binder
	// level is the highest one of any part.
	level level
	// where is the file and the line.
	where string
}

// binder pairs a symbol with an expression.
type binder struct {
	symbol *symbol
	to     *node
}

// symbol is anything that has a name. SANY has resolved the names, so equal names do not clash.
type symbol struct {
	// name is its name.
	name string
	// params are the parameters of a definition.
	params []*symbol
	// body is the right side of a definition, and nil for other symbols.
	body *node
	// variable is the index of a variable in a [State], and -1 for other symbols.
	variable int
}

// oldValue is the symbol @ within an EXCEPT.
var oldValue = &symbol{name: "@", variable: -1}

// Module is a parsed module. It is immutable, so machines can share it.
type Module struct {
	// symbols has the top-level definitions and declarations, by name.
	symbols map[string]*symbol
	// variables has the names of the variables, in the order of a [State].
	variables []string
}

// reader converts SANY's tree.
type reader struct {
	*Module

	tree *sany.Tree
	// known has the symbols that were met so far, by SANY's number.
	known map[string]*symbol
}

// Parse reads a module from the output of SANY's XML exporter.
func Parse(name string, xml []byte) (*Module, error) {
	tree, err := sany.Read(xml)
	if err != nil {
		return nil, err
	}
	r := reader{&Module{symbols: map[string]*symbol{}}, tree, map[string]*symbol{}}
	for name, id := range tree.Symbols(name) {
		r.symbols[name] = r.symbol(id)
	}
	return r.Module, nil
}

// Defines reports whether the module has a definition or a declaration of that name.
func (m *Module) Defines(name string) bool { return m.symbols[name] != nil }

// Variables returns the names of the variables, in the order of a [State].
func (m *Module) Variables() []string { return m.variables }

func (r reader) symbol(id string) *symbol {
	if s := r.known[id]; s != nil {
		return s
	}
	entry := r.tree.Entry(id)
	s := &symbol{name: entry.Name(), variable: -1}
	r.known[id] = s
	switch {
	case entry.IsVariable():
		s.variable = len(r.variables)
		r.variables = append(r.variables, s.name)
	case entry.IsDefinition() && entry.Standard() == "":
		for _, param := range entry.Find("params").Children {
			s.params = append(s.params, r.symbol(param.Find("FormalParamNodeRef").ID()))
		}
		s.body = r.node(entry.Find("body", "*"))
	}
	return s
}

func (r reader) node(x *sany.Node) *node {
	n := &node{op: x.Tag(), where: x.Where()}
	switch n.op {
	case opNumber:
		// On overflow this gives the largest int, which Int refuses.
		n.number, _ = strconv.Atoi(strings.TrimSpace(x.Find("IntValue").Text))
	case opString:
		n.text = x.Find("StringValue").Text
	case "AtNode":
		n.op, n.symbol = opSymbol, oldValue
	case opLet, opInstance:
		for _, ref := range x.Find("opDefs").Children {
			local := r.symbol(ref.ID())
			n.binders = append(n.binders, binder{local, local.body})
		}
		for _, s := range x.Find("substs").Children {
			n.binders = append(n.binders, binder{r.symbol(s.Children[0].ID()), r.node(s.Find("*"))})
		}
		n.args = []*node{r.node(x.Find("body", "*"))}
	case opOperator:
		n.symbol = r.symbol(x.Find("argument", "*").ID())
	case "OpApplNode":
		r.application(n, x)
	}
	n.level, n.evaluate = levelOf(n), formOf(n.op)
	return n
}

// application reads an operator with its operands and bound variables.
func (r reader) application(n *node, x *sany.Node) {
	id := x.Find("operator", "*").ID()
	n.op = r.tree.Entry(id).Standard()
	if n.op == "" {
		n.op, n.symbol = opSymbol, r.symbol(id)
		if r.tree.Entry(id).IsDefinition() && n.symbol.body == nil { // The reader is still within it.
			n.op = "recursion"
		}
	}
	for _, operand := range x.Operands() {
		n.args = append(n.args, r.node(operand))
	}
	for _, bound := range x.Find("boundSymbols").Children {
		isTuple := func(child *sany.Node) bool { return child.Tag() == "tuple" }
		if bound.Tag() != "bound" || slices.ContainsFunc(bound.Children, isTuple) {
			n.op = "a bound tuple, or a variable without a set,"
			return
		}
		set := r.node(bound.Find("*"))
		for _, ref := range bound.Children[:len(bound.Children)-1] {
			n.binders = append(n.binders, binder{r.symbol(ref.ID()), set})
		}
	}
}

func levelOf(n *node) (highest level) {
	switch {
	case n.op == "'" || n.op == "UNCHANGED":
		return actionLevel
	case n.symbol == nil:
	case n.symbol.variable >= 0:
		return stateLevel
	case n.symbol.body != nil:
		highest = n.symbol.body.level
	}
	for _, arg := range n.args {
		highest = max(highest, arg.level)
	}
	for _, b := range n.binders {
		if b.to != nil {
			highest = max(highest, b.to.level)
		}
	}
	return highest
}
