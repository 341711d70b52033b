package explore

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestFollowAcceptsWhatRealLogsHave(t *testing.T) {
	t.Parallel()
	for trace, want := range map[string][3]int{
		"\ufeffIncrement(1)\r\n\r\nIncrement( 2 )\r\n":                     {0, 1, 1},
		`["Increment(2)", {"event":"Increment","args":[2]}]`:               {0, 0, 2},
		`{"c":[0,0,0]} {"c":[0,0,0]} {"c":[0,1,0]} {"c":[0,1,0],"time":7}`: {0, 1, 0},
		`{"c":{"2":1}} {"message":"idle"} {"state":{"c":{"2":2}}}`:         {0, 0, 2},
		`{"action":"Init"} {"action":"Increment"} {"c":[0,0,1]}`:           {0, 0, 1},
		`{"action":"Increment"} {"action":"Increment","c":[null,2,null]}`:  {0, 2, 0},
		`{"states":[{"c":[0,0,0]},{"action_taken":"Step","c":[1,0,0]}]}`:   {1, 0, 0},
		strings.Repeat(`{"action":"Increment(0)","c":[1,0,0]}`, 2):         {1, 0, 0},
	} {
		followed, err := Follow(t.Context(), strings.NewReader(trace), threeCounters(9), 0)
		require.NoError(t, err, trace)
		assert.Equal(t, want, followed.Path[len(followed.Path)-1].State, trace)
	}
}

func TestFollowRejectsWhatNoBehaviourFits(t *testing.T) {
	t.Parallel()
	for trace, want := range map[string]string{
		strings.Repeat("Increment(1)\n", 4):     `state 4: "Increment(1)" is not enabled`,
		strings.Repeat("Increment\n", 10):       `state 10: "Increment" is not enabled`,
		`{"action":"Decrement","c":[1,0,0]}`:    `state 1: "Decrement" is not enabled`,
		`{"c":[0,0,0]} {"c":[1,1,0]}`:           "state 2: no enabled action leads to it",
		`{"c":{"0":1}} {"c":{"0":0}}`:           "state 2: no enabled action leads to it",
		`{"c":{"3":0}}`:                         "state 1: no enabled action leads to it",
		`{"c":[0,0]}`:                           "state 1: no enabled action leads to it",
		`{"action":"Increment(0)","c":[0,1,0]}`: "state 1: the model has other values of c",
		`{"states":[{"c":[1,0,0]}]}`:            "state 1: the model has other values of c",
		`"Increment" "Increment" {"c":[0,0,1]}`: "state 3: no enabled action leads to it",
		`{"states":[{"c":[0,0,0]},{"action_taken":"Increment(1)","c":[1,0,0]}]}`: "state 2: the model",
	} {
		_, err := Follow(t.Context(), strings.NewReader(trace), threeCounters(9), 0)
		require.ErrorIs(t, err, ErrNotABehaviour, trace)
		assert.ErrorContains(t, err, want, trace)
	}
	for trace, want := range map[string]string{
		`{"d":1}`:                            "found no action and no variable of the model (c)",
		`{"action":"Increment","C":[9,9,9]}`: `expected the variable "c"`,
		"{\"c\":[0,0,0]}\n{\"c\":\n{}":       "line 2",
		`{"states":[{"c":`:                   "line 1 is cut off",
	} {
		_, err := Follow(t.Context(), strings.NewReader(trace), threeCounters(9), 0)
		assert.ErrorContains(t, err, want, trace)
	}
}

func TestFollowSaysWhatItDidNotCompare(t *testing.T) {
	t.Parallel()
	followed, err := Follow(t.Context(), strings.NewReader(`{"action":"Increment","d":1} {}`),
		threeCounters(9), 0)
	require.NoError(t, err)
	assert.Equal(t, []string{
		"variables that the trace never gives: c", `fields that are no variables of the model: ["d"]`,
		"entries without an action or a variable: 1",
	}, followed.Unchecked)
}

func TestFollowTakesUnloggedStepsUpToTheirBound(t *testing.T) {
	t.Parallel()
	for unlogged, want := range []error{ErrNotABehaviour, ErrNotABehaviour, nil} {
		_, err := Follow(t.Context(), strings.NewReader(`{"c":[1,2,0]}`), threeCounters(9), unlogged)
		assert.ErrorIs(t, err, want)
	}
}

func TestATraceBreaksAnInvariantOnlyIfEveryFittingBehaviourDoes(t *testing.T) {
	t.Parallel()
	m := threeCounters(2)
	for steps, broken := range map[int]bool{3: false, 4: true} {
		trace := strings.NewReader(strings.Repeat("Increment\n", steps))
		followed, err := Follow(t.Context(), trace, m, 0)
		require.NoError(t, err)
		assert.Equal(t, broken, FirstViolation(m, followed.Path) != nil)
	}
}
