package stepper

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

const (
	// anyItem stands for an item of a function or a member of a set. Other keys name a field.
	anyItem = "*"
	// keysMax bounds the keys of a portion, which a recursion would let grow without end.
	keysMax = 4
)

// portion is a part of the value of an expression. A space follows each of its keys.
type portion struct {
	whole *sany.Node
	keys  string
}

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
	seen := map[portion]bool{}
	for pending := []portion{{whole: set}}; len(pending) > 0; pending = pending[1:] {
		p := pending[0]
		if seen[p] || strings.Count(p.keys, " ") > keysMax {
			continue
		}
		seen[p] = true
		for _, x := range c.flow.Sources(p.whole) {
			pending = append(pending, c.originsOf(x, p.keys)...)
			name := c.tree.Operator(x).Name()
			for _, constant := range slices.Sorted(maps.Keys(c.listed)) {
				isWhole := name == constant || slices.Contains(c.indexed[constant], name)
				if isWhole && c.listed[constant] && p.keys == "" {
					constants = append(constants, constant)
				}
			}
		}
	}
	return constants
}

// originsOf returns the portions whose size decides that of a portion of x.
func (c counting) originsOf(x *sany.Node, keys string) []portion {
	operands, calls := x.Operands(), func(names ...string) bool { return c.flow.Calls(x, names...) }
	sets := lists.Map(x.Find("boundSymbols").Children, func(group *sany.Node) *sany.Node {
		return group.Find("*")
	})
	switch operator := c.tree.Operator(x); {
	case operator.IsVariable():
		return portions(c.values[operator], keys)
	case calls("$FcnApply", "$RcdSelect"):
		return portions(operands[:1], keyText(operands[1])+keys)
	case calls("Head"):
		return portions(operands, anyItem+" "+keys)
	case calls("$BoundedChoose"):
		return portions(sets, anyItem+" "+keys)
	case calls("UNION"):
		return append(portions(operands, keys), portions(operands, anyItem+" "+keys)...)
	case calls(`\`):
		return portions(operands[:1], keys)
	case calls("$SubsetOf"):
		return portions(sets, keys)
	case calls("$Except"):
		origins := portions(operands[:1], keys)
		for _, pair := range operands[1:] {
			origins = append(origins, below(pair.Operands()[1], keys, pair.Operands()[0].Operands()...)...)
		}
		return origins
	case calls("$RcdConstructor"):
		var origins []portion
		for _, pair := range operands {
			origins = append(origins, below(pair.Operands()[1], keys, pair.Operands()[0])...)
		}
		return origins
	case len(sets) > 0 || calls("$SetEnumerate", "$Tuple"):
		if _, rest, isItem := strings.Cut(keys, " "); isItem {
			return portions(operands, rest)
		}
		return portions(sets, "")
	}
	return portions(operands, keys)
}

func portions(wholes []*sany.Node, keys string) []portion {
	return lists.Map(wholes, func(whole *sany.Node) portion { return portion{whole, keys} })
}

// below returns the portion of an item that some keys select, if they can lead along its path.
func below(item *sany.Node, keys string, path ...*sany.Node) []portion {
	for _, index := range path {
		key, rest, isLeft := strings.Cut(keys, " ")
		if own := keyText(index); !isLeft || own != key+" " && key != anyItem && own != anyItem+" " {
			return nil
		}
		keys = rest
	}
	return []portion{{item, keys}}
}

func keyText(index *sany.Node) string {
	if field := index.Find("StringValue").Text; field != "" && !strings.Contains(field, " ") {
		return field + " "
	}
	return anyItem + " "
}
