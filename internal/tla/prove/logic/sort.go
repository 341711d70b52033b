package logic

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// TLA+ has no types, but the solver needs one for each term. This file has those types, called
// sorts, and the conversions between them. The sort of a term follows from its operands, so the
// user declares none.
//
// Values that meet in one set, IF or equation need a common sort. A set of messages may have [type
// |-> "ask"] and [type |-> "vote", term |-> 3]. Their common sort has the fields type and term, and
// a flag "term?" that is FALSE in the first. A conversion changes how a value is written, and never
// which value it is. If there is no common sort, as in {1, "a"}, the module is refused.

// Error says that an expression is outside the logic.
type Error string

func (e Error) Error() string { return string(e) }

func fail(format string, args ...any) { panic(Error(fmt.Sprintf(format, args...))) }

// Catch must be deferred. It stores an [Error] in err. Any other panic continues.
func Catch(err *error) {
	switch cause := recover().(type) {
	case nil:
	case Error:
		*err = cause
	default:
		panic(cause)
	}
}

// The kinds of sorts.
const (
	kindNever    = "nothing"
	kindBool     = "BOOLEAN"
	kindInt      = "Int"
	kindText     = "STRING"
	kindRecord   = "record"
	kindSeq      = "sequence"
	kindSet      = "set"
	kindFunction = "function"
)

// Sort is the type of a term. Equal sorts are one pointer.
//
// A tuple of two or more values is a record with the fields "1", "2" and so on. If only some
// records of a sort have a field f, the sort has a further field "f?" that tells which do. A
// record without the field holds the undefined value of the field's sort there, so that equal
// records have equal parts. A conversion must keep that: the undefined value of one sort does not
// convert to the undefined value of another.
type Sort struct {
	// kind is one of the constants above.
	kind string
	// key is the sort of a function's arguments.
	key *Sort
	// elem is the sort of the items of a sequence, the members of a set, or the values of a function.
	elem *Sort
	// fields has the names of a record's fields, in the order of [sortedFields].
	fields []string
	// sorts has the sort of each of those fields.
	sorts []*Sort
	// name is the sort in the notation of TLA+, and identifies it.
	name string
}

// The sorts without parts. The elements of {} and <<>> have the sort never.
var (
	boolSort = &Sort{kind: kindBool, name: kindBool}
	intSort  = &Sort{kind: kindInt, name: kindInt}
	textSort = &Sort{kind: kindText, name: kindText}
	never    = &Sort{kind: kindNever, name: kindNever}
)

// sortsByName has every sort, so that equal sorts are one pointer.
var sortsByName sync.Map

func (s *Sort) String() string { return s.name }

func internSort(s *Sort) *Sort {
	known, _ := sortsByName.LoadOrStore(s.name, s)
	return known.(*Sort)
}

func seqSort(elem *Sort) *Sort {
	return internSort(&Sort{kind: kindSeq, elem: elem, name: "Seq(" + elem.name + ")"})
}

func setSort(elem *Sort) *Sort {
	return internSort(&Sort{kind: kindSet, elem: elem, name: "SUBSET " + elem.name})
}

func functionSort(key, elem *Sort) *Sort {
	name := "[" + key.name + " -> " + elem.name + "]"
	return internSort(&Sort{kind: kindFunction, key: key, elem: elem, name: name})
}

func recordSort(fields []string, sorts []*Sort) *Sort {
	parts := make([]string, len(fields))
	for i, field := range fields {
		parts[i] = field + " : " + sorts[i].name
	}
	name := "[" + strings.Join(parts, ", ") + "]"
	return internSort(&Sort{kind: kindRecord, fields: fields, sorts: sorts, name: name})
}

func tupleFields(n int) []string {
	fields := make([]string, n)
	for i := range fields {
		fields[i] = strconv.Itoa(i + 1)
	}
	return fields
}

func (s *Sort) isTuple() bool { return s.kind == kindRecord && s.fields[0] == "1" }

// IsScalar reports whether the values are numbers, truth values or strings.
func (s *Sort) IsScalar() bool { return s == boolSort || s == intSort || s == textSort }

// HasSets reports whether a value is or contains a set.
func (s *Sort) HasSets() bool {
	return s.kind == kindSet || s.elem != nil && s.elem.HasSets() ||
		slices.ContainsFunc(s.sorts, (*Sort).HasSets)
}

// isPlain reports whether the solver knows when two values of the sort are equal.
func (s *Sort) isPlain() bool {
	return s.elem == nil && !slices.ContainsFunc(s.sorts, func(f *Sort) bool { return !f.isPlain() })
}

// field returns the sort of a field, or nil.
func (s *Sort) field(name string) *Sort {
	if i := slices.Index(s.fields, name); i >= 0 {
		return s.sorts[i]
	}
	return nil
}

// asSeq returns the sort of a tuple that is used as a sequence, and any other sort unchanged.
func (s *Sort) asSeq() *Sort {
	if !s.isTuple() {
		return s
	}
	elem := never
	for _, field := range s.sorts {
		elem = join(elem, field)
	}
	return seqSort(elem)
}

// join returns the least sort that has the values of both.
func join(a, b *Sort) *Sort {
	switch {
	case a == b || b == never:
		return a
	case a == never:
		return b
	case (a.isTuple() || b.isTuple()) && !slices.Equal(a.fields, b.fields):
		return join(a.asSeq(), b.asSeq())
	case a.kind != b.kind:
		fail("a value of type %s meets one of type %s; give both the same type", a, b)
	case a.kind == kindSeq:
		return seqSort(join(a.elem, b.elem))
	case a.kind == kindSet:
		return setSort(join(a.elem, b.elem))
	case a.kind == kindFunction:
		return functionSort(join(a.key, b.key), join(a.elem, b.elem))
	}
	return joinRecords(a, b)
}

// joinRecords returns the sort with the fields of both records, and a flag for each field that only
// one has.
func joinRecords(a, b *Sort) *Sort {
	sorts := map[string]*Sort{}
	for _, pair := range [][2]*Sort{{a, b}, {b, a}} {
		for i, name := range pair[0].fields {
			sorts[name] = pair[0].sorts[i]
			if other := pair[1].field(name); other != nil {
				sorts[name] = join(other, sorts[name])
			} else if !strings.HasSuffix(name, "?") {
				sorts[name+"?"] = boolSort
			}
		}
	}
	fields, values := sortedFields(sorts)
	return recordSort(fields, values)
}

// sortedFields orders fields by length and then by name, which keeps a tuple in order.
func sortedFields[T any](byName map[string]T) (fields []string, values []T) {
	fields = slices.SortedFunc(maps.Keys(byName), func(a, b string) int {
		return cmp.Or(len(a)-len(b), strings.Compare(a, b))
	})
	return fields, mapped(fields, func(name string) T { return byName[name] })
}

// As converts a term to a sort that includes its own.
func As(t *Expr, want *Sort) *Expr {
	switch {
	case t.sort == want:
		return t
	case t.isEmptySet() && want.kind == kindSet:
		return node(opListed, want)
	case t.sort.kind == kindFunction && want.kind == kindFunction && t.sort.key == want.key:
		return function(Domain(t), Bind(want.key, func(x *Expr) *Expr {
			return As(apply(t, x), want.elem)
		}))
	case join(t.sort, want) != want || want.kind == kindFunction && t.sort != never:
		fail("found a value of type %s, expected %s", t.sort, want)
	case t.sort == never:
		return undefined(want)
	case want.kind == kindSet:
		return asSet(t, want)
	case want.kind == kindSeq:
		t = asSeq(t)
		return sequence(Len(t), Bind(intSort, func(i *Expr) *Expr { return As(at(t, i), want.elem) }))
	}
	values := make([]*Expr, len(want.fields))
	for i, name := range want.fields {
		switch t.sort.field(name) {
		case nil:
			values[i] = missingField(t.sort, name, want.sorts[i])
		case want.sorts[i]:
			values[i] = Field(t, name)
		default:
			values[i] = Ite(HasField(t, name), As(Field(t, name), want.sorts[i]), undefined(want.sorts[i]))
		}
	}
	return record(want.fields, values)
}

// missingField returns the value that a record of sort from gets for a field that it lacks.
func missingField(from *Sort, name string, sort *Sort) *Expr {
	if field, isFlag := strings.CutSuffix(name, "?"); isFlag {
		return Bool(from.field(field) != nil)
	}
	return undefined(sort)
}

// asSet converts each member of a set. It keeps the form of the set where it can, because [Member]
// simplifies by that form.
func asSet(t *Expr, want *Sort) *Expr {
	switch {
	case t.sort.elem == never:
		return node(opListed, want)
	case t.op == opListed:
		return node(opListed, want, mapped(t.args, func(x *Expr) *Expr { return As(x, want.elem) })...)
	case t.op == opIte:
		return inBranches(t, func(branch *Expr) *Expr { return As(branch, want) })
	case t.op == opUnion:
		return Union(As(t.args[0], want), As(t.args[1], want))
	case t.op == opRecords && want.elem.kind == kindRecord:
		sets := map[string]*Expr{}
		for i, name := range want.elem.fields {
			own, flag := slices.Index(t.sort.elem.fields, name), slices.Index(t.sort.elem.fields, name+"?")
			// Only this function gives a set of records a flag, and always a literal one.
			if own >= 0 && (flag < 0 || t.args[flag] == Listed(True)) {
				sets[name] = As(t.args[own], setSort(want.elem.sorts[i]))
			} else {
				sets[name] = Listed(missingField(t.sort.elem, name, want.elem.sorts[i]))
			}
		}
		return Records(sets)
	}
	return Image(t, func(x *Expr) *Expr { return As(x, want.elem) })
}

// unify converts two terms to one sort.
func unify(a, b *Expr) (*Expr, *Expr) {
	sort := join(a.sort, b.sort)
	return As(a, sort), As(b, sort)
}
