package linearizability_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

// line returns an operation of a file. request has its kind, input and output.
func line(client, call, end int, request string) string {
	return fmt.Sprintf(`{"client":%d,"id":%d,"key":"x","call":%[2]d,"return":%d,%s}`+"\n",
		client, call, end, request)
}

func reading(kind, value string) string {
	return fmt.Sprintf(`"kind":%q,"output":{"value":%s}`, kind, value)
}

func writing(kind, value string) string {
	return fmt.Sprintf(`"kind":%q,"input":{"value":%s},"output":{}`, kind, value)
}

func checkLines(t *testing.T, model string, options lin.CheckOptions, lines ...string) *lin.Result {
	t.Helper()
	text := fmt.Sprintf(`{"format":"viewstamp.history","version":2,"model":%q,"unit":"ms"}`+"\n"+
		`%s{"end":%d}`, model, strings.Join(lines, ""), len(lines))
	source, err := lin.LoadFrom(t.Context(), strings.NewReader(text), "h.jsonl", lin.LoadOptions{})
	require.NoError(t, err)
	result, err := source.Check(t.Context(), options)
	require.NoError(t, err)
	require.Equal(t, lin.Violation, result.Verdict)
	return result
}

func TestAWriteThatTurnsOutToBeRefusedExplainsNothing(t *testing.T) {
	t.Parallel()
	r := checkLines(t, "versioned-kv", lin.CheckOptions{},
		line(0, 1, 2, writing("put", "1")),
		line(0, 12, 16, `"kind":"delete","input":{"version":0},"output":{}`),
		line(1, 14, 16, writing("put", "2")),
		line(1, 16, 17, `"kind":"delete","input":{"version":1},"output":{"ok":false}`))
	assert.Contains(t, r.Explanation(), "if version 0) -> ok (line 3) cannot be ordered")
	assert.NotContains(t, r.Explanation(), "(line 5)")

	r = checkLines(t, "metadata", lin.CheckOptions{},
		line(0, 0, 9, `"kind":"create","input":{"name":"a"},"output":{"id":null}`),
		line(1, 1, 2, `"kind":"lookup","input":{"name":"a"},"output":{"id":7}`))
	assert.Equal(t, lin.Lookup, r.Witness.First.Kind)
}

func TestTheWitnessOfAStaleGetLacksOtherDeletes(t *testing.T) {
	t.Parallel()
	const deleting = `"kind":"delete","output":{}`
	lines := []string{
		line(0, 0, 1, writing("put", `"a"`)), line(0, 2, 3, writing("put", `"b"`)),
		line(0, 4, 5, deleting), line(0, 6, 7, reading("get", `"a"`)),
	}
	for i := range 100 {
		lines = append(lines, line(0, 8+2*i, 9+2*i, deleting))
	}
	assert.LessOrEqual(t, len(checkLines(t, "kv", lin.CheckOptions{}, lines...).Witness.Operations), 4)
}

func TestAHeadlineNamesALostFirstPut(t *testing.T) {
	t.Parallel()
	for _, gets := range []int{0, 20} { // With many operations, the direct method decides.
		lines := []string{line(0, 0, 1, writing("put", `"a"`))}
		for i := range gets {
			lines = append(lines, line(1+i, 2+i, 100, reading("get", `"a"`)))
		}
		lines = append(lines, line(0, 30, 31, writing("append", `"b"`)),
			line(0, 32, 33, reading("get", `"b"`)))
		r := checkLines(t, "kv", lin.CheckOptions{}, lines...)
		assert.Contains(t, r.Explanation(), `put(x, "a") (line 2)`)
		assert.Len(t, r.Witness.Operations, 3)
	}
}

func TestAHeadlineSaysWhichUnknownInitialValueItAssumes(t *testing.T) {
	t.Parallel()
	options := lin.CheckOptions{InitialUnknown: true}
	text := checkLines(t, "register", options, line(0, 0, 0, writing("write", "2")),
		line(1, 0, 1, reading("read", "77")), line(2, 1, 1, reading("read", "99"))).Explanation()
	assert.Contains(t, text,
		"-> 99 (line 4) cannot be ordered: it read 99, but the register held, for")
	assert.Contains(t, text, "this assumes the initial value 77")

	text = checkLines(t, "register", options,
		line(0, 0, 1, `"kind":"cas","input":{"from":1,"to":2},"output":{"ok":false}`),
		line(1, 5, 6, reading("read", "1"))).Explanation()
	assert.Contains(t, text, "an initial value that the history does not name")
	assert.NotContains(t, text, "#unknown")
}

// textRegister is a caller's model. An operation with an input writes it, and any other reads.
var textRegister = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		if input != nil {
			return true, input
		}
		return output == state, state
	},
	DescribeOperation: func(input, output any) string { return fmt.Sprint(input, "/", output) },
}

func TestTheHeadlineOfACallersModel(t *testing.T) {
	t.Parallel()
	for says, history := range map[string][]porcupine.Operation{
		"(id 3) cannot be ordered": { // The correct read returns together with the stale one.
			{ClientId: 1, Output: "b", Call: 0, Return: 1},
			{ClientId: 3, Input: "a", Call: 0, Return: 0},
			{ClientId: 0, Input: "c", Call: 2, Return: 4},
			{ClientId: 2, Output: "", Call: 1, Return: 1},
			{ClientId: 2, Input: "b", Call: 1, Return: 1},
		},
		"after client 1's a/<nil> (id 1)": { // The client goes on after a timeout.
			{ClientId: 1, Output: "a", Call: 1, Return: 3},
			{ClientId: 1, Input: "a", Call: 3, Return: math.MaxInt64},
			{ClientId: 1, Output: "a", Call: 5, Return: 11},
		},
		`one order leads to the state ""`: {{Output: "a", Call: 1, Return: 2}},
	} {
		r, _ := lin.CheckModelWith(t.Context(), textRegister, history, lin.CheckOptions{})
		assert.Contains(t, r.Explanation(), says)
	}
}

func TestARefusedSwapThatReturnsWithTheReadIsNotPending(t *testing.T) {
	t.Parallel()
	for _, readEnds := range []int{4, 5} {
		r := checkLines(t, "register", lin.CheckOptions{},
			line(0, 0, 1, writing("write", "1")),
			line(1, 2, 5, `"kind":"cas","input":{"from":1,"to":2},"output":{"ok":false}`),
			line(2, 3, readEnds, reading("read", "2")))
		assert.Contains(t, r.Explanation(), "it read 2, but the register held 1;")
	}
}
