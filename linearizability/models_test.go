package linearizability

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// object is a plain implementation of a model, written apart from the checker's. apply performs
// an operation and returns its true result.
type object struct {
	model Model
	items []string
	x, y  int64
}

func (s object) apply(o *Operation) (next object, out Output, possible bool) {
	switch {
	case o.Kind == Acquire || o.Kind == Release:
		possible, s.x = (s.x == 1) == (o.Kind == Release), 1-s.x
		return s, out, possible
	case o.Kind == Enqueue || s.model == Set && o.Kind == Add:
		if o.Kind == Enqueue || !slices.Contains(s.items, o.Input.Value.Text) {
			s.items = append(slices.Clip(s.items), o.Input.Value.Text)
		}
	case o.Kind == Dequeue && len(s.items) > 0:
		out.Value, s.items = Text(s.items[0]), s.items[1:]
	case o.Kind == Members:
		out.Values = slices.Sorted(slices.Values(s.items))
	case o.Kind == Add:
		s.x += o.Input.Number.Value
	case o.Kind == Write:
		s.items = []string{o.Input.Value.Text}
	case o.Kind == Read && s.model == Counter:
		out.Number = Int(s.x)
	case o.Kind == Read && len(s.items) > 0:
		out.Value = Text(s.items[0])
	case o.Kind == Txn: // It reads one register and writes the other.
		text := o.Input.Value.String()
		if _, err := fmt.Sscanf(text, "[[:r :x nil] [:w :y %d]]", &s.y); err == nil {
			out.Value = literalOf(fmt.Sprintf("[[:r :x %d] [:w :y %d]]", s.x, s.y))
		} else if _, err := fmt.Sscanf(text, "[[:r :y nil] [:w :x %d]]", &s.x); err == nil {
			out.Value = literalOf(fmt.Sprintf("[[:r :y %d] [:w :x %d]]", s.y, s.x))
		}
	}
	return s, out, true
}

func (s object) step(o *Operation) (object, bool) {
	next, out, possible := s.apply(o)
	return next, possible && (o.Open || out.Value == o.Output.Value &&
		out.Number == o.Output.Number && slices.Equal(out.Values, o.Output.Values))
}

// bruteForce tries every order of the operations.
func bruteForce(s object, rest []*Operation) bool {
	if !slices.ContainsFunc(rest, func(o *Operation) bool { return !o.Open }) {
		return true
	}
	for i, o := range rest {
		if slices.ContainsFunc(rest, func(other *Operation) bool { return endOf(other) < o.Call }) {
			continue
		}
		if next, ok := s.step(o); ok && bruteForce(next, slices.Concat(rest[:i], rest[i+1:])) {
			return true
		}
	}
	return false
}

// shuffledRun runs an object, and then moves some operations in time.
func shuffledRun(seed uint64, model Model) *builder {
	random, s := newRandom(seed), object{model: model}
	b := &builder{history: History{Model: model, Unit: Steps}}
	unique := random.IntN(4) > 0
	for i := range 3 + random.IntN(6) {
		o, value := Operation{Kind: randomKind(random, model)}, int64(i+1)
		if !unique {
			value = int64(random.IntN(2))
		}
		switch {
		case o.Kind == CAS:
			o.Kind = Read
		case o.Kind == Txn:
			form := []string{"[[:r :x nil] [:w :y %d]]", "[[:r :y nil] [:w :x %d]]"}[random.IntN(2)]
			o.Input.Value = literalOf(fmt.Sprintf(form, value))
		case o.Kind == Add && model == Counter:
			o.Input.Number = Int(value - 2)
		case o.Kind == Add || o.Kind == Enqueue || o.Kind == Write:
			o.Input.Value = literalOf(fmt.Sprint(value))
		}
		next, out, possible := s.apply(&o)
		if !possible {
			continue
		}
		moment := int64(4 * i)
		if random.IntN(3) == 0 {
			moment = int64(random.IntN(32))
		}
		call := moment - int64(random.IntN(6))
		if random.IntN(5) == 0 {
			if b.from(call, o); random.IntN(2) == 0 {
				s = next
			}
			continue
		}
		o.Output = out
		if b.during(call, moment+int64(random.IntN(6)), o); random.IntN(10) > 0 {
			s = next
		}
	}
	return b
}

// The verdict, the order, the witness and the first operation that cannot be ordered are all
// judged by brute force over an independent implementation.
func TestModelsAgreeWithBruteForce(t *testing.T) {
	t.Parallel()
	for _, model := range []Model{Mutex, Queue, Counter, MultiRegister, Set, Register} {
		t.Run(string(model), func(t *testing.T) {
			t.Parallel()
			seeds, options := uint64(1500), CheckOptions{Workers: 1, Order: true}
			if model == MultiRegister {
				seeds, options.Initial = 200, literalOf("0")
			}
			counts := map[Verdict]int{}
			for seed := range seeds {
				b, empty := shuffledRun(seed, model), object{model: model}
				options.SearchAlways = seed%5 == 0
				report, all := mustCheck(t, &b.history, options), b.pointers()
				counts[report.Verdict]++
				require.Equal(t, bruteForce(empty, all), report.Verdict == Linearizable,
					"seed %d\n%s", seed, describe(all))
				if report.Verdict == Linearizable {
					for _, p := range report.Partitions {
						requireOrder(t, empty, p.Order, all)
					}
					if found, applies := decideZones(partitionsOrNone(&b.history), longBounds{}); applies &&
						model == Register {
						requireOrder(t, empty, found.order(), all)
					}
					continue
				}
				w := report.Witness
				require.False(t, bruteForce(empty, w.pointers()), "seed %d\n%s", seed, describe(all))
				require.False(t, bruteForce(empty, endsOpenAt(all, w.First.Return)), "seed %d", seed)
				require.True(t, bruteForce(empty, endsOpenAt(all, w.First.Return-1)), "seed %d", seed)
				// A dequeue can come first because it did not remove an element of the witness.
				require.True(t, slices.ContainsFunc(w.pointers(), func(o *Operation) bool {
					return identityOf(o) == identityOf(w.First)
				}) || model == Queue && lastResult(w.Operations).Return <= w.First.Return,
					"seed %d: the witness lacks %s", seed, w.First)
			}
			assert.Greater(t, counts[Linearizable], int(seeds/10))
			assert.Greater(t, counts[Violation], int(seeds/10))
		})
	}
}

func partitionsOrNone(h *History) []*Operation {
	for _, p := range partitionsOf(h) {
		return p.operations
	}
	return nil
}

func requireOrder(t *testing.T, s object, order, all []*Operation) {
	t.Helper()
	for i, o := range order {
		var possible bool
		s, possible = s.step(o)
		early := slices.ContainsFunc(order[i:], func(p *Operation) bool { return endOf(p) < o.Call })
		require.True(t, possible && !early, "%s in\n%s", o, describe(order))
	}
	for _, o := range all {
		require.True(t, o.Open || slices.Contains(order, o), "the order lacks %s", o)
	}
}

// sequential writes a history.txt in which each "F INPUT | OUTPUT" completes before the next.
func sequential(operations ...string) string {
	var b strings.Builder
	for _, o := range operations {
		process := "0"
		if rest, other := strings.CutPrefix(o, "1 "); other {
			process, o = "1", rest
		}
		f, values, _ := strings.Cut(o, " ")
		input, output, differs := strings.Cut(values, " | ")
		if !differs {
			output = input
		}
		fmt.Fprintf(&b, "%s\t:invoke\t:%s\t%s\n%[1]s\t:ok\t:%[2]s\t%[4]s\n", process, f, input, output)
	}
	return b.String()
}

func TestKafkaAnomalies(t *testing.T) {
	t.Parallel()
	send := func(offset, value int) string {
		return fmt.Sprintf(`send [[:send "k" %d]] | [[:send "k" [%d %[1]d]]]`, value, offset)
	}
	poll := func(records string) string { return `poll [[:poll]] | [[:poll {"k" [` + records + `]}]]` }
	sent := []string{send(3, 1), send(7, 2), send(20, 3)}
	for want, more := range map[string][]string{
		"linearizable": {
			poll("[3 1] [7 2]"), poll(""), "1 " + poll("[3 1]"), `assign ["k"]`, poll("[7 2]"),
		},
		"skipped 2 at offset 7": {poll("[3 1]"), poll("[20 3]"), "1 " + poll("[7 2]")},

		"a consumer skipped 2 at offset 7":          {poll("[3 1] [20 3]")},
		"went back to offset 3 after offset 7":      {poll("[3 1] [7 2]"), poll("[3 1]")},
		"lost 2 records (1, 2)":                     {poll("[20 3]")},
		"9 at offset 30, which was never sent":      {poll("[30 9]")},
		"1 was sent once but is at offsets 3 and 4": {poll("[4 1]")},
		"offset 7 holds both 2 and 4":               {send(7, 4)},
		"the append of record 2 at offset 7":        {send(5, 4)},
		"from offset 3 returned 4 records before":   {poll("[3 1] [7 2] [20 3] [21 4]"), send(21, 4)},
	} {
		r := checkText(t, sequential(append(slices.Clip(sent), more...)...), LoadOptions{},
			CheckOptions{Order: true})
		assert.Equal(t, Kafka, r.Source.History.Model)
		assert.Contains(t, r.Explanation(), want)
		assert.False(t, strings.HasPrefix(want, "lost 2") && r.Witness.Minimal, want)
		if want == "linearizable" {
			assert.Len(t, r.Partitions[0].Order, 7)
		}
	}
}

func TestAMachinesWitnessKeepsWhatExplainsTheState(t *testing.T) {
	t.Parallel()
	run := slices.Repeat([]string{"acquire nil", "release nil"}, 100)
	r := checkText(t, sequential(append(run, "acquire nil", "1 acquire nil", "release nil")...),
		LoadOptions{}, CheckOptions{})
	require.Len(t, r.Witness.Operations, 3, "with the release after which the acquire would fit")
	assert.EqualValues(t, 401, r.Witness.Operations[0].Line, "the holder, not an earlier acquire")
	assert.EqualValues(t, 403, r.Witness.First.Line)
}

func TestALargeSetNamesItsLostElements(t *testing.T) {
	t.Parallel()
	var run, members []string
	for i := range 20_000 {
		if run = append(run, fmt.Sprint("add ", i)); i != 77 && i != 12_345 {
			members = append(members, fmt.Sprint(i))
		}
	}
	r := checkText(t, sequential(append(run, "read nil | #{"+strings.Join(members, " ")+"}")...),
		LoadOptions{}, CheckOptions{})
	assert.Contains(t, r.Explanation(), "lost 2 elements (77, 12345)")
	assert.False(t, r.Witness.Minimal, "one lost element is a smaller witness")
	assert.Zero(t, r.Partitions[0].Steps, "a set needs no search")
}
