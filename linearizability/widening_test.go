package linearizability

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAWideningKeepsTheClientsOrderAtItsOtherEnd(t *testing.T) {
	t.Parallel()
	// The read of the initial value fits only before the first write, and that of "b" only after
	// the second one.
	for _, tc := range []struct {
		read           Operation
		earlier, later Verdict
	}{
		{Operation{Kind: Read}, Linearizable, Violation},
		{read("b"), Violation, Linearizable},
	} {
		b := byOneClient(registerHistory().during(0, 1, write("a")).during(1, 1, tc.read).
			during(1, 2, write("b")))
		all := b.history.Operations
		first, failing, last := &all[0], &all[1], &all[2]
		widen := &tail{
			operations: of(first, failing, last), failing: failing,
			shrinker: &shrinker{
				spec:  registerSpecification.withTies(clientOrderOf(&b.history), CheckOptions{}),
				ended: func() StopReason { return StopNone }, memory: 1 << 20,
				stepsLeft: questionSteps, stepsEach: locateSteps,
			},
		}
		assert.Equal(t, tc.earlier, widen.verdictWith(failing, first, true), failing)
		assert.Equal(t, tc.later, widen.verdictWith(failing, last, false), failing)
	}
}

func TestAWideningIsReportedOnlyIfTheNextShorterOneFails(t *testing.T) {
	t.Parallel()
	const n = 6
	for least := range n + 1 {
		for guess := range n {
			for undecided := range n + 1 {
				at := nearest(n, guess, func(i int) Verdict {
					switch {
					case i == undecided:
						return Undecided
					case i < least:
						return Violation
					}
					return Linearizable
				})
				switch {
				case least == n, undecided == least, undecided == least-1:
					assert.Equal(t, -1, at, "least %d, guess %d, undecided %d", least, guess, undecided)
				case undecided == n:
					assert.Equal(t, least, at, "guess %d", guess)
				default:
					assert.Contains(t, []int{-1, least}, at, "guess %d, undecided %d", guess, undecided)
				}
			}
		}
	}
}
