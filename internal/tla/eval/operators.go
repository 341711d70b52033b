package eval

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file has the operators whose result depends only on the values of their operands.

var unaryOperators = map[string]func(h *heap, a Value) Value{
	`\lnot`: func(h *heap, a Value) Value {
		h.require(kindBoolean, a)
		return Bool(a == False)
	},
	"Cardinality": func(h *heap, a Value) Value { return Int(len(h.Members(a))) },
	"Len":         func(h *heap, a Value) Value { return Int(h.length(a)) },
	"Head":        func(h *heap, a Value) Value { return h.At(a, Int(1)) },
	"Tail": func(h *heap, a Value) Value {
		h.At(a, Int(1)) // The empty sequence has no tail.
		return h.Sequence(h.items(a)[1:]...)
	},
	"UNION": func(h *heap, a Value) Value {
		return h.Set(slices.Concat(lists.Map(h.Members(a), h.Members)...)...)
	},
	"SUBSET": (*heap).subsets,
}

var binaryOperators = map[string]func(h *heap, a, b Value) Value{
	"=":    func(h *heap, a, b Value) Value { return Bool(h.equal(a, b)) },
	"/=":   func(h *heap, a, b Value) Value { return Bool(!h.equal(a, b)) },
	"<":    func(h *heap, a, b Value) Value { return Bool(h.Number(a) < h.Number(b)) },
	">":    func(h *heap, a, b Value) Value { return Bool(h.Number(a) > h.Number(b)) },
	`\leq`: func(h *heap, a, b Value) Value { return Bool(h.Number(a) <= h.Number(b)) },
	`\geq`: func(h *heap, a, b Value) Value { return Bool(h.Number(a) >= h.Number(b)) },
	"+":    func(h *heap, a, b Value) Value { return Int(h.Number(a) + h.Number(b)) },
	"-":    func(h *heap, a, b Value) Value { return Int(h.Number(a) - h.Number(b)) },
	"*":    func(h *heap, a, b Value) Value { return Int(h.Number(a) * h.Number(b)) },
	"%":    func(h *heap, a, b Value) Value { return Int(h.remainder(a, b)) },
	`\div`: func(h *heap, a, b Value) Value {
		return Int((h.Number(a) - h.remainder(a, b)) / h.Number(b))
	},
	"..": func(h *heap, a, b Value) Value { return h.Range(h.Number(a), h.Number(b)) },
	`\union`: func(h *heap, a, b Value) Value {
		return h.Set(slices.Concat(h.Members(a), h.Members(b))...)
	},
	`\intersect`: func(h *heap, a, b Value) Value {
		return h.Set(lists.Filter(h.Members(a), func(v Value) bool { return h.contains(b, v) })...)
	},
	`\`: func(h *heap, a, b Value) Value {
		return h.Set(lists.Filter(h.Members(a), func(v Value) bool { return !h.contains(b, v) })...)
	},
	`\subseteq`:  (*heap).subsetOf,
	"Append":     (*heap).Append,
	"$FcnApply":  (*heap).At,
	"$RcdSelect": (*heap).At,
}

var listOperators = map[string]func(h *heap, args ...Value) Value{
	"TRUE":          func(*heap, ...Value) Value { return True },
	"FALSE":         func(*heap, ...Value) Value { return False },
	"BOOLEAN":       func(h *heap, _ ...Value) Value { return h.Set(False, True) },
	"$SetEnumerate": (*heap).Set,
	"$Tuple":        (*heap).Sequence,
	"SubSeq":        (*heap).subsequence,
}

func (h *heap) equal(a, b Value) bool {
	h.requireSameType(a, b)
	return a == b
}

// remainder returns a % b, which is never negative.
func (h *heap) remainder(a, b Value) int {
	divisor := h.Number(b)
	if divisor <= 0 {
		fail("the divisor %d is not positive", divisor)
	}
	return (h.Number(a)%divisor + divisor) % divisor
}

func (h *heap) subsetOf(a, b Value) Value {
	return Bool(!slices.ContainsFunc(h.Members(a), func(v Value) bool { return !h.contains(b, v) }))
}

func (h *heap) subsets(set Value) Value {
	all := []Value{h.Set()}
	for _, member := range h.Members(set) {
		requireListable(2 * len(all))
		for _, subset := range all {
			all = append(all, h.Set(append(slices.Clone(h.Members(subset)), member)...))
		}
	}
	return h.Set(all...)
}

func (h *heap) subsequence(args ...Value) Value {
	prefixes, first, last := h.as(kindSequence, args[0]).parts, h.Number(args[1]), h.Number(args[2])
	switch {
	case first > last:
		return emptySequence
	case first < 1 || last > len(prefixes):
		fail("a sequence of length %d has no items %d to %d", len(prefixes), first, last)
	case first == 1:
		return prefixes[last-1]
	}
	return h.Sequence(h.items(args[0])[first-1 : last]...)
}
