package linearizability

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// fewValues returns a small history of a register with three values, right or wrong. Some of its
// operations are pending, and some return long after all calls.
func fewValues(seed uint64) *builder {
	random, b := newRandom(seed), registerHistory()
	value := func() string { return fmt.Sprint(random.IntN(3)) }
	b.during(0, 0, write(value()))
	for i := range int64(4 + random.IntN(7)) {
		o := []Operation{
			write(value()), read(value()), cas(value(), value(), true), cas(value(), value(), false),
		}[random.IntN(4)]
		switch call := 1 + i + random.Int64N(2); random.IntN(4) {
		case 0:
			o.Output = Output{}
			b.from(call, o)
		case 1:
			b.during(call, 1000, o)
		default:
			b.during(call, call+random.Int64N(3), o)
		}
	}
	return b
}

func TestTheLazySearchOfARegisterAgreesWithPorcupine(t *testing.T) {
	t.Parallel()
	spec, verdicts := specifications[Register], map[Verdict]int{}
	for seed := range uint64(10_000) {
		operations := partitionsOf(&fewValues(seed).history)[0].operations
		candidates := reduce(spec, operations)
		if suitsLazySearch(spec, candidates) {
			found := searchRegister(unlimited, spec, candidates, limits{steps: 1_000_000})
			require.Equal(t, plainVerdict(spec, operations), found.verdict, describe(operations))
			verdicts[found.verdict]++
		}
	}
	assert.Greater(t, verdicts[Linearizable], 500)
	assert.Greater(t, verdicts[Violation], 500)
}

func TestALateRefusalDoesNotStandForASwapWithItsInput(t *testing.T) {
	t.Parallel()
	b := registerHistory().during(0, 1, write("a")).during(2, 1000, cas("a", "b", false)).
		during(3, 1000, cas("a", "b", true)).during(4, 5, read("b")).from(6, write("a"))
	found := searchRegister(unlimited, specifications[Register], recorded(b.pointers()), limits{})
	assert.Equal(t, Linearizable, found.verdict)
}

func TestABoundInStepsThatSufficesForPorcupineStillDecides(t *testing.T) {
	t.Parallel()
	spec, rescued := specifications[Register], 0
	for seed := range uint64(2000) {
		candidates := reduce(spec, partitionsOf(&fewValues(seed).history)[0].operations)
		bounds := limits{steps: 1 + seed%30}
		want := searchEagerly(unlimited, spec, candidates, bounds).verdict
		if want == Undecided || !suitsLazySearch(spec, candidates) {
			continue
		}
		require.Equal(t, want, search(unlimited, spec, candidates, bounds).verdict, seed)
		if searchRegister(unlimited, spec, candidates, bounds).verdict == Undecided {
			rescued++
		}
	}
	assert.Positive(t, rescued)
}

func TestManyTimeoutsOfFewValuesTakeFewSteps(t *testing.T) {
	t.Parallel()
	b := registerHistory().during(0, 0, write("0"))
	for i := range 40 {
		b.from(1, openCAS(fmt.Sprint(i%4), fmt.Sprint((i+1+i/4)%4)))
	}
	for i := range int64(8) {
		b.during(10+2*i, 11+2*i, read(fmt.Sprint(i%4)))
	}
	b.during(30, 31, write("x")).during(32, 33, read("1"))
	options := CheckOptions{StepsMax: 50_000, SkipWitness: true}
	candidates := reduce(specifications[Register], b.pointers())
	eager := searchEagerly(unlimited, specifications[Register], candidates, limits{steps: 50_000})
	require.Equal(t, Undecided, eager.verdict)
	found := search(unlimited, specifications[Register], candidates, limits{steps: 50_000})
	assert.Equal(t, Violation, found.verdict)
	assert.Equal(t, Violation, mustCheck(t, &b.history, options).Verdict)
}

func TestPorcupineDisputesAFalseViolationOfTheLazySearch(t *testing.T) {
	t.Parallel()
	b := registerHistory().during(0, 1, write("a")).during(2, 3, write("b")).during(4, 5, read("b")).
		from(6, write("a")).during(7, 8, read("a"))
	r := searchPartitions(unlimited, specifications[Register], partitionsOf(&b.history),
		CheckOptions{}.withDefaults())
	require.Equal(t, Linearizable, r.reports[0].Verdict)
	r.candidates[0] = append(r.candidates[0][:1], r.candidates[0][2:]...) // It loses the write of b.
	r.workers = 1
	r.searchOne(0, firstRoundSteps, unlimited)
	assert.Equal(t, StopDisputed, r.reports[0].Stop)
}

func TestAWitnessWithTheFirstWriteFailsOnlyIfItsHistoryDoes(t *testing.T) {
	t.Parallel()
	rescued := 0
	for seed := range uint64(3000) {
		h := &fewValues(seed).history
		h.Operations = h.Operations[1:] // Without the opening write, the initial value matters.
		w := mustCheck(t, h, CheckOptions{}).Witness
		for _, initial := range []string{"0", "1", "2"} {
			options := CheckOptions{Initial: Text(initial), SkipWitness: true}
			if w != nil && mustCheck(t, h, options).Verdict == Linearizable {
				require.Equal(t, Linearizable, mustCheck(t, w.withFirstWrite(h), options).Verdict, seed)
				rescued++
			}
		}
	}
	assert.Greater(t, rescued, 300)
}
