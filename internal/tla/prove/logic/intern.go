package logic

import (
	"hash/maphash"
	"slices"
	"sync"
	"sync/atomic"
)

// Equal terms are one pointer, so each new term is looked up in a table. Most terms are temporary:
// they contain a [Variable] that [Lambda] soon renames. A single table would keep millions of them
// alive. So each such variable has a table of its own, and a term lives in the table of the newest
// variable in it. The garbage collector frees that table together with the variable's last use.

// table holds terms by their hash.
type table struct {
	// age is the number of the variable that owns the table. It is 0 for [permanent].
	age uint64
	// mutex guards terms, because several obligations are written at once.
	mutex sync.Mutex
	// terms has the newest term for each hash. The others follow through their field next.
	terms map[uint64]*Expr
}

var (
	// permanent has the terms in which no [Variable] occurs.
	permanent = &table{}
	// serial numbers the terms in the order of their creation.
	serial   atomic.Uint64
	hashSeed = maphash.MakeSeed()
)

// hashFactor is the prime of the 64-bit FNV hash.
const hashFactor = 1099511628211

// intern returns the one term that has the operator, name, number, sort and arguments of t.
func intern(t Expr) *Expr {
	home := permanent
	hash := maphash.String(hashSeed, t.op) + maphash.String(hashSeed, t.name)*hashFactor
	hash += uint64(t.number)
	for _, arg := range t.args {
		hash = hash*hashFactor + arg.id
		if arg.home.age > home.age {
			home = arg.home
		}
	}
	home.mutex.Lock()
	defer home.mutex.Unlock()
	first := home.terms[hash]
	for known := first; known != nil; known = known.next {
		if known.op == t.op && known.name == t.name && known.number == t.number &&
			known.sort == t.sort && slices.Equal(known.args, t.args) {
			return known
		}
	}
	made := &Expr{op: t.op, name: t.name, number: t.number, args: t.args, sort: t.sort}
	made.id, made.home, made.next = serial.Add(1), home, first
	made.findVariables()
	if home.terms == nil {
		home.terms = map[uint64]*Expr{}
	}
	home.terms[hash] = made
	return made
}

// findVariables sets the free variables and the height of a new term.
func (t *Expr) findVariables() {
	var bound []*Expr
	switch t.op {
	case opLambda:
		bound = t.variables()
	case opVariable:
		t.free = []*Expr{t}
	}
	for _, arg := range t.args {
		t.height = max(t.height, arg.height+len(bound))
		if t.free == nil && bound == nil { // Most terms can share the list of an argument.
			t.free = slices.Clip(arg.free)
			continue
		}
		for _, v := range arg.free {
			if !slices.Contains(bound, v) && !slices.Contains(t.free, v) {
				t.free = append(t.free, v)
			}
		}
	}
}
