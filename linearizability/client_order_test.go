package linearizability

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/histgen"
)

// tiedHistory returns a few operations of up to three clients on two keys. Most times are equal.
func tiedHistory(random *rand.Rand, model Model) *History {
	h := &History{Model: model, Unit: Steps}
	for client := range 1 + random.IntN(3) {
		time := int64(random.IntN(2))
		for id := range 1 + random.IntN(3) {
			o := Operation{Client: client, ID: uint64(id), Key: "x", Call: time}
			if random.IntN(3) == 0 {
				o.Key = "y"
			}
			o.Return = time + int64(random.IntN(3)/2)
			time = o.Return + int64(random.IntN(6)/5)
			fillTied(random, model, &o)
			if _, mutates := writtenBy(&o); mutates && random.IntN(8) == 0 {
				h.Operations = append(h.Operations, *pendingCopy(&o))
				break
			}
			h.Operations = append(h.Operations, o)
		}
	}
	return h
}

func fillTied(random *rand.Rand, model Model, o *Operation) {
	own, writes := Text(fmt.Sprint(o.Client, o.ID)), random.IntN(2) == 0
	var seen Value
	if random.IntN(3) == 0 {
		seen = Text(fmt.Sprint(random.IntN(2), 0))
	}
	switch {
	case model == Mutex && writes:
		o.Kind = Acquire
	case model == Mutex:
		o.Kind = Release
	case model == Set && writes:
		o.Kind, o.Input.Value = Add, own
	case model == Queue && writes:
		o.Kind, o.Input.Value = Enqueue, own
	case writes:
		o.Kind, o.Input.Value = Write, own
	case model == Set:
		o.Kind = Members
		if seen.Present {
			o.Output.Values = []string{seen.Text}
		}
	case model == Queue:
		o.Kind, o.Output.Value = Dequeue, seen
	default:
		o.Kind, o.Output.Value = Read, seen
	}
}

// hasOrder tries every order that keeps real time and, if inOrder is set, each client's own order.
func hasOrder(spec *specification, left []Operation, states map[string]any, inOrder bool) bool {
	if !slices.ContainsFunc(left, func(o Operation) bool { return !o.Open }) {
		return true
	}
	for i, o := range left {
		if slices.ContainsFunc(left, func(p Operation) bool {
			return endOf(&p) < o.Call || inOrder && p.Client == o.Client && p.ID < o.ID
		}) {
			continue
		}
		before, possible := states[o.Key], false
		if spec.machine != nil {
			possible, states[o.Key] = spec.machine.step(before, &o)
		} else {
			possible, states[o.Key] = spec.step(before.(Value), &o)
		}
		found := possible && hasOrder(spec, slices.Delete(slices.Clone(left), i, i+1), states, inOrder)
		states[o.Key] = before
		if found {
			return true
		}
	}
	return false
}

func TestTiesGetTheVerdictOfTryingEveryOrder(t *testing.T) {
	t.Parallel()
	for _, model := range []Model{Register, Set, Queue, Mutex} {
		random, spec, byTies := newRandom(1), specifications[model], 0
		var initial any = spec.initial
		if spec.machine != nil {
			initial = spec.machine.initial
		}
		for range 1000 {
			h, states := tiedHistory(random, model), map[string]any{"x": initial, "y": initial}
			want := hasOrder(spec, h.Operations, states, true)
			if !want && hasOrder(spec, h.Operations, states, false) {
				byTies++
			}
			result, err := (&Source{History: h, Counts: Counts{OK: 1}}).Check(t.Context(), CheckOptions{})
			require.NoError(t, err)
			require.Equal(t, want, result.Verdict == Linearizable, "%v\n%+v", result, h.Operations)
			if !want {
				require.False(t, hasOrder(spec, result.Witness.Operations, states, true),
					"the witness has an order: %v\n%+v", result, h.Operations)
			}
		}
		assert.Greater(t, byTies, 10, "%s: too few violations that only ties show", model)
	}
}

func TestACoarseClockLeavesAHistoryLinearizable(t *testing.T) {
	t.Parallel()
	for _, model := range histgen.Models() {
		for _, coarser := range []int64{4, 20} {
			h := mustGenerate(t, histgen.Options{
				Seed: 1, Model: model, Operations: 400, Clients: 3, Keys: 2, PlainWrites: true,
				Plant: histgen.PlantNone,
			})
			for i := range h.Operations {
				o := &h.Operations[i]
				o.Call, o.Return = o.Call/coarser, o.Return/coarser
			}
			require.NotNil(t, clientOrderOf(h))
			report := mustCheck(t, h, CheckOptions{})
			assert.Equal(t, Linearizable, report.Verdict, "%s: %s", model, report.Summary())
		}
	}
}

func TestTiesOfSeveralKindsAreExplained(t *testing.T) {
	t.Parallel()
	line := func(client, id int, rest string, call, returned int) string {
		return fmt.Sprintf(`{"client":%d,"id":%d,%s,"call":%d,"return":%d}`+"\n",
			client, id, rest, call, returned)
	}
	write := func(key string) string {
		return `"kind":"write","key":"` + key + `","input":{"value":1},"output":{}`
	}
	miss := func(key string) string {
		return `"kind":"read","key":"` + key + `","output":{"value":null}`
	}
	send := func(n int) string {
		return fmt.Sprintf(`"kind":"send","input":{"value":%d},"output":{"offset":%[1]d}`, n)
	}
	for _, c := range [][2]string{
		{line(0, 0, write("x"), 5, 5) + line(0, 1, miss("x"), 5, 5), "had returned earlier"},
		{line(0, 9, write("x"), 5, 5) + line(0, 3, miss("x"), 5, 5), "linearizable"},
		{
			line(0, 5, miss("x"), 1, 2) + line(0, 9, write("x"), 5, 5) + line(0, 3, miss("x"), 5, 5),
			"had returned earlier",
		},
		{line(0, 0, write("x"), 0, 5) + line(1, 0, miss("x"), 5, 9), "linearizable"},
		{line(0, 0, send(2), 0, 5) + line(0, 1, send(1), 5, 9), "violation"},
		{
			line(0, 0, write("x"), 0, 5) + line(0, 1, miss("y"), 5, 9) +
				line(1, 0, write("y"), 0, 5) + line(1, 1, miss("x"), 5, 9),
			`no order of the keys ["x" "y"] together`,
		},
	} {
		result := checkText(t, c[0], LoadOptions{}, CheckOptions{})
		assert.Contains(t, result.Explanation(), c[1], c[0])
	}
}
