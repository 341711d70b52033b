package lists

import (
	"slices"
	"strings"
)

// Map returns convert of each element, in order. It returns nil for an empty list.
func Map[T, U any](list []T, convert func(T) U) (converted []U) {
	for _, element := range list {
		converted = append(converted, convert(element))
	}
	return converted
}

// Filter returns the elements that keep accepts, in order. It returns nil if there are none.
func Filter[T any](list []T, keep func(T) bool) (kept []T) {
	for _, element := range list {
		if keep(element) {
			kept = append(kept, element)
		}
	}
	return kept
}

// Join returns the texts of the elements with a separator between them.
func Join[T any](list []T, separator string, text func(T) string) string {
	return strings.Join(Map(list, text), separator)
}

// Count returns the number of elements that match accepts.
func Count[T any](list []T, match func(T) bool) (count int) {
	for _, element := range list {
		if match(element) {
			count++
		}
	}
	return count
}

// Sum returns the total of the elements' values.
func Sum[T any](list []T, value func(T) int) (sum int) {
	for _, element := range list {
		sum += value(element)
	}
	return sum
}

// Span returns the numbers from first to last, both included.
func Span[N ~int | ~uint8](first, last N) (all []N) {
	for n := int(first); n <= int(last); n++ {
		all = append(all, N(n))
	}
	return all
}

// Distinct returns the first element of each key, in order.
func Distinct[T any, K comparable](list []T, key func(T) K) []T {
	seen := map[K]bool{}
	return Filter(list, func(element T) bool {
		k := key(element)
		again := seen[k]
		seen[k] = true
		return !again
	})
}

// Unique returns the elements without their repetitions, in order.
func Unique[T comparable](list []T) []T {
	return Distinct(list, func(element T) T { return element })
}

// With returns a sorted set with a member added. The set itself is unchanged.
func With[T any](set []T, member T, compare func(a, b T) int) []T {
	i, found := slices.BinarySearchFunc(set, member, compare)
	if found {
		return set
	}
	return slices.Insert(slices.Clip(set), i, member)
}

// Pointers returns a pointer to each element.
func Pointers[T any](list []T) []*T {
	pointers := make([]*T, len(list))
	for i := range list {
		pointers[i] = &list[i]
	}
	return pointers
}
