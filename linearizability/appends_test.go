package linearizability

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// appendRun returns a linearizable history. Operation i takes effect at the time 10*i, and about
// so many operations overlap as there are clients. next returns a write, or a get without a result.
func appendRun(random *rand.Rand, count, clients int, next func(i int) Operation) *History {
	h, texts := &History{Model: KV, Unit: Steps}, map[string]Value{}
	for i := range count {
		o := next(i)
		if o.Kind == Get {
			o.Output.Value = Text(texts[o.Key].Text)
		} else {
			_, texts[o.Key] = stepKV(texts[o.Key], &o)
		}
		moment, reach := int64(10*(i+clients)), int64(5*clients)
		o.Client, o.ID = i%clients, uint64(i)
		o.Call, o.Return = moment-random.Int64N(reach), moment+random.Int64N(reach)
		h.Operations = append(h.Operations, o)
	}
	return h
}

// spoiltAppends returns a short history with puts, deletes, pending writes and perhaps a fault.
func spoiltAppends(seed uint64) *History {
	random := newRandom(seed)
	format := []string{"v%d", "%d"}[seed%2] // With bare numbers, "12" may also be "1" and "2".
	h := appendRun(random, 2+random.IntN(9), 1+random.IntN(5), func(i int) Operation {
		value := fmt.Sprintf(format, []int{1, 2, 12, 3, 21, 4, 5, 6, 7, 8}[i])
		if (i == 0 || seed%4 > 1) && random.IntN(4) == 0 {
			return Operation{Kind: Delete}
		}
		return []Operation{put(value), appended(value), appended(value), get(""), get("")}[random.IntN(5)]
	})
	for i := range h.Operations {
		o, other := &h.Operations[i], h.Operations[random.IntN(len(h.Operations))]
		o.Client, o.Call, o.Return = i, o.Call/5, o.Return/5 // A coarse clock gives equal times.
		switch fault := random.IntN(12); {
		case fault == 0:
			o.Call = random.Int64N(30)
			o.Return = o.Call + random.Int64N(10)
		case fault == 1:
			*o = *pendingCopy(o)
		case fault == 2 && o.Kind == Get:
			o.Output.Value = Text(other.Output.Value.Text)
		case fault == 3 && o.Kind == Get:
			o.Output.Value.Text += other.Input.Value.Text
		}
	}
	return h
}

func TestUniqueAppendsGetTheVerdictOfTheSearch(t *testing.T) {
	t.Parallel()
	seeds, verdicts := longtest.Size[uint64](50_000, 2000), map[Verdict]int{}
	for seed := range seeds {
		operations := partitionsOf(spoiltAppends(seed))[0].operations
		found, applies := decideAppends(operations, longBounds{ended: unlimited, initial: Text("")})
		verdicts[found.verdict]++
		if !applies {
			continue
		}
		require.Equal(t, plainVerdict(&kvSpecification, operations), found.verdict, "seed %d", seed)
		if found.verdict == Violation {
			require.Equal(t, Violation, plainVerdict(&kvSpecification, found.witness), "seed %d", seed)
		} else {
			requireKVOrder(t, found.order(), operations)
		}
	}
	assert.Greater(t, verdicts[Violation], int(seeds/10))
	assert.Greater(t, verdicts[Linearizable], int(seeds/10))
	assert.Positive(t, verdicts[0], "some histories are left to the search")
}

func requireKVOrder(t *testing.T, order, all []*Operation) {
	t.Helper()
	state, latest := Text(""), int64(0)
	for _, o := range order {
		isPossible, next := stepKV(state, o)
		if !isPossible || endOf(o) < latest {
			require.Fail(t, "the order is wrong", describe(order))
		}
		state, latest = next, max(latest, o.Call)
	}
	for _, o := range all {
		require.True(t, o.Open || slices.Contains(order, o))
	}
}

// manyAppends returns a history of which half is appends. stale is a get that lacks half its text.
func manyAppends(count, clients, keys int, hasStale bool) (h *History, stale uint64) {
	random := newRandom(1)
	h = appendRun(random, count, clients, func(i int) Operation {
		o := []Operation{appended(fmt.Sprintf("x%dy", i)), get("")}[random.IntN(2)]
		o.Key = fmt.Sprint("k", random.IntN(keys))
		return o
	})
	if hasStale {
		late := h.Operations[count*9/10:]
		o := &late[slices.IndexFunc(late, func(o Operation) bool { return o.Kind == Get })]
		text := o.Output.Value.Text
		o.Output.Value.Text, stale = text[:strings.LastIndex(text[:len(text)/2], "y")+1], o.ID
	}
	h.Sort()
	return h, stale
}

func TestManyConcurrentAppendsNeedNoSearch(t *testing.T) {
	t.Parallel()
	h, _ := manyAppends(400, 50, 1, false)
	assert.Equal(t, Linearizable, mustCheck(t, h, CheckOptions{StepsMax: 1}).Verdict)
	h, stale := manyAppends(400, 50, 1, true)
	report := mustCheck(t, h, CheckOptions{StepsMax: 1})
	require.Equal(t, Violation, report.Verdict)
	assert.Equal(t, stale, report.Witness.First.ID)
	require.NotNil(t, report.Witness.Conflict)
	assert.Equal(t, stale, report.Witness.Conflict.Widened.ID)
}

// appendsAndDeletes returns a history of one key, in which one operation of so many is a delete.
func appendsAndDeletes(seed uint64, count, clients, period int) *History {
	random := newRandom(seed)
	return appendRun(random, count, clients, func(i int) Operation {
		if random.IntN(period) == 0 {
			return Operation{Kind: Delete}
		}
		return []Operation{appended(fmt.Sprintf("x%dy", i)), get("")}[random.IntN(2)]
	})
}

func TestAppendsAmongDeletesNeedNoSearch(t *testing.T) {
	t.Parallel()
	violations := 0
	for seed := range uint64(60) {
		h := appendsAndDeletes(seed, 400, 20, []int{8, 25, 80}[seed%3])
		for i := range h.Operations {
			h.Operations[i].Client = i
		}
		operations := partitionsOf(h)[0].operations
		bounds := longBounds{ended: unlimited, initial: Text("")}
		found, _ := decideAppends(operations, bounds)
		require.Equal(t, Linearizable, found.verdict, "seed %d: %s", seed, found.obstacle)
		requireKVOrder(t, found.order(), operations)

		gets := filter(operations, func(o *Operation) bool { return o.Kind == Get })
		gets[len(gets)*9/10].Output.Value = Text("")
		found, applies := decideAppends(operations, bounds)
		// With 50 deletes, the attempts to refute a history may run out.
		require.True(t, applies || seed%3 == 0, "seed %d: %s", seed, found.obstacle)
		if found.verdict == Violation {
			violations++
		}
	}
	assert.Greater(t, violations, 10)
}

func TestAnUndecidedKeySaysWhyItWasSearched(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	for i := range 12 {
		fmt.Fprintf(&text, `{"client":%d,"id":0,"kind":"append","input":{"value":"v%d."},"output":{},`+
			`"call":0,"return":1}`+"\n", i, i%11)
	}
	text.WriteString(`{"client":0,"id":1,"kind":"get","output":{"value":"v1."},"call":2,"return":3}`)
	result := checkText(t, text.String(), LoadOptions{Model: KV}, CheckOptions{StepsMax: 1})
	require.Equal(t, Undecided, result.Verdict)
	assert.Contains(t, strings.Join(result.Notes, "\n"), `a search, because the append of "v0."`)
}

// BenchmarkUniqueAppends reads and checks 100,000 operations by 50 clients on 100 keys.
func BenchmarkUniqueAppends(b *testing.B) {
	for _, want := range []Verdict{Linearizable, Violation} {
		b.Run(want.String(), func(b *testing.B) {
			h, _ := manyAppends(100_000, 50, 100, want == Violation)
			path := filepath.Join(b.ArtifactDir(), "appends.jsonl")
			require.NoError(b, WriteFile(path, h))
			for b.Loop() {
				source, err := Load(b.Context(), path, LoadOptions{})
				require.NoError(b, err)
				result, err := source.Check(b.Context(), CheckOptions{})
				require.NoError(b, err)
				require.Equal(b, want, result.Verdict)
			}
		})
	}
}
