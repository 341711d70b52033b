package linearizability

import "math/rand/v2"

// newRandom returns the randomness of one generated history: a function of its seed.
func newRandom(seed uint64) *rand.Rand {
	// Any constant: it tells this use of a seed from others.
	const stream = 0x6869_7374_6f72_7931
	//nolint:forbidigo // The one seeded constructor.
	return rand.New(rand.NewPCG(seed, stream))
}
