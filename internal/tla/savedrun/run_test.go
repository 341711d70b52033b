package savedrun_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/savedrun"
)

const plain = `TLC2 Version 2.18
x = 7
Progress(3) at 2026-01-05 10:00:00: 9 states generated
Error: Temporal property Live was violated.
State 1: <Initial predicate>
/\ x = 0
/\ q = <<>>

State 2: <Send("a") line 3, col 1 to line 4, col 9 of module M>
/\ x = 0
/\ q = << [ to |-> "]>>",
     by |-> n1 ] >>

Back to state 1: <Drop line 5, col 1 to line 5, col 9 of module M>

9 states generated, 2 distinct states found, 0 states left on queue.
`

const sent = `{"q":[{"by":"n1","to":"]>>"}],"x":0}`

func read(t *testing.T, text string) *savedrun.Run {
	t.Helper()
	run, err := savedrun.Read(strings.NewReader(text))
	require.NoError(t, err)
	return run
}

func assertValues(t *testing.T, want string, s savedrun.State) {
	t.Helper()
	text, err := json.Marshal(s.Values)
	require.NoError(t, err)
	assert.JSONEq(t, want, string(text))
}

func TestEachFormOfTLCsOutputGivesTheSameRun(t *testing.T) {
	t.Parallel()
	const start = "@!@!@ENDMSG 2217 @!@!@\n@!@!@STARTMSG 2217:4 @!@!@\n"
	for name, changes := range map[string][]string{
		"plain": nil,
		"tool": {
			"Error: ", start, "State ", start, "Back to state 1", start + "1: Back to state",
		},
		"Windows":        {"\n", "\r\n"},
		"indented":       {"\n", "\n\u00a0 \t"},
		"no blank lines": {"\n\n", "\n"},
		"double spacing": {"\n", "\n\n"},
		"progress":       {"\n", "\nProgress(9) at 10:00: 5 states generated (5 s/min)\n"},
		"long argument":  {`("a")`, "([ a |-> 1,\n  b |-> 2 ])"},
		"difftrace":      {"M>\n/\\ x = 0", "M>"},
		"continue":       {"on queue.", "\nInvariant Other is violated.\nState 1: <Init>\n/\\ x = 5"},
		"quoted state":   {"on queue.", "\n/\\ x = 5\n/\\ q = 1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run := read(t, strings.NewReplacer(changes...).Replace(plain))
			require.Len(t, run.States, 2)
			assertValues(t, sent, run.States[1])
			assert.Equal(t, []any{"Live", "Send", 1, "Drop"},
				[]any{
					run.Property, strings.TrimSuffix(run.States[1].Action, `("a")`),
					run.Loop, run.LoopAction,
				})
		})
	}
}

func TestTheOtherFormsGiveTheirStatesAndLoops(t *testing.T) {
	t.Parallel()
	const dump = `{"state":[[2,{"x":1}],[1,{"x":0}]],"action":[[[2,{}],{"name":"A"},[1,{}]]]}`
	for text, loop := range map[string]int{
		"x = 0\n\nx = 1":       0,
		"/\\ x = 0\n/\\ x = 1": 0,
		"1: <Init>\nx = 0\n2: <A>\nx = 1\n3: Stuttering":                    2,
		"STATE_1 == \nx = 0\n\nSTATE_2 ==\nx = 1\n====":                     0,
		`<<[x |-> 0], [_TEAction |-> [name |-> "A"], x |-> 1]>>`:            0,
		`{"loop":0,"states":[{"x":0},{"x":"1","#meta":{"exact":{"x":1}}}]}`: 1,
		`{"counterexample":` + dump + "}":                                   1,
		dump:                                                                1,
	} {
		run := read(t, text)
		require.Len(t, run.States, 2, text)
		assertValues(t, `{"x":1}`, run.States[1])
		assert.Equal(t, loop, run.Loop, text)
	}
	run := read(t, "Error: Invariant Inv is violated by the initial state:\nx = 1\n\nFinished")
	assertValues(t, `{"x":1}`, run.States[0])
	run = read(t, "1:\n/\\ x = 0\n/\\ y = 0\n2:\n/\\ x = 1\n3:\n/\\ x = 2\n/\\ y = 0")
	assertValues(t, `{"x":1,"y":0}`, run.States[1])
	run = read(t, `{"state":[[1,{"bag":{"[to |-> n1]":2}}]]}`)
	assertValues(t, `{"bag":{"#map":[[{"to":"n1"},2]]}}`, run.States[0])
}

func TestADamagedFileIsRefusedWithItsCause(t *testing.T) {
	t.Parallel()
	upTo := func(end string) string {
		start, _, _ := strings.Cut(plain, end)
		return start
	}
	for text, want := range map[string]string{
		"":                             "found no counterexample",
		"No error has been found.":     "found no counterexample",
		upTo("by |->"):                 "ends within the state at line 9",
		upTo("/\\ q = << ["):           "ends within the state at line 9",
		"1: <A>\nx = 0\n3: <A>\nx = 1": "found state 3, expected state 2",
		"x = 0\nBack to state 4":       "loops back to state 4",
		`{"states":[{"x":`:             "ends within its JSON",
		`{"action":"Send"}`:            "trace conform --spec",
		"<<[x |-> 0], [x":              "expected a whole sequence",
	} {
		_, err := savedrun.Read(strings.NewReader(text))
		assert.ErrorContains(t, err, want, text)
	}
}

func FuzzNoTextMakesTheReaderPanic(f *testing.F) {
	f.Add(plain)
	f.Add(module)
	f.Add(`{"states":[null,{"#meta":{"exact":{"x":1}}}],"loop":1}`)
	f.Add(`{"state":[[1,null]],"action":[[[1],{},[1]]]}`)
	f.Add("<<[x |-> 0], 3, {1}>>")
	f.Fuzz(func(t *testing.T, text string) {
		if run, err := savedrun.Read(strings.NewReader(text)); err == nil {
			assert.NotEmpty(t, run.States)
		}
	})
}
