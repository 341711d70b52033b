package linearizability

import (
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/histgen"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// TestNoDropMakesAViolation tries each way in which the shrinker takes operations
// away on histories that are linearizable: what is left must be so too.
func TestNoDropMakesAViolation(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	for _, model := range histgen.Models() {
		t.Run(string(model), func(t *testing.T) {
			t.Parallel()
			spec := specifications[model]
			s := &shrinker{spec: spec, ended: unlimited}
			ends, beginnings, chunks := 0, 0, 0
			for seed := range randomPartitions(model) {
				operations := randomPartition(seed, model).pointers()
				if plainVerdict(spec, operations) == Violation {
					continue
				}
				still := func(rest []*Operation, how string) int {
					require.Equal(t, Linearizable, plainVerdict(spec, rest), "seed %d, %s of\n%sto\n%s",
						seed, how, describe(operations), describe(rest))
					return len(operations) - len(rest)
				}
				if spec.opaque {
					for to := range len(operations) {
						s.stepsLeft, s.stepsEach = 1_000, 1_000
						require.Equal(t, operations, s.forget(operations, to+1), "seed %d", seed)
					}
				} else {
					for _, at := range cutTimes(operations) {
						ends += still(s.endsAt(operations, at), "cut of the end")
					}
					for _, w := range cutWrites(operations) {
						beginnings += still(s.beginsWith(operations, w), "cut of the beginning")
					}
				}
				for to := range len(operations) {
					for from := range to {
						chunks += still(dropChunk(spec, operations, from, to), "drop")
					}
				}
			}
			if !spec.opaque {
				assert.Greater(t, ends, 100)
				assert.Greater(t, beginnings, 100)
			}
			assert.Greater(t, chunks, 100)
		})
	}
}

// swapChain returns a valid history in which most values come from a compare and set, so that each
// needs the one before. A fifth of the writes time out.
func swapChain(seed uint64) []*Operation {
	random, b, held := newRandom(seed), registerHistory(), "0"
	b.during(0, 1, write(held))
	for i := range int64(14) {
		next := strconv.Itoa(random.IntN(6))
		o := []Operation{
			read(held), write(next), cas(held, next, true), cas(held, next, true),
			cas(next, "0", next == held),
		}[random.IntN(5)]
		call, returned := 20+10*i-random.Int64N(12), 20+10*i+random.Int64N(12)
		timesOut := o.Kind != Read && random.IntN(5) == 0
		if _, after := stepRegister(Text(held), &o); !timesOut || random.IntN(2) == 0 {
			held = after.Text
		}
		if timesOut {
			b.from(call, *pendingCopy(&o))
		} else {
			b.during(call, returned, o)
		}
	}
	return slices.SortedFunc(slices.Values(b.pointers()), byCall)
}

func TestNoCutOrShortcutFailsAValidChainOfSwaps(t *testing.T) {
	t.Parallel()
	spec := specifications[Register]
	s := &shrinker{spec: spec, ended: unlimited}
	for seed := range uint64(150) {
		operations := swapChain(seed)
		passes := func(rest []*Operation, how string) {
			found := search(unlimited, spec, reduce(spec, rest), limits{})
			if found.verdict != Linearizable || unwritten(spec, rest) != nil {
				t.Fatalf("seed %d, %s of\n%sto\n%s", seed, how, describe(operations), describe(rest))
			}
		}
		passes(operations, "reduction")
		for _, at := range cutTimes(operations) {
			passes(endsOpenAt(operations, at), "prefix")
			ended := s.endsAt(operations, at)
			passes(ended, "cut")
			for _, w := range cutWrites(ended) {
				passes(s.beginsWith(ended, w), "cut")
			}
		}
		for from := range operations {
			passes(dropChunk(spec, operations, from, min(from+3, len(operations))), "drop")
		}
	}
}

// TestWitnessesAreMinimal judges witnesses of random violations by plain Porcupine:
// they are violations, parts of the history, and nothing more can be dropped.
func TestWitnessesAreMinimal(t *testing.T) {
	t.Parallel()
	for _, model := range histgen.Models() {
		spec := specifications[model]
		if spec.opaque {
			continue // TestWeakenedWitnessesAreViolations has these
		}
		t.Run(string(model), func(t *testing.T) {
			t.Parallel()
			found, smaller, named := 0, 0, 0
			for seed := range randomPartitions(model) / 4 {
				b := randomPartition(seed, model)
				report := mustCheck(t, &b.history, CheckOptions{})
				if report.Verdict != Violation {
					require.Nil(t, report.Witness)
					continue
				}
				found++
				w := report.Witness
				require.True(t, w.Minimal)
				requireMinimal(t, spec, w, b)
				if len(w.Operations) < len(b.history.Operations) {
					smaller++
				}
				if w.Conflict != nil {
					named++
				}
			}
			assert.Greater(t, found, 50)
			assert.Greater(t, smaller, found/2)
			assert.Greater(t, named, found/2)
		})
	}
}

func requireMinimal(t *testing.T, spec *specification, w *Witness, b *builder) {
	t.Helper()
	for _, o := range w.Operations {
		original := recordedAs(of(&o), b.pointers())[0]
		require.Contains(t, []Operation{*original, *pendingCopy(original)}, o)
	}
	operations := w.pointers()
	require.Equal(t, Violation, plainVerdict(spec, operations))
	for i := range operations {
		rest := dropChunk(spec, operations, i, i+1)
		if len(rest) < len(operations) && hasAll(rest, w.named()) {
			require.Equal(t, Linearizable, plainVerdict(spec, rest),
				"%s can be dropped from\n%s", operations[i], describe(operations))
		}
	}
}

// A value that was overwritten long ago must not look like one that nobody wrote.
func TestWitnessesKeepTheOriginOfWhatTheyShow(t *testing.T) {
	t.Parallel()
	b := registerHistory()
	at := int64(0)
	next := func(o Operation) {
		b.during(at, at+1, o)
		at += 2
	}
	next(write("old"))
	for range 50 {
		next(write("x"))
		next(read("x"))
		next(cas("x", "y", true))
		next(cas("x", "z", false))
	}
	next(read("old"))
	report := mustCheck(t, &b.history, CheckOptions{})
	require.Equal(t, Violation, report.Verdict)
	require.Len(t, report.Witness.Operations, 3)
	assert.Equal(t, write("old").Input, report.Witness.Operations[0].Input)
	assert.Equal(t, ConflictStale, report.Witness.Conflict.Kind)
}

func TestShrinkingStopsAtItsBound(t *testing.T) {
	t.Parallel()
	h := mustGenerate(t, histgen.Options{
		Seed: 3, Model: Register, Operations: 400, Clients: 4, Keys: 1, Plant: histgen.PlantStaleRead,
	})
	report := mustCheck(t, h, CheckOptions{ShrinkStepsMax: 1})
	require.Equal(t, Violation, report.Verdict)
	assert.False(t, report.Witness.Minimal)
	spec := specifications[h.Model]
	assert.Equal(t, Violation, plainVerdict(spec, report.Witness.pointers()))
	assert.Nil(t, report.Witness.Conflict)
	assert.Contains(t, report.Summary(), "cannot be ordered: no order explains the")
}
