package virtual

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEventsComeDueAtTheirTick(t *testing.T) {
	t.Parallel()
	var s Schedule[int]
	due := map[int]int{} // by the delay asked for
	delays := []int{-1, 0, 1, 2, 500, horizon - 1, horizon, 10 * horizon}
	for round := range 3 {
		start := s.Now
		for i, delay := range delays {
			s.After(delay, i)
		}
		for range horizon {
			for _, e := range s.Next() {
				due[delays[e]] = s.Now - start
			}
		}
		assert.Equal(t, map[int]int{
			-1: 1, 0: 1, 1: 1, 2: 2, 500: 500, horizon - 1: horizon - 1,
			horizon: horizon - 1, 10 * horizon: horizon - 1,
		}, due, "round %d", round)
		clear(due)
		if round == 1 {
			s.After(3, 0)
			s.Reset()
		}
	}
}
