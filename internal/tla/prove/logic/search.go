package logic

import (
	"cmp"
	"fmt"
	"math/bits"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file asks the solver for values of an expanded formula (finite.go), and reads them back.
// Such a formula has only unknown truth values, numbers and strings. For has0 /\ s0 > 5, the solver
// may answer has0 = TRUE and s0 = 6. [Search.Read] puts those literals into the explicit value of
// the set, which then prints as {6}.

// Search asks a solver for values that make an expanded formula true. It writes numbers and strings
// as short bit vectors, which makes the question one for a SAT solver. A sum can then overflow, so
// the caller must check the answer. [NewIntegerSearch] uses unbounded integers instead.
type Search struct {
	// Script asserts the formula. Request, after the answer sat, prints what Read needs.
	Script, Request string

	// values are the explicit values whose scalars are wanted.
	values []*Expr
	// scalars has the unknown scalars of values, in the order of the request.
	scalars []*Expr
	// texts has the string literals. Each is written as its index.
	texts []*Expr
	// width is the number of bits of a number, or 0 for unbounded integers.
	width int
	// names has the constant that stands for each part of the formula.
	names map[*Expr]string
	// commands has the declarations of those constants.
	commands strings.Builder
}

// bitVectorOps has the signed operators that take the place of those on integers.
var bitVectorOps = map[string]string{
	opAtMost: "bvsle", opPlus: "bvadd", opMinus: "bvsub", opTimes: "bvmul", opDiv: "bvsdiv",
	opMod: "bvsmod",
}

// NewSearch prepares the search. The formula and the values come from [Finite.Expand].
func NewSearch(formula *Expr, values []*Expr) *Search { return newSearch(formula, values, true) }

// NewIntegerSearch is [NewSearch] among all numbers. It is slower, and a formula with a product
// of unknowns may get no answer.
func NewIntegerSearch(formula *Expr, values []*Expr) *Search {
	return newSearch(formula, values, false)
}

func newSearch(formula *Expr, values []*Expr, bitVectors bool) *Search {
	s := &Search{values: values, names: map[*Expr]string{}}
	s.scalars = unknownScalars(values)
	largest := s.survey(append([]*Expr{formula}, s.scalars...))
	if bitVectors { // Two further bits hold the sign and the carry of a sum.
		s.width = min(bits.Len64(max(largest, uint64(len(s.texts)), 7))+2, 64)
	}
	assertion := "(assert " + s.show(formula) + ")\n"
	for _, scalar := range s.scalars {
		s.Request += "(eval " + s.show(scalar) + " :completion true)\n"
	}
	s.Script = s.commands.String() + assertion
	return s
}

// unknownScalars returns the parts of explicit values that are neither compound nor literal.
func unknownScalars(values []*Expr) (scalars []*Expr) {
	for _, t := range values {
		if !t.sort.IsScalar() {
			scalars = append(scalars, unknownScalars(t.args)...)
		} else if t.op != opLiteral {
			scalars = append(scalars, t)
		}
	}
	return scalars
}

// Numbers returns the unknown numbers in explicit values.
func Numbers(values []*Expr) []*Expr {
	return slices.DeleteFunc(unknownScalars(values), func(t *Expr) bool { return t.sort != intSort })
}

// survey collects the strings in the terms, and returns the largest magnitude of their numbers.
func (s *Search) survey(list []*Expr) (largest uint64) {
	walk(list, map[*Expr]bool{}, func(t *Expr) {
		if t.op == opLiteral && t.sort == textSort {
			s.texts = append(s.texts, t)
		}
		largest = max(largest, uint64(max(t.number, -t.number)))
	})
	return largest
}

// show returns the name of a term. Each part gets a constant of its own, so a part that occurs many
// times is written once.
func (s *Search) show(t *Expr) string {
	if s.names[t] != "" {
		return s.names[t]
	}
	sort, op := "Int", t.op
	if s.width > 0 {
		sort, op = fmt.Sprintf("(_ BitVec %d)", s.width), cmp.Or(bitVectorOps[t.op], t.op)
	}
	if t.sort == boolSort {
		sort = "Bool"
	}
	switch {
	case t.op == opLiteral && t.sort == boolSort:
		return strconv.FormatBool(t == True)
	case t.op == opLiteral && t.sort == textSort:
		return s.numeral(int64(slices.Index(s.texts, t)))
	case t.op == opLiteral:
		return s.numeral(t.number)
	}
	name := "t" + strconv.Itoa(len(s.names))
	s.names[t] = name
	if t.op == opSymbol {
		fmt.Fprintf(&s.commands, "(declare-const %s %s)\n", name, sort)
		return name
	}
	parts := []string{op}
	for _, arg := range t.args {
		parts = append(parts, s.show(arg))
	}
	fmt.Fprintf(&s.commands, "(declare-const %s %s)(assert (= %[1]s (%[3]s)))\n",
		name, sort, strings.Join(parts, " "))
	return name
}

// numeral writes a number, as an integer or in two's complement.
func (s *Search) numeral(n int64) string {
	if s.width == 0 {
		return newPrinter().literal(Int(n))
	}
	return fmt.Sprintf("(_ bv%d %d)", uint64(n)<<(64-s.width)>>(64-s.width), s.width)
}

// number is the inverse of numeral. It returns 0 for a truth value, and the nearest int64 for a
// number that is too large. The caller checks the answer anyway.
func (s *Search) number(text string) int64 {
	if s.width == 0 {
		n, _ := strconv.ParseInt(strings.NewReplacer("(", "", " ", "", ")", "").Replace(text), 10, 64)
		return n
	}
	vector, _ := strconv.ParseUint("0"+text[1:], 0, 64)
	return int64(vector) << (64 - s.width) >> (64 - s.width)
}

var scalarValue = regexp.MustCompile(`(?m)^(true|false|#b[01]+|#x[0-9a-f]+|\d+|\(- \d+\))$`)

// Read returns the values with literals for their scalars, from the output of the request.
func (s *Search) Read(output string) ([]*Expr, error) {
	found := scalarValue.FindAllString(output, -1)
	if len(found) != len(s.scalars) {
		return nil, fmt.Errorf("read the solver's model: found %d values, expected %d",
			len(found), len(s.scalars))
	}
	literals := map[*Expr]*Expr{}
	for i, scalar := range s.scalars {
		switch n := s.number(found[i]); {
		case scalar.sort == boolSort:
			literals[scalar] = Bool(found[i] == "true")
		case scalar.sort == intSort:
			literals[scalar] = Int(n)
		case 0 <= n && n < int64(len(s.texts)):
			literals[scalar] = s.texts[n]
		default:
			literals[scalar] = Text("other " + strconv.FormatInt(n, 10))
		}
	}
	var fill func(t *Expr) *Expr
	fill = func(t *Expr) *Expr {
		if literals[t] != nil {
			return literals[t]
		}
		return t.with(mapped(t.args, fill))
	}
	return mapped(s.values, fill), nil
}
