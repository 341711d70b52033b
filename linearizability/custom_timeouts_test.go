package linearizability_test

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"strconv"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

// swapped is Jepsen's register: five values, with compare-and-set.
var swapped = object{
	first: 0,
	choose: func(r *rand.Rand, _ any, _ int) request {
		return request{[]string{"read", "write", "swap"}[r.IntN(3)], 1 + r.IntN(5), 1 + r.IntN(5)}
	},
	apply: func(s any, q request) (any, any) {
		switch {
		case q.verb != "swap":
			return register.apply(s, q)
		case s == q.a:
			return q.b, true
		}
		return s, false
	},
}

// tally counts increments.
var tally = object{
	first: 0,
	choose: func(r *rand.Rand, _ any, _ int) request {
		return []request{{verb: "read"}, {verb: "add", a: 1}}[r.IntN(2)]
	},
	apply: account.apply,
}

// appended is a key of the store of the common Raft course. A write appends to its text.
var appended = object{
	first:  "",
	choose: register.choose,
	apply: func(s any, q request) (any, any) {
		if q.verb == "read" {
			return s, s
		}
		return s.(string) + strconv.Itoa(q.a) + ";", true
	},
}

func write(value int) porcupine.Operation {
	return porcupine.Operation{Input: request{verb: "write", a: value}, Output: true}
}

func read(value int) porcupine.Operation {
	return porcupine.Operation{Input: request{verb: "read"}, Output: value}
}

func lost(o porcupine.Operation) porcupine.Operation {
	o.Output = nil
	return o
}

func by(client int, o porcupine.Operation, call, end int64) porcupine.Operation {
	o.ClientId, o.Call, o.Return = client, call, end
	return o
}

// oneAtATime gives the operations times in their order. One without an output is pending.
func oneAtATime(history ...porcupine.Operation) []porcupine.Operation {
	for i := range history {
		o := &history[i]
		o.ClientId, o.Call, o.Return = i, int64(10*i), int64(10*i+5)
		if o.Output == nil {
			o.Return = math.MaxInt64
		}
	}
	return history
}

// eventsOf puts the return of each pending operation at the end.
func eventsOf(history []porcupine.Operation) (events []porcupine.Event) {
	for id, o := range history {
		events = append(events,
			porcupine.Event{Id: id, ClientId: o.ClientId, Kind: porcupine.CallEvent, Value: o.Input},
			porcupine.Event{Id: id, ClientId: o.ClientId, Kind: porcupine.ReturnEvent, Value: o.Output})
	}
	time := func(e porcupine.Event) int64 {
		if e.Kind == porcupine.CallEvent {
			return history[e.Id].Call
		}
		return history[e.Id].Return
	}
	slices.SortStableFunc(events, func(a, b porcupine.Event) int {
		return cmp.Compare(time(a), time(b))
	})
	return events
}

func TestTheStepsForAValidHistoryWithTimeoutsGrowWithItsLength(t *testing.T) {
	t.Parallel()
	for name, o := range map[string]object{"register": register, "account": account, "swap": swapped} {
		for _, n := range []int{3000, 30_000} {
			history, _ := o.run(workload{clients: 3, operations: n, timeouts: n / 100})
			r := checkWith(t.Context(), t, o.model(), history, lin.CheckOptions{StepsMax: 40 * uint64(n)})
			assert.Equal(t, lin.Linearizable, r.Verdict, "%s with %d operations", name, n)
		}
	}
}

func TestTimeoutsDoNotHideAViolationHoweverTheyAreRecorded(t *testing.T) {
	t.Parallel()
	for name, o := range map[string]object{"register": register, "tally": tally, "swap": swapped} {
		history, _ := o.run(workload{clients: 3, operations: 400, timeouts: 40})
		faulty := len(history) - 20
		faulty += slices.IndexFunc(history[faulty:], func(o porcupine.Operation) bool {
			return o.Input.(request).verb == "read"
		})
		history[faulty].Output = o.first // A node has lost its data.
		late := slices.Clone(history)
		for i := range late {
			late[i].Return = min(late[i].Return, 1<<40)
		}
		for form, newSource := range map[string]func() (*lin.Source, error){
			"pending": func() (*lin.Source, error) { return lin.NewSource(o.model(), history) },
			"late":    func() (*lin.Source, error) { return lin.NewSource(o.model(), late) },
			"events":  func() (*lin.Source, error) { return lin.NewEventSource(o.model(), eventsOf(late)) },
		} {
			source, err := newSource()
			require.NoError(t, err)
			r, err := source.Check(t.Context(), lin.CheckOptions{StepsMax: 1_000_000})
			require.NoError(t, err)
			require.Equal(t, lin.Violation, r.Verdict, "%s, %s", name, form)
			assert.Contains(t, r.Explanation(), fmt.Sprintf("} -> 0 (id %d)", r.Witness.First.ID))
			if form != "events" { // Events are numbered by their calls.
				assert.EqualValues(t, faulty, r.Witness.First.ID, "%s, %s", name, form)
			}
			require.NoError(t, r.WriteHTML(io.Discard))
		}
	}
}

func TestALostWriteTakesEffectOnlyOnceAndAfterItsCall(t *testing.T) {
	t.Parallel()
	for want, histories := range map[lin.Verdict][][]porcupine.Operation{
		lin.Linearizable: {{lost(write(7)), lost(write(7)), write(1), read(7), write(2), read(7)}},
		lin.Violation: {
			{lost(write(7)), write(1), read(7), write(2), read(7)},
			{lost(write(7)), write(1), read(7), write(2), read(7), lost(write(7))},
		},
	} {
		for _, history := range histories {
			r := checkWith(t.Context(), t, register.model(), oneAtATime(history...), lin.CheckOptions{})
			assert.Equal(t, want, r.Verdict)
		}
	}
}

func TestALateReturnMustTakeEffectWithItsOutput(t *testing.T) {
	t.Parallel()
	for value, want := range map[int]lin.Verdict{1: lin.Linearizable, 7: lin.Violation} {
		history := oneAtATime(write(1), read(value), write(2), read(2), write(3))
		history[1].Return = 1000
		r := checkWith(t.Context(), t, register.model(), history, lin.CheckOptions{})
		assert.Equal(t, want, r.Verdict)
	}
}

// The model has room for each put of the history, so it panics if the one put is repeated.
func TestAPanicAfterARepeatedTimeoutIsNotReported(t *testing.T) {
	t.Parallel()
	type mailbox struct {
		isFull bool
		takes  int
		taken  [1]bool
	}
	model, steps := counted(porcupine.Model{
		Init: func() any { return mailbox{} },
		Step: func(state, input, _ any) (bool, any) {
			m := state.(mailbox)
			if input == "take" && m.isFull {
				m.taken[m.takes] = true
				m.takes++
			}
			possible := input == "put" || m.isFull
			m.isFull = input == "put"
			return possible, m
		},
	})
	take := porcupine.Operation{Input: "take", Output: true}
	r := checkWith(t.Context(), t, model, oneAtATime(porcupine.Operation{Input: "put"}, take, take),
		lin.CheckOptions{})
	assert.Equal(t, lin.Violation, r.Verdict)
	assert.Less(t, steps.Load(), int64(1000))
}

// Step compares the pointers, so the two writes differ although they point to equal values.
func TestTimeoutsWithDifferentPointersAreNotEqual(t *testing.T) {
	t.Parallel()
	model := porcupine.Model{
		Init: func() any { return nil },
		Step: func(state, input, output any) (bool, any) {
			if input == nil {
				return state == output, state
			}
			return true, input
		},
		Equal: func(a, b any) bool { return a == b },
	}
	a, b := new(7), new(7)
	history := oneAtATime([]porcupine.Operation{{Input: a}, {Input: b}, {Output: b}, {Output: a}}...)
	r := checkWith(t.Context(), t, model, history, lin.CheckOptions{})
	assert.Equal(t, lin.Linearizable, r.Verdict)
	assert.Less(t, r.Partitions[0].Steps, uint64(30))
}

// The state is a set of letters in the order of their arrival. A hash of the text would keep the
// 11! orders apart.
func TestAModelWithItsOwnEqualGetsNoDefaultHash(t *testing.T) {
	t.Parallel()
	sorted := func(s any) string { return string(slices.Sorted(slices.Values([]byte(s.(string))))) }
	model := porcupine.Model{
		Init: func() any { return "" },
		Step: func(state, input, output any) (bool, any) {
			return input != "" || sorted(state) == output, state.(string) + input.(string)
		},
		Equal: func(a, b any) bool { return sorted(a) == sorted(b) },
	}
	history := []porcupine.Operation{{Input: "", Output: "abc", Call: 200, Return: 210}}
	for i, letter := range "abcdefghijk" {
		history = append(history, porcupine.Operation{ClientId: i, Input: string(letter), Return: 100})
	}
	r := checkWith(t.Context(), t, model, history, lin.CheckOptions{StepsMax: 100_000})
	assert.Equal(t, lin.Violation, r.Verdict)
}

func TestAnUndecidedResultNamesTheOperationThatTheSearchCouldNotPass(t *testing.T) {
	t.Parallel()
	history, stale := store.run(workload{clients: 3, operations: 3000, timeouts: 30, stale: true})
	r := checkWith(t.Context(), t, store.model(), history, lin.CheckOptions{StepsMax: 100_000})
	require.Equal(t, lin.Undecided, r.Verdict)
	assert.Regexp(t, fmt.Sprintf(`could not get past .* \(id %d\); that is only a hint`, stale), r)
	require.NoError(t, r.WriteHTML(io.Discard))
}

func TestTheWitnessOfAppendsIsCheap(t *testing.T) {
	t.Parallel()
	for _, operations := range []int{90, 900} {
		history, stale := appended.run(workload{clients: 3, operations: operations, stale: true})
		model, calls := counted(appended.model())
		model.Equal = func(a, b any) bool { calls.Add(1); return a == b }
		r := checkWith(t.Context(), t, model, history, lin.CheckOptions{})
		require.Equal(t, lin.Violation, r.Verdict)
		assert.EqualValues(t, stale, r.Witness.First.ID)
		assert.Less(t, calls.Load(), int64(5_000_000))
	}
}

// In each order of the history, a write comes before the read. Only the witness asks about others.
func TestTheFirstLineNamesAStaleReadWhoseStepPanicsInTheInitialState(t *testing.T) {
	t.Parallel()
	model := register.model()
	step := model.Step
	model.Init = func() any { return nil }
	model.Step = func(state, input, output any) (bool, any) {
		if input.(request).verb == "read" {
			return state.(int) == output, state
		}
		return step(state, input, output)
	}
	r := checkWith(t.Context(), t, model, oneAtATime(write(1), write(2), read(1)), lin.CheckOptions{})
	assert.Regexp(t, `\(id 2\) cannot be ordered: it would fit .* before .* \(id 1\)`, r.Explanation())
}

func TestMoreWorkersDecideNoLess(t *testing.T) {
	t.Parallel()
	history, _ := register.run(workload{clients: 5, operations: 1000, stale: true})
	busy := len(history)
	history = append(history, slices.Repeat(oneAtATime(write(1)), 63)...)
	model := register.model()
	model.Partition = func(all []porcupine.Operation) [][]porcupine.Operation {
		return append(slices.Collect(slices.Chunk(all[busy:], 1)), all[:busy])
	}
	var reports []string
	for _, workers := range []int{1, 2, 64} {
		r := checkWith(t.Context(), t, model, history,
			lin.CheckOptions{Workers: workers, MemoryMaxBytes: 16 << 20})
		require.Equal(t, lin.Violation, r.Verdict, "%d workers", workers)
		reports = append(reports, r.String())
	}
	assert.Len(t, slices.Compact(reports), 1)
}

// t.Fatal in Step ends its goroutine in this way.
func TestAStepThatEndsItsGoroutineEndsTheCallers(t *testing.T) {
	t.Parallel()
	model := register.model()
	model.Step = func(state, _, _ any) (bool, any) { runtime.Goexit(); return true, state }
	returned := make(chan bool)
	go func() {
		defer close(returned)
		_, _ = lin.CheckModel(t.Context(), model, oneAtATime(write(1)))
		returned <- true
	}()
	assert.False(t, <-returned)
}

// Sixty increments time out in an outage, and half of them take effect. Their request ids differ,
// so a search that prefers few pending operations first tries each smaller subset.
func TestAValidHistoryPassesIfManyDifferentTimeoutsTookEffectAtOnce(t *testing.T) {
	t.Parallel()
	var history []porcupine.Operation
	for id := range 60 {
		history = append(history, porcupine.Operation{Input: request{"add", 1, id}})
	}
	history = oneAtATime(append(history, read(30))...)
	r := checkWith(t.Context(), t, tally.model(), history, lin.CheckOptions{StepsMax: 100_000})
	assert.Equal(t, lin.Linearizable, r.Verdict)
}
