package prove

import (
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/prove/clauses"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// visitsMax bounds the expressions that addFromDefinitions visits, since it enters a definition
// once for each call.
const visitsMax = 5000

// addFromDefinitions adds the formulas that the specification itself uses, with the variables that
// are bound around them as parameters. From the action
//
//	\E n \in Node : Cardinality(votes[n]) * 2 > Cardinality(Node) /\ leader' = n
//
// comes the atom Cardinality(votes[n]) * 2 > Cardinality(Node), which no type suggests.
func (v *vocabulary) addFromDefinitions() {
	h := harvest{vocabulary: v, entered: map[*definition]bool{}}
	roots := append(v.listed(defSafety), v.listed(defInductive)...)
	for _, name := range []string{defNext, defScope} {
		if d := v.module.definitions[name]; d != nil {
			roots = append(roots, d.body)
		}
	}
	for _, root := range roots {
		h.visit(root, substitution{})
	}
	// Nothing shows over which sets the parameters of an unused definition range, so all are tried.
	for _, name := range slices.Sorted(maps.Keys(v.module.definitions)) {
		d := v.module.definitions[name]
		if h.entered[d] || len(d.params) == 0 || len(d.params) > 2 || isHint(d) ||
			slices.ContainsFunc(d.params, v.isOperator) {
			continue
		}
		clauses.Tuples(slices.Repeat([]int{len(v.domains)}, len(d.params)), func(domains []int) {
			call := d.call()
			call.args = lists.Map(domains, func(i int) *expr { return v.slot(v.domains[i]) })
			if call.reaches(v.module.isVariable) {
				v.add(call, compoundWeight)
			}
		})
	}
}

// isOperator reports whether a parameter stands for an operator, as Op(_) does.
func (v *vocabulary) isOperator(param string) bool {
	return v.module.tree.Entry(param).Find("arity").Text != "0"
}

// isHint reports whether a definition belongs to the proof of a liveness theorem.
func isHint(d *definition) bool { return d.isOfProof() && hintName.MatchString(d.name) }

// harvest is one walk through the definitions.
type harvest struct {
	*vocabulary
	// entered has the definitions whose bodies have been visited.
	entered map[*definition]bool
	visits  int
}

// visit adds the formulas in x. s has what the names around x stand for. A formula with a name that
// s lacks has a free variable, so [vocabulary.add] refuses it.
func (h *harvest) visit(x *expr, s substitution) {
	h.visits++
	if h.visits > visitsMax || x.kind == kindInstance {
		return
	}
	h.offer(x, s)
	inner := maps.Clone(s)
	for _, b := range x.bindings {
		if b.to == nil {
			continue
		}
		h.visit(b.to, s)
		if d := h.domainAround(s.apply(b.to)); d != nil && b.parts == nil {
			inner[b.id] = h.slot(d)
		}
	}
	for _, local := range x.locals {
		if len(local.params) == 0 && !local.recursive {
			inner[local.id] = inner.apply(local.body)
		}
	}
	for _, arg := range x.args {
		h.visit(arg, inner)
	}
	if x.kind == kindDefined && !x.def.recursive {
		h.entered[x.def] = true
		for i, arg := range x.args {
			inner[x.def.params[i]] = s.apply(arg)
		}
		h.visit(x.def.body, inner)
	}
}

// offer adds x if it is a comparison, a quantifier or a call. The learner can combine those itself.
func (h *harvest) offer(x *expr, s substitution) {
	switch {
	case x.is("Cardinality"):
		if d := h.domainAround(s.apply(x.args[0])); d != nil {
			d.isCounted = true
		}
	case x.kind == kindBuiltIn && infix[x.name] == levelComparison:
		h.add(s.apply(x), 1)
	case x.kind == kindDefined, x.is("$BoundedExists", "$BoundedForall"):
		h.add(s.apply(x), compoundWeight)
	}
}
