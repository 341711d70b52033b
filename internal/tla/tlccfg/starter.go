package tlccfg

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Starter returns a cfg for a module that has none. The user must still give the constants their
// values, and choose what to check.
func Starter(tree *sany.Tree, module string) string {
	symbols := tree.Symbols(module)
	s := starter{tree: tree}
	for _, name := range slices.Sorted(maps.Keys(symbols)) {
		if entry := tree.Entry(symbols[name]); entry.Standard() == "" && !strings.Contains(name, "!") {
			s.entries = append(s.entries, entry)
		}
	}
	fmt.Fprintf(&s.text, "\\* %s.cfg\n", module)
	roots := s.writeBehaviours()
	s.writeConstants()
	s.writeClaims(roots)
	return s.text.String()
}

type starter struct {
	tree *sany.Tree
	// entries has the module's declarations and definitions, by name.
	entries []*sany.Node
	text    strings.Builder
}

// formulas returns the definitions without parameters that have one of SANY's levels: 1 for a state
// function, 2 for an action and 3 for a temporal formula.
func (s *starter) formulas(level string) []*sany.Node {
	return lists.Filter(s.entries, func(n *sany.Node) bool {
		return n.IsDefinition() && n.Find("arity").Text == "0" && n.Find("level").Text == level
	})
}

// named returns the formula with a name, or else the first whose name has that word, or nil.
func named(formulas []*sany.Node, word string) *sany.Node {
	exact := lists.Filter(formulas, func(n *sany.Node) bool { return n.Name() == word })
	partial := lists.Filter(formulas, func(n *sany.Node) bool {
		return strings.Contains(n.Name(), word)
	})
	return cmp.Or(append(exact, partial...)...)
}

// writeBehaviours returns the definitions that it has named.
func (s *starter) writeBehaviours() []*sany.Node {
	if spec := named(s.formulas("3"), "Spec"); spec != nil {
		fmt.Fprintf(&s.text, "SPECIFICATION %s\n", spec.Name())
		return []*sany.Node{spec}
	}
	initial, next := named(s.formulas("1"), "Init"), named(s.formulas("2"), "Next")
	if initial == nil || next == nil {
		s.text.WriteString("\\* Name the behaviours with SPECIFICATION, or with INIT and NEXT.\n")
		return nil
	}
	fmt.Fprintf(&s.text, "INIT %s\nNEXT %s\n", initial.Name(), next.Name())
	return []*sany.Node{initial, next}
}

func (s *starter) writeConstants() {
	var lines []string
	for _, n := range s.entries {
		isConstant := n.Tag() == "OpDeclNode" && !n.IsVariable()
		// TLC cannot evaluate Nil == CHOOSE v : v \notin Value, so a model value must replace it.
		isChosen := n.IsDefinition() && s.tree.Operator(n.Body()).Name() == "$UnboundedChoose"
		switch hasParameters := n.Find("arity").Text != "0"; {
		case isConstant && hasParameters:
			lines = append(lines, fmt.Sprintf("  %s <- My%[1]s \\* Define it in the module.", n.Name()))
		case isConstant, isChosen && !hasParameters:
			lines = append(lines, fmt.Sprintf("  %s = %[1]s", n.Name()))
		}
	}
	if len(lines) > 0 {
		s.text.WriteString("\\* X = X makes a model value. Write X = 3 for a number, and X = {a, b} " +
			"for a set.\nCONSTANTS\n" + strings.Join(lines, "\n") + "\n")
	}
}

// writeClaims lists the formulas that the behaviours do not use.
func (s *starter) writeClaims(roots []*sany.Node) {
	used := map[*sany.Node]bool{}
	for _, n := range s.tree.Below(roots...) {
		used[n] = true
	}
	s.text.WriteString("\\* Keep what should be checked, and remove its comment sign.\n")
	for _, kind := range [][2]string{{Invariant, "1"}, {Property, "3"}} {
		for _, n := range s.formulas(kind[1]) {
			if !used[n] && s.tree.Operator(n.Body()).Name() != "$Tuple" {
				fmt.Fprintf(&s.text, "\\* %s %s\n", kind[0], n.Name())
			}
		}
	}
	s.text.WriteString("\\* CHECK_DEADLOCK FALSE\n")
}
