package prove

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Inference builds its formulas as expressions, like those that SANY has parsed. The translator
// then gives them their meaning, and this file their text. The text is parsed and proved
// afterwards, so a mistake here can lose a proof, but cannot make a false one.

func operation(name string, args ...*expr) *expr {
	return &expr{kind: kindBuiltIn, name: name, args: args}
}

func numeral(n int) *expr { return &expr{kind: kindNumber, name: strconv.Itoa(n)} }

// quantified returns \A v \in set : body, or the same with \E.
func quantified(operator string, v, set, body *expr) *expr {
	x := operation(operator, body)
	x.bindings = []binding{{id: v.id, name: v.name, to: set}}
	return x
}

// joined returns the conjunction or disjunction of one or more formulas.
func joined(operator string, parts []*expr) *expr {
	if len(parts) == 1 {
		return parts[0]
	}
	return operation(operator, parts...)
}

// substitution replaces parameters, bound variables and LET definitions, by their numbers.
type substitution map[string]*expr

// apply returns a copy of x with the replacements.
func (s substitution) apply(x *expr) *expr {
	if x == nil {
		return nil
	}
	if replacement := s[x.id]; replacement != nil && len(x.args) == 0 {
		return replacement
	}
	changed := *x
	changed.args, changed.bindings = lists.Map(x.args, s.apply), slices.Clone(x.bindings)
	for i, b := range x.bindings {
		changed.bindings[i].to = s.apply(b.to)
	}
	return &changed
}

// How tightly a form binds. A part needs parentheses unless it binds more tightly than its place.
const (
	levelAtom       = iota // f[x], Op(a), {a, b}
	levelArithmetic        // a + b, A \cup B
	levelComparison        // a = b, a \in S
	levelJunction          // a /\ b
	levelImplies           // a => b
	levelOpen              // \A x \in S : p, which reaches as far as it can
	levelAny               // A place between brackets.
)

// infix has the level of each infix operator, by SANY's name.
var infix = map[string]int{
	"+": levelArithmetic, "-": levelArithmetic, "*": levelArithmetic, `\div`: levelArithmetic,
	"%": levelArithmetic, "..": levelArithmetic, `\union`: levelArithmetic, `\`: levelArithmetic,
	`\intersect`: levelArithmetic, `\o`: levelArithmetic, "$CartesianProd": levelArithmetic,

	"=": levelComparison, "/=": levelComparison, "<": levelComparison, ">": levelComparison,
	`\leq`: levelComparison, `\geq`: levelComparison, `\in`: levelComparison,
	`\notin`: levelComparison, `\subseteq`: levelComparison,

	`\land`: levelJunction, "$ConjList": levelJunction, `\lor`: levelJunction,
	"$DisjList": levelJunction, "=>": levelImplies, `\equiv`: levelImplies,
}

// spellings has the usual text of the operators for which SANY has another name.
var spellings = map[string]string{
	`\union`: `\cup`, `\intersect`: `\cap`, "$CartesianProd": `\X`, "/=": "#", `\leq`: "<=",
	`\geq`: ">=", `\land`: `/\`, "$ConjList": `/\`, `\lor`: `\/`, "$DisjList": `\/`, `\equiv`: "<=>",
	"$BoundedForall": `\A`, "$BoundedExists": `\E`, "$BoundedChoose": "CHOOSE",
}

// opposites has the negation of each comparison that has one.
var opposites = map[string]string{
	"=": "/=", "/=": "=", `\in`: `\notin`, `\notin`: `\in`, `\leq`: ">", ">": `\leq`, "<": `\geq`,
	`\geq`: "<",
}

// negation returns ~x, in the form that a person would write.
func negation(x *expr) *expr {
	if opposite := opposites[x.name]; opposite != "" && x.kind == kindBuiltIn {
		return operation(opposite, x.args...)
	}
	return operation(`\lnot`, x)
}

// writer writes expressions for the end of a proof module. It refuses an expression that cannot
// stand there, such as one with a free variable or with a name that is local to another module.
type writer struct {
	module *Module
	// bound has the variables that are in scope, with the names that the text gives them.
	bound []binding
}

// text returns x for a place of some level.
func (w writer) text(x *expr, place int) string {
	text, level := w.form(x)
	if level >= place && level != levelAtom {
		return "(" + text + ")"
	}
	return text
}

func (w writer) list(all []*expr) string {
	return lists.Join(all, ", ", func(x *expr) string { return w.text(x, levelAny) })
}

func (w writer) form(x *expr) (text string, level int) {
	switch x.kind {
	case kindNumber:
		return x.name, levelAtom
	case kindString:
		return strconv.Quote(x.name), levelAtom
	case kindBuiltIn:
		return w.builtIn(x)
	case kindParameter:
		i := slices.IndexFunc(w.bound, func(b binding) bool { return b.id == x.id })
		if i >= 0 && len(x.args) == 0 {
			return w.bound[i].name, levelAtom
		}
	case kindDefined, kindDeclared:
		if w.module.owns(x) {
			return w.call(x), levelAtom
		}
	}
	x.refuse("%s cannot be written in the proof module", x.name)
	return "", 0
}

func (w writer) call(x *expr) string {
	if len(x.args) == 0 {
		return x.name
	}
	return x.name + "(" + w.list(x.args) + ")"
}

func (w writer) builtIn(x *expr) (text string, level int) {
	// An operator of a standard module has a body, and the proof module must extend that module.
	isMissing := w.module.tree.Entry(x.id).IsDefinition() && w.module.symbols[x.name] == ""
	sign := cmp.Or(spellings[x.name], x.name)
	switch level := infix[x.name]; {
	case isMissing:
	case level != levelAtom:
		part := func(arg *expr) string { return w.text(arg, level) }
		if sign != ".." {
			sign = " " + sign + " "
		}
		return lists.Join(x.args, sign, part), level
	case x.is(`\lnot`):
		return "~" + w.text(x.args[0], levelAtom), levelComparison
	case x.is("-."):
		return "-" + w.text(x.args[0], levelAtom), levelArithmetic
	case x.is("SUBSET", "UNION", "DOMAIN"):
		return x.name + " " + w.text(x.args[0], levelAtom), levelArithmetic
	case x.is("$BoundedForall", "$BoundedExists", "$BoundedChoose"):
		inner, head := w.bind(x.bindings)
		return sign + " " + head + " : " + inner.text(x.args[0], levelAny), levelOpen
	case x.is("$IfThenElse"):
		return "IF " + w.text(x.args[0], levelOpen) + " THEN " + w.text(x.args[1], levelOpen) +
			" ELSE " + w.text(x.args[2], levelOpen), levelOpen
	default:
		return w.bracketed(x), levelAtom
	}
	x.refuse("the proof module does not know %s", x.name)
	return "", 0
}

// bracketed writes the forms that never need parentheses.
func (w writer) bracketed(x *expr) string {
	switch x.name {
	case "$FcnApply":
		return w.text(x.args[0], levelAtom) + "[" + w.text(x.args[1], levelAny) + "]"
	case "$RcdSelect":
		return w.text(x.args[0], levelAtom) + "." + x.args[1].name
	case "$Tuple":
		return "<<" + w.list(x.args) + ">>"
	case "$SetEnumerate":
		return "{" + w.list(x.args) + "}"
	case "$RcdConstructor":
		return "[" + lists.Join(x.args, ", ", func(pair *expr) string {
			return pair.args[0].name + " |-> " + w.text(pair.args[1], levelAny)
		}) + "]"
	case "$SubsetOf":
		inner, head := w.bind(x.bindings)
		return "{" + head + " : " + inner.text(x.args[0], levelAny) + "}"
	case "$SetOfAll":
		inner, head := w.bind(x.bindings)
		return "{" + inner.text(x.args[0], levelComparison) + " : " + head + "}"
	case "TRUE", "FALSE", "BOOLEAN", "Nat", "Int", "Cardinality", "Len", "Head", "Tail", "Append",
		"SubSeq":
		return w.call(x)
	}
	x.refuse("%s cannot be written in the proof module", x.name)
	return ""
}

// bind gives each variable a name that is free, and returns a text such as a, b \in Node.
func (w writer) bind(bindings []binding) (inner writer, head string) {
	inner = w
	for i, b := range bindings {
		if b.parts != nil {
			b.to.refuse("a tuple of bound variables cannot be written in the proof module")
		}
		b.name = inner.freeName(b.name)
		inner.bound = append(slices.Clone(inner.bound), b)
		head += b.name
		if i+1 == len(bindings) || bindings[i+1].to != b.to {
			head += ` \in ` + w.text(b.to, levelComparison)
		}
		head += ", "
	}
	return inner, strings.TrimSuffix(head, ", ")
}

// freeName returns n, or else n2, n3 and so on. TLA+ does not let a name hide another.
func (w writer) freeName(wanted string) string {
	name := wanted
	isBound := func(b binding) bool { return b.name == name }
	for i := 2; w.module.symbols[name] != "" || slices.ContainsFunc(w.bound, isBound); i++ {
		name = wanted + strconv.Itoa(i)
	}
	return name
}
