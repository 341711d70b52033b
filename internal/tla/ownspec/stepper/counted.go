package stepper

import (
	"cmp"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// counting follows a counted set back to the sets from which it comes.
type counting struct {
	outliner
	flow *sany.Flow
	// values has the e of each v = e in the initial predicate and of each v' = e, by the variable.
	values map[*sany.Node][]*sany.Node
}

// addCounted finds the constant sets whose size the specification takes with Cardinality. That may
// go through definitions and parameters, as in Majority(Node), or be the size of a set that comes
// from the constant, such as Node \ {n} or {n \in Node : up[n]}.
func (r outliner) addCounted(spec *Spec) {
	r.counted = map[string]*sany.Node{}
	flow := sany.NewFlow(r.tree, spec.Config.Replaced(r.tree, spec.Module),
		spec.Config.Roots(r.tree, spec.Module, "SPECIFICATION", "INIT", "NEXT", "CONSTANT",
			tlccfg.Invariant, tlccfg.Property)...)
	c := counting{r, flow, maps.Clone(r.starts)}
	for _, x := range flow.Nodes {
		if sides := x.Operands(); flow.Calls(x, "=") && flow.Calls(sides[0], "'") {
			for _, source := range flow.Sources(sides[0].Operands()[0]) {
				variable := r.tree.Operator(source)
				c.values[variable] = append(c.values[variable], sides[1])
			}
		}
	}
	for _, call := range flow.Nodes {
		isCount := slices.ContainsFunc(flow.Callees(call), func(callee *sany.Node) bool {
			return IsCalled(callee.Name(), "Cardinality")
		})
		if isCount && len(call.Operands()) == 1 {
			for _, constant := range c.wholeSetsIn(call.Operands()[0]) {
				r.counted[constant] = cmp.Or(r.counted[constant], call)
			}
		}
	}
}

// wholeSetsIn returns the constant sets of which a set can have members that no step has named.
func (c counting) wholeSetsIn(set *sany.Node) (constants []string) {
	c.flow.Trace(set, func(x *sany.Node, p sany.Part) []sany.Part {
		if p.OrBelow { // The path has grown too long to follow.
			return nil
		}
		name := c.tree.Operator(x).Name()
		for _, constant := range slices.Sorted(maps.Keys(c.listed)) {
			isWhole := name == constant || slices.Contains(c.indexed[constant], name)
			if isWhole && c.listed[constant] && len(p.Path) == 0 {
				constants = append(constants, constant)
			}
		}
		return c.originsOf(x, p)
	})
	return constants
}

// originsOf returns the parts whose size decides that of a part of x.
func (c counting) originsOf(x *sany.Node, p sany.Part) []sany.Part {
	if origins, isKnown := c.flow.Origins(x, p); isKnown {
		return origins
	}
	operands, calls := x.Operands(), func(names ...string) bool { return c.flow.Calls(x, names...) }
	sets := lists.Map(x.Find("boundSymbols").Children, func(group *sany.Node) *sany.Node {
		return group.Find("*")
	})
	switch operator := c.tree.Operator(x); {
	case operator.IsVariable():
		return p.InEach(c.values[operator])
	case calls("UNION"):
		return append(p.InEach(operands), p.InEach(operands, sany.AnyKey)...)
	case calls(`\`):
		return p.InEach(operands[:1])
	case calls("$SubsetOf"):
		return p.InEach(sets)
	case len(sets) > 0 || calls("$SetEnumerate", "$Tuple"):
		if len(p.Path) > 0 {
			return sany.Part{Path: p.Path[1:]}.InEach(operands)
		}
		return p.InEach(sets)
	}
	return p.InEach(operands)
}
