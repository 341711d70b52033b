package logic

import "slices"

// A proof may count votes by their senders. The senders of a set S of votes are its image
// {f(a) : a \in S}, which is one more set in the Venn diagram of the senders. Four facts hold of
// each finite S, and tie the two diagrams together:
//
//   - The image is at most as large as S, and is empty only if S is.
//   - It is smaller than S if and only if two members of S have the same f.
//   - Some member of S has an f that passes a test if and only if some member of the image does.
//   - The image of a subset is a subset of the image.

// image is the set {f(a) : a \in set}.
type image struct {
	// set is the set of votes, say, and f is the lambda that gives the sender of one.
	set, f *Expr
	// flag says that an element is in the image, and size is the number of those.
	flag, size *Expr
}

// imageOf returns the image of a set. At its first use it adds the image to the diagram, with the
// facts about its size and its subsets.
func (v *Venn) imageOf(set, f *Expr) image {
	for _, known := range v.images {
		if known.set == set && known.f == f {
			return known
		}
	}
	v.IsExact = false // The facts above are not all that is true of images.
	d := v.diagramOf(f.sort)
	flag := d.flag(atom{atomMember, Image(set, func(a *Expr) *Expr { return Call(f, a) })})
	added, others := image{set, f, flag, v.countIn(d, flag)}, v.images
	v.images = append(v.images, added)
	whole := v.Term(Card(set))
	v.facts = append(v.facts, AtMost(added.size, whole),
		Implies(Less(Int(0), whole), Less(Int(0), added.size)))
	for _, other := range others {
		for _, pair := range [][2]image{{added, other}, {other, added}} {
			if other.f == f {
				outside := v.countIn(d, And(pair[0].flag, Not(pair[1].flag)))
				isSubset := v.Term(Subset(pair[0].set, pair[1].set))
				v.facts = append(v.facts, Implies(isSubset, Equal(outside, Int(0))))
			}
		}
	}
	return added
}

// existsInImage translates an \E that says something of an image. For any other it returns nil.
func (v *Venn) existsInImage(t *Expr) *Expr {
	set := t.args[0]
	if f := collision(t); f != nil {
		return Less(v.imageOf(set, f).size, v.Term(Card(set)))
	}
	a := Variable(set.sort.elem)
	body := Call(t.args[1], a)
	operands := operandsWith(a, body)
	if len(operands) != 1 || !isProjection(set, a, operands[0]) {
		return nil
	}
	flag, d := v.imageOf(set, Lambda([]*Expr{a}, operands[0])).flag, v.diagramOf(operands[0].sort)
	var replace func(t *Expr) *Expr
	replace = func(t *Expr) *Expr {
		if t == operands[0] {
			return d.x
		} else if !t.mentions(a) {
			return t
		}
		return rebuild(t, mapped(t.args, replace))
	}
	return Less(Int(0), v.countIn(d, And(flag, v.condition(d, replace(body)))))
}

// isProjection reports whether a value computed from a member a of a set has an image here.
func isProjection(set, a, value *Expr) bool {
	return set.IsClosed() && IsFinite(set) && value != a && slices.Equal(value.free, []*Expr{a}) &&
		(value.sort == intSort || value.sort == textSort)
}

// operandsWith returns the different terms with a variable that the comparisons and memberships of
// a formula compare. Any other part of the formula with that variable counts as such a term.
func operandsWith(a, t *Expr) (operands []*Expr) {
	switch {
	case !t.mentions(a):
		return nil
	case !t.isConnective() && t.op != opAtMost && t.op != opEqual && t.op != opMember:
		return []*Expr{t}
	}
	for _, arg := range t.args {
		for _, operand := range operandsWith(a, arg) {
			if !slices.Contains(operands, operand) {
				operands = append(operands, operand)
			}
		}
	}
	return operands
}

// preimage returns S and f if t is \E a \in S : f(a) = x, and else nil.
func preimage(t, x *Expr) (set, f *Expr) {
	if t.op != opExists {
		return nil, nil
	}
	a := Variable(t.args[0].sort.elem)
	body := Call(t.args[1], a)
	for i, side := range body.args {
		if body.op == opEqual && body.args[1-i] == x && isProjection(t.args[0], a, side) {
			return t.args[0], Lambda([]*Expr{a}, side)
		}
	}
	return nil, nil
}

// collision returns f if t is \E a, b \in S : f(a) = f(b) /\ a # b, and else nil.
func collision(t *Expr) *Expr {
	if t.op != opExists {
		return nil
	}
	set := t.args[0]
	a, b := Variable(set.sort.elem), Variable(set.sort.elem)
	inner := Call(t.args[1], a)
	if inner.op != opExists || inner.args[0] != set {
		return nil
	}
	body := Call(inner.args[1], b)
	first := Conjuncts(body)[0]
	if first.op != opEqual || !isProjection(set, a, first.args[0]) {
		return nil
	}
	f := Lambda([]*Expr{a}, first.args[0])
	if body != And(Equal(Call(f, a), Call(f, b)), Not(Equal(a, b))) {
		return nil
	}
	return f
}
