package linearizability

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// smallCase is a random model with a history that brute force can decide.
type smallCase struct {
	model porcupine.Model
	// history has the operations of each client in their order.
	history []porcupine.Operation
}

// The size of a small model.
const smallStates, smallInputs, smallOutputs = 5, 4, 2

// smallTable has the successors of each state, for each input and output.
type smallTable [smallInputs][smallOutputs][smallStates][]any

// newSmallTable lets each request write, read, swap, count, or go to a random state. A third of the
// tables are those of a register with two values, whose timeouts write.
func newSmallTable(r *rand.Rand, isDeterministic bool) (table smallTable) {
	const write, read, swap, swapOrStay, count, anything = 0, 1, 2, 3, 4, 5
	isRegister := r.IntN(3) == 0
	for i := range smallInputs * smallOutputs {
		input, output := i/smallOutputs, i%smallOutputs
		shape, a, b := r.IntN(anything+1), r.IntN(smallStates), r.IntN(smallStates)
		if isRegister {
			shape, a = input/2, []int{1, 0, 1, output}[input]
		}
		for s := range smallStates {
			var next []any
			switch {
			case shape == write, shape == read && s == a:
				next = []any{a}
			case (shape == swap || shape == swapOrStay) && s == a:
				next = []any{b}
			case shape == swapOrStay:
				next = []any{s}
			case shape == count:
				next = []any{(s + 1) % smallStates}
			case shape == anything:
				next = []any{r.IntN(smallStates)}
			}
			if !isDeterministic && r.IntN(5) == 0 {
				next = append(next, r.IntN(smallStates))
			}
			table[input][output][s] = next
		}
	}
	return table
}

func newSmallCase(seed uint64) smallCase {
	r := rand.New(rand.NewPCG(seed, 2)) //nolint:forbidigo // The seed is fixed.
	isDeterministic := r.IntN(3) > 0
	table := newSmallTable(r, isDeterministic)
	successors := func(state, input, output any) []any {
		return table[input.(int)][output.(int)][state.(int)]
	}
	c := smallCase{model: porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, input, output any) (bool, any) {
			if next := successors(state, input, output); next != nil {
				return true, next[0]
			}
			return false, nil
		},
	}}
	if !isDeterministic {
		own := porcupine.NondeterministicModel{Init: func() []any { return []any{0} }, Step: successors}
		c.model = own.ToModel()
	}
	add := func(client int, call, end int64, inputs int) {
		c.history = append(c.history, porcupine.Operation{
			ClientId: client, Input: r.IntN(inputs), Output: r.IntN(smallOutputs), Call: call, Return: end,
		})
	}
	// A timeout is pending or returns late. It has few inputs, so that some are equal.
	addTimeout := func(client int, call int64) {
		add(client, call, []int64{math.MaxInt64, math.MaxInt64, 100 + r.Int64N(2)}[r.IntN(3)], 2)
	}
	clients := 1 + r.IntN(3)
	for client := range clients {
		at := int64(0)
		for range 1 + r.IntN(9/clients) {
			call := at + r.Int64N(2) // Without a gap, the two operations are tied.
			at = call + r.Int64N(4)
			add(client, call, at, smallInputs)
		}
		if r.IntN(3) == 0 {
			addTimeout(client, at+r.Int64N(2))
		}
	}
	for i := range r.IntN(5) {
		addTimeout(clients+i, r.Int64N(8))
	}
	return c
}

// precedes reports whether the operation at i must take effect before the one at j.
func (c smallCase) precedes(i, j int) bool {
	a, b := c.history[i], c.history[j]
	return a.Return < b.Call || a.ClientId == b.ClientId && i < j
}

// place returns the state after one more operation. placed has a bit for each earlier one.
func (c smallCase) place(state any, placed uint, next int) (possible bool, after any) {
	for i := range c.history {
		if placed&(1<<next) != 0 || placed&(1<<i) == 0 && c.precedes(i, next) {
			return false, nil
		}
	}
	return c.model.Step(state, c.history[next].Input, c.history[next].Output)
}

func (c smallCase) isComplete(placed uint) bool {
	for i, o := range c.history {
		if placed&(1<<i) == 0 && o.Return != math.MaxInt64 {
			return false
		}
	}
	return true
}

// hasOrder tries each order of each subset. failed has the beginnings that it has ruled out.
func (c smallCase) hasOrder(state any, placed uint, failed map[string]bool) bool {
	key := fmt.Sprint(placed, state)
	if c.isComplete(placed) || failed[key] {
		return !failed[key]
	}
	for i := range c.history {
		if ok, next := c.place(state, placed, i); ok && c.hasOrder(next, placed|1<<i, failed) {
			return true
		}
	}
	failed[key] = true
	return false
}

// compare runs the lazy search without Porcupine's turn, which would hide a false violation. It
// returns the right verdict, and an error if the search has another one, or an invalid order.
func (c smallCase) compare(t *testing.T, prepare func(*lazySearch)) (Verdict, error) {
	t.Helper()
	source, err := NewSource(c.model, c.history)
	require.NoError(t, err)
	spec := source.custom.specification(t.Context())
	spec = spec.withTies(clientOrderOf(source.History), CheckOptions{})
	candidates := recorded(partitionsOf(source.History)[0].operations)
	l := newLazySearch(unlimited, spec, candidates, limits{})
	prepare(l)
	found, want := l.decide(), Violation
	if c.hasOrder(c.model.Init(), 0, map[string]bool{}) {
		want = Linearizable
	}
	if found.verdict != want {
		return want, fmt.Errorf("expected %s, got %s", want, found.verdict)
	}
	state, placed := c.model.Init(), uint(0)
	for _, o := range found.deepest.effective() {
		possible, next := c.place(state, placed, int(o.ID))
		if !possible {
			return want, fmt.Errorf("operation %d is impossible in the order", o.ID)
		}
		state, placed = next, placed|1<<o.ID
	}
	if want == Linearizable && !c.isComplete(placed) {
		return want, fmt.Errorf("the order has only the operations %b", placed)
	}
	return want, nil
}

func TestTheLazySearchAgreesWithBruteForce(t *testing.T) {
	t.Parallel()
	runs, seen := longtest.Size[uint64](200_000, 8000), map[string]uint64{}
	for seed := range runs {
		var l *lazySearch
		var late []bool
		verdict, err := newSmallCase(seed).compare(t, func(prepared *lazySearch) {
			l, late = prepared, slices.Clone(prepared.optional)
		})
		require.NoError(t, err, "seed %d", seed)
		for name, happened := range map[string]bool{
			verdict.String():              true,
			"ties":                        len(l.awaited) > 0,
			"equal pending operations":    len(l.kinds) < len(l.pending),
			"a kind that is counted":      slices.Contains(l.counted, true),
			"a late return that is moved": !slices.Equal(late, l.optional),
		} {
			if happened {
				seen[name]++
			}
		}
	}
	require.Len(t, seen, 6)
	for name, count := range seen {
		assert.Greater(t, count, runs/200, name)
	}
}

func TestBruteForceFindsAMistakeInEachRule(t *testing.T) {
	t.Parallel()
	for name, plant := range map[string]func(*lazySearch){
		"operations with different outputs are equal": func(l *lazySearch) {
			request := l.spec.machine.request
			l.spec.machine.request = func(o *Operation) any { return request(o).([3]any)[1] }
		},
		"only completed operations notice a change": func(l *lazySearch) {
			l.mistake = onlyCompletedOperationsNotice
		},
		"an order may repeat an operation": func(l *lazySearch) { l.mistake = repeatsPass },
	} {
		isCaught := false
		for seed := uint64(0); seed < 8000 && !isCaught; seed++ {
			c := newSmallCase(seed)
			if _, err := c.compare(t, plant); err != nil {
				t.Logf("%s: seed %d: %v", name, seed, err)
				isCaught = true
			}
		}
		assert.True(t, isCaught, name)
	}
}

// The witness is searched with the same rules, on parts of the history.
func TestTheWitnessOfAHistoryWithTimeoutsIsAViolation(t *testing.T) {
	t.Parallel()
	runs := longtest.Size[uint64](20_000, 1500)
	for seed := range runs {
		c := newSmallCase(seed)
		source, err := NewSource(c.model, c.history)
		require.NoError(t, err)
		r, err := source.Check(t.Context(), CheckOptions{PendingOptional: true})
		require.NoError(t, err)
		isValid := c.hasOrder(c.model.Init(), 0, map[string]bool{})
		require.Equal(t, isValid, r.Verdict == Linearizable, "seed %d", seed)
		if isValid {
			continue
		}
		part := smallCase{model: c.model}
		for i, o := range c.history {
			if slices.ContainsFunc(r.Witness.Operations, func(w Operation) bool { return int(w.ID) == i }) {
				part.history = append(part.history, o)
			}
		}
		require.False(t, part.hasOrder(c.model.Init(), 0, map[string]bool{}), "seed %d", seed)
	}
}
