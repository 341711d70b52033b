package virtual

import (
	"math/bits"
	"math/rand/v2"
)

// Random adds the simulators' distributions to a seeded source.
type Random struct{ *rand.Rand }

// Between returns a number from low to high, both included.
func (r Random) Between(low, high int) int {
	if high <= low {
		return low
	}
	return low + r.IntN(high-low+1)
}

// Chance is true in n of outOf cases.
func (r Random) Chance(n, outOf int) bool { return n > 0 && r.IntN(outOf) < n }

// Pick returns one of the choices.
func (r Random) Pick(choices ...int) int { return choices[r.IntN(len(choices))] }

// Skewed returns a number from 1 to most; short spans are as likely as long ones.
func (r Random) Skewed(most int) int {
	return r.Between(1, min(most, 1<<r.Between(0, bits.Len(uint(most)))))
}
