package scaffold

import "math/bits"

// Exists is \E i \in 0..n-1 : holds(i).
func Exists[N ~int | ~uint8 | ~uint32](n N, holds func(N) bool) bool {
	for i := N(0); i < n; i++ {
		if holds(i) {
			return true
		}
	}
	return false
}

// ForAll is \A i \in 0..n-1 : holds(i).
func ForAll[N ~int | ~uint8 | ~uint32](n N, holds func(N) bool) bool {
	return !Exists(n, func(i N) bool { return !holds(i) })
}

// ExistsIn is \E i \in first..last : holds(i).
func ExistsIn[N ~int | ~uint8 | ~uint32](first, last N, holds func(N) bool) bool {
	for i := first; i <= last; i++ {
		if holds(i) {
			return true
		}
	}
	return false
}

// ForAllIn is \A i \in first..last : holds(i).
func ForAllIn[N ~int | ~uint8 | ~uint32](first, last N, holds func(N) bool) bool {
	return !ExistsIn(first, last, func(i N) bool { return !holds(i) })
}

// Where is {i \in 0..n-1 : holds(i)}, as a bit mask.
func Where[Set ~uint8 | ~uint16, N ~int | ~uint8 | ~uint32](n N, holds func(N) bool) (set Set) {
	for i := N(0); i < n; i++ {
		if holds(i) {
			set |= 1 << i
		}
	}
	return set
}

// Count is Cardinality({i \in 0..n-1 : holds(i)}).
func Count[N ~int | ~uint8 | ~uint32](n N, holds func(N) bool) (count int) {
	for i := N(0); i < n; i++ {
		if holds(i) {
			count++
		}
	}
	return count
}

// Members returns the numbers in a bit mask, in ascending order.
func Members[Set ~uint8 | ~uint16 | ~uint32 | ~uint64](set Set) (members []int) {
	for ; set != 0; set &= set - 1 {
		members = append(members, bits.TrailingZeros64(uint64(set)))
	}
	return members
}
