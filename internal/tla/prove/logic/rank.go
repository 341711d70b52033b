package logic

import "slices"

// A liveness proof shows that some rank falls until the goal is reached (../liveness.go). That is
// an argument only if no rank can fall forever, as a number could through 0, -1, -2 and so on. This
// file has the orders that the prover accepts, none of which has such a chain.
//
// For example, the rank <<views, pending>> falls from <<2, {a}>> to <<1, {a, b}>>, because the
// first part decides. The first part can fall only finitely often, and between two such falls so
// can the second.

// Compare relates the values of a rank before and after a step. If kept holds, the rank has not
// risen. If lowered holds too, it has fallen in an order that has no infinite descending chain.
//
//   - FALSE is below TRUE.
//   - Numbers have their usual order, except that all numbers below 1 count as equal.
//   - A finite set is below its proper supersets.
//   - A tuple is ordered lexicographically.
//   - A function or a sequence is ordered pointwise: it falls if one value falls and none rises.
//     Its domain must be finite, and the same term before and after.
//
// The sort of before selects the order, so all steps of a behaviour use the same one.
func Compare(before, after *Expr) (kept, lowered *Expr) {
	after = As(after, before.sort)
	switch sort := before.sort; {
	case sort == boolSort:
		return Implies(after, before), And(before, Not(after))
	case sort == intSort:
		lowered = And(Not(AtMost(before, after)), Less(Int(0), before))
		return Or(AtMost(after, before), AtMost(after, Int(0))), lowered
	case sort.kind == kindSet:
		RequireFinite(before)
		return Subset(after, before), Not(Subset(before, after))
	case sort.isTuple():
		kept, lowered = True, False
		for _, name := range slices.Backward(sort.fields) {
			partKept, partLowered := Compare(Field(before, name), Field(after, name))
			kept, lowered = And(partKept, Or(partLowered, kept)), Or(partLowered, lowered)
		}
		return kept, lowered
	case sort.kind != kindFunction && sort.kind != kindSeq:
		fail("a rank cannot have the type %s; use a number, a truth value, a finite set, or a tuple "+
			"or function of ranks", sort)
	}
	domain := Domain(before)
	if Domain(after) != domain {
		fail("the domain of a function in a rank must be constant")
	}
	RequireFinite(domain)
	x := Variable(ElementSort(domain))
	kept, lowered = Compare(Apply(before, x), Apply(after, x))
	return Forall(domain, Abstract(x, kept)), Exists(domain, Abstract(x, lowered))
}

// Abstract returns the function that puts its argument in the place of a [Variable] in body.
func Abstract(variable, body *Expr) func(*Expr) *Expr {
	lambda := Lambda([]*Expr{variable}, body)
	return func(x *Expr) *Expr { return Call(lambda, x) }
}
