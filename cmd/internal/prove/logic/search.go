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

// Search asks a solver for values that make an expanded formula true. It writes numbers and strings
// as short bit vectors, which makes the question one for a SAT solver. A sum can then overflow, so
// the caller must check the answer.
type Search struct {
	// Script asserts the formula. Request, after the answer sat, prints what Read needs.
	Script, Request string

	values   []*Expr
	scalars  []*Expr // The unknown scalars of values.
	texts    []*Expr // The string literals. Each is written as its index.
	width    int
	names    map[*Expr]string
	commands strings.Builder
}

var bitVectorOps = map[string]string{
	opAtMost: "bvsle", opPlus: "bvadd", opMinus: "bvsub", opTimes: "bvmul", opDiv: "bvsdiv",
	opMod: "bvsmod",
}

// NewSearch prepares the search. The formula and the values come from [Finite.Expand].
func NewSearch(formula *Expr, values []*Expr) *Search {
	s := &Search{values: values, names: map[*Expr]string{}}
	s.scalars = unknownScalars(values)
	largest := s.survey(append([]*Expr{formula}, s.scalars...), map[*Expr]bool{})
	// Two further bits hold the sign and the carry of a sum.
	s.width = min(bits.Len64(max(largest, uint64(len(s.texts)), 7))+2, 64)
	assertion := "(assert " + s.show(formula) + ")\n"
	for _, scalar := range s.scalars {
		s.Request += "(eval " + s.show(scalar) + " :completion true)\n"
	}
	s.Script = s.commands.String() + assertion
	return s
}

func unknownScalars(values []*Expr) (scalars []*Expr) {
	for _, t := range values {
		if !t.sort.isScalar() {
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
func (s *Search) survey(list []*Expr, seen map[*Expr]bool) (largest uint64) {
	for _, t := range list {
		if seen[t] {
			continue
		}
		seen[t] = true
		if t.op == opLiteral && t.sort == textSort {
			s.texts = append(s.texts, t)
		}
		largest = max(largest, uint64(max(t.number, -t.number)), s.survey(t.args, seen))
	}
	return largest
}

func (s *Search) show(t *Expr) string {
	if s.names[t] != "" {
		return s.names[t]
	}
	sort, number := fmt.Sprintf("(_ BitVec %d)", s.width), t.number
	if t.sort == boolSort {
		sort = "Bool"
	}
	switch {
	case t.op == opLiteral && t.sort == boolSort:
		return strconv.FormatBool(t == True)
	case t.op == opLiteral:
		if t.sort == textSort {
			number = int64(slices.Index(s.texts, t))
		}
		return fmt.Sprintf("(_ bv%d %d)", uint64(number)<<(64-s.width)>>(64-s.width), s.width)
	}
	name := "t" + strconv.Itoa(len(s.names))
	s.names[t] = name
	if t.op == opSymbol {
		fmt.Fprintf(&s.commands, "(declare-const %s %s)\n", name, sort)
		return name
	}
	parts := []string{cmp.Or(bitVectorOps[t.op], t.op)}
	for _, arg := range t.args {
		parts = append(parts, s.show(arg))
	}
	fmt.Fprintf(&s.commands, "(declare-const %s %s)(assert (= %[1]s (%[3]s)))\n",
		name, sort, strings.Join(parts, " "))
	return name
}

var scalarValue = regexp.MustCompile(`(?m)^(true|false|#b[01]+|#x[0-9a-f]+)$`)

// Read returns the values with literals for their scalars, from the output of the request.
func (s *Search) Read(output string) ([]*Expr, error) {
	found := scalarValue.FindAllString(output, -1)
	if len(found) != len(s.scalars) {
		return nil, fmt.Errorf("read the solver's model: found %d values, expected %d",
			len(found), len(s.scalars))
	}
	literals := map[*Expr]*Expr{}
	for i, scalar := range s.scalars {
		vector, _ := strconv.ParseUint("0"+found[i][1:], 0, 64) // It fails only for a truth value.
		n := int64(vector) << (64 - s.width) >> (64 - s.width)
		switch {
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
