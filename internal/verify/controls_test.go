package verify

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/tamper"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

func TestEveryChangedFieldIsSeenAtItsLine(t *testing.T) {
	t.Parallel()
	trace, result, err := Record(recordOptions(2))
	require.NoError(t, err)
	require.True(t, result.Passed)
	trace.Events = trace.Events[:min(len(trace.Events), 60)]
	changed := 0
	for at := range trace.Events {
		for seed := range uint64(3) {
			m, certain := tamper.ChangeField(trace, at, rand.New(rand.NewPCG(seed, uint64(at))))
			if !certain {
				continue
			}
			require.Empty(t, tamper.Rejected(m), "line %d: %s", m.First, m.What)
			changed++
		}
	}
	require.Positive(t, changed)
	report, err := conform.Trace(trace)
	require.NoError(t, err)
	require.True(t, report.Passed(), "the original stays as it was")
}

// The controls have a control of their own: a mutation that changes nothing must be
// reported, and so must one that is seen at another line than expected.
func TestAnAcceptedMutationIsReported(t *testing.T) {
	t.Parallel()
	trace, _, err := Record(recordOptions(2))
	require.NoError(t, err)
	require.Equal(t, "accepted, expected a rejection",
		tamper.Rejected(tamper.Mutation{Trace: trace, First: 2, Last: 2}))
	m, certain := tamper.ChangeField(trace, len(trace.Events)/2, rand.New(rand.NewPCG(1, 1)))
	require.True(t, certain)
	m.First, m.Last = m.First-1, m.Last-1
	require.Contains(t, tamper.Rejected(m), "expected")
	c := runner.Check{Figures: runner.Figures{}}
	nothing := func(t *traces.Trace, at int, _ *rand.Rand) (tamper.Mutation, bool) {
		return tamper.Mutation{Trace: t, First: at + 2, Last: at + 2, What: "nothing changed"}, true
	}
	controlTrace(&c, trace, nothing, rand.New(rand.NewPCG(1, 1)), 2)
	require.Equal(t, runner.Failed, c.Status)
	require.Contains(t, c.Reason, "nothing changed")
}
