package logic

// Coin makes one decision about a value. odds is n if the answer should be true once in n times,
// and 0 if the question is whether a subset has some element.
//
// A coin that returns random truth values makes [Finite.Any] draw a random member of a set. A coin
// that returns new symbols makes it build a value that can stand for every member.
type Coin func(odds int) *Expr

// Any returns an explicit member of a set, which a coin selects. For SUBSET {1, 2} it tosses the
// coin once for 1 and once for 2, so it never lists all subsets. Of an infinite set it selects
// among small members. If the set depends on unknowns, the caller must assert that the result is a
// member.
func (f *Finite) Any(set *Expr, coin Coin) *Expr {
	sort := ElementSort(set)
	member := func(part *Expr) *Expr { return f.Any(part, coin) }
	switch {
	case set.op == opPowerset:
		return f.anySubset(set.args[0], coin)
	case set.op == opRecords:
		return record(sort.fields, mapped(set.args, member))
	case set.op == opUnion && !IsFinite(set):
		return f.either(coin(2), member(set.args[0]), member(set.args[1]))
	case set.op == opSeqs:
		parts := []*Expr{member(Interval(Int(0), Int(int64(f.size))))}
		for range f.size {
			parts = append(parts, member(set.args[0]))
		}
		return node(opList, sort, parts...)
	case set.op == opFunctions:
		domain := f.Expand(set.args[0])
		values := mapped(conditions(entries(domain)), func(*Expr) *Expr { return member(set.args[1]) })
		if sort.kind == kindSeq {
			return node(opList, sort, append([]*Expr{f.count(entries(domain))}, values...)...)
		}
		return node(opTable, sort, append([]*Expr{domain}, values...)...)
	}
	all := entries(f.Expand(set))
	if len(all) == 0 {
		return blank(sort)
	}
	chosen := all[0].value
	for i, e := range all[1:] {
		chosen = f.either(coin(i+2), e.value, chosen)
	}
	return chosen
}

func (f *Finite) anySubset(base *Expr, coin Coin) *Expr {
	var all []entry
	if IsFinite(base) {
		for _, e := range entries(f.Expand(base)) {
			all = append(all, entry{And(e.when, coin(0)), e.value})
		}
		return bag(base.sort, all)
	}
	for range f.size + 1 {
		all = append(all, entry{coin(0), f.Any(base, coin)})
	}
	return bag(base.sort, all)
}

// IsSpace reports whether a set is a power set or a set of functions, which is too large to list.
func IsSpace(set *Expr) bool { return set.op == opPowerset || set.op == opFunctions }

// Renew restores the limit on the expansion's work. What it has expanded so far stays known.
func (f *Finite) Renew() { f.budget = expansionMax }
