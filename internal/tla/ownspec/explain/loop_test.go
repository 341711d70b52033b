package explain_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/explain"
)

const idle = `[at |-> [a |-> "idle", b |-> "idle"], owner |-> "none", tick |-> 0]`

// looping returns a run of Live.tla that violates a property.
func looping(property string, loop int, steps ...string) explain.Run {
	run := runOf(idle, steps...)
	run.Property, run.Loop = property, loop
	return run
}

// starving is a run in which "b" enters again and again, while "a" waits.
func starving(property string) explain.Run {
	return looping(property, 2, `at.a = "waits"`, `at.b = "waits"`, `at.b = "in"; owner = "b"`)
}

// assertEnd compares some lines of the end of a text, with their indentation.
func assertEnd(t *testing.T, e *explain.Explanation, want string) {
	t.Helper()
	assert.Contains(t, strings.ReplaceAll(e.Text(), "\n      ", "\n"), want)
}

func TestALoopGetsTheFalsePartOfItsPropertyAndItsReasons(t *testing.T) {
	t.Parallel()
	spec := start(t, "live/Live.tla")
	for property, want := range map[string]string{
		"Named,All": `
false in All > Served (Live.tla:23): \A c \in Client : at[c] = "waits" ~> Done(c)
  with c = "a"
  at[c] = "waits" holds in state 2
  Done(c) never holds from state 2 on
  in states 2 to 4, false in Done (Live.tla:22): at[c] = "in"
    with c = "a"
    at[c] = "waits"
possible, but never taken:
  Enter("a")  (Live.tla:10; possible in states 2 to 3)
    its fairness is weak: WF_vars(Enter(c)) with client = "a", c = "a" (Live.tla:18)` +
			` is disabled in state 4
  Flip  (Live.tla:12; possible in states 2 to 4)
    its fairness covers several actions: WF_vars(Ask("b") \/ Flip) (Live.tla:20)` +
			` is satisfied by the step to state 3, Ask("b")
  Retry  (Live.tla:13; possible in states 2 to 4)
`,
		"Boxed": "  at[c] = \"waits\" holds in state 2\n  Done(c) never holds from state 2 on\n",
		"Rests": "  in states 2 to 4:\n    with c = \"a\"\n",
		"Settles": `  in state 4, false at Live.tla:27: owner = "none"
    owner = "b"
`,
		"Either": `(Live.tla:29): <>[](owner = "none") \/ <>[](owner # "none")
  false at Live.tla:29: <>[](owner = "none")
`,
		"Later":  "<>Done(\"a\")\n  from state 2 on\n  at[\"a\"] = \"waits\" holds in state 2\n",
		"Strong": "it is enabled in states 2 to 3, but no step of the loop satisfies it",
	} {
		assertEnd(t, explain.Explain(spec, starving(property)), want)
	}

	// TLC would call both steps Flip. Each one that sets the tick is also a step of Retry.
	e := explain.Explain(spec, looping("Named", 1, "tick = 1"))
	assertEnd(t, e, `possible, but never taken:
  Ask("b")  (Live.tla:9; possible in states 1 to 2)`)
	assertEnd(t, e, `a branch of Next: tick = 1 /\ tick' = n /\ UNCHANGED <<at, owner>> with n = 2`)
	assert.NotContains(t, e.Text(), "Retry")

	// The subscript of the strong fairness does not change in a step of Leave.
	e = explain.Explain(spec, looping("All", 6, `at.a = "waits"`, `at.b = "waits"`,
		`at.b = "in"; owner = "b"`, "tick = 1", "tick = 2"))
	assertEnd(t, e, `possible, but never taken:
  Leave("b")  (Live.tla:11; possible in state 6)
    no fairness covers it there
blocked in state 6:
  Ask("a"): the guard at Live.tla:8 is false: at[c] = from; at[c] is "waits", from is "idle"
  Enter("a"): the guard at Live.tla:10 is false: owner = "none"; owner is "b"
`)
	assertEnd(t, e, `  Look("a"): it is possible, but changes nothing`)

	e = explain.Explain(spec, looping("Named", 1, "tick = 2"))
	assert.Contains(t, e.Text(), "never takes are missing", "no step leads to this state")
	assert.NotContains(t, e.Text(), "never taken")
}

func TestTheReasonsForALoopAreInJSONAndOnThePage(t *testing.T) {
	t.Parallel()
	e := explain.Explain(start(t, "live/Wrapped.tla"), starving("All"))
	text, err := json.Marshal([]any{e.Fault.Temporal.Premise, e.Loop.Untaken[0]})
	require.NoError(t, err)
	assert.JSONEq(t, `[{"formula": "at[c] = \"waits\"", "place": "Live.tla:23", "state": 2},
		{"action": "Enter", "args": ["\"a\""], "place": "Live.tla:10", "possible_in": [2, 3],
		"reason": "weak", "fairness": [{"formula": "WF_vars(Enter(c))", "place": "Live.tla:18",
		"with": [{"name": "client", "value": "\"a\""}, {"name": "c", "value": "\"a\""}],
		"reason": "weak", "disabled_in": 4}]}]`, string(text))
	var page strings.Builder
	require.NoError(t, e.WritePage(&page, explain.Page{Failure: "All does not hold"}))
	assert.Contains(t, page.String(), "is disabled in state 4")
	assert.Contains(t, strings.Join(e.Notes, "\n"), "there are no arrows")
	assert.NotContains(t, page.String()+e.Text(), "there are no arrows")
}

func TestAnActionHasNoReasonIfAnotherKindOfConjunctMayCoverIt(t *testing.T) {
	t.Parallel()
	e := explain.Explain(start(t, "live/Wrapped.tla"), looping("Named,All", 2, `at.a = "waits"`,
		`at.b = "waits"`, `at.b = "in"; owner = "b"`, "tick = 1", `at.b = "idle"; owner = "none"`,
		"tick = 0"))
	assertEnd(t, e, "a branch of Next")
	assertEnd(t, e, "the conjunct at Live.tla:21 is no WF or SF")
	assert.NotContains(t, e.Text(), "no fairness")
}

func TestARefinementShowsTheAbstractStepAndEachAbstractAction(t *testing.T) {
	t.Parallel()
	spec, run := start(t, "refined"), runOf("[left |-> 1, right |-> 1]", "left = 0; right = 0")
	for _, run.Property = range []string{"Refines", "Steps"} {
		assertEnd(t, explain.Explain(spec, run), `
  the abstract variables in this step:
    open stays TRUE
    total goes from 2 to 0
  none of its actions allows this step:
    Pay: false at Account.tla:5: total >= n + 1
      with n = 2
      total = 2
`)
		assertEnd(t, explain.Explain(spec, run), "Close: false at Account.tla:6: open' = FALSE\n")
		assertEnd(t, explain.Explain(spec, run), "Next: false at Account.tla:9: ~open\n")
	}
}

func TestALoopThatTakesOneActionDoesNotTakeAnotherOfThatName(t *testing.T) {
	t.Parallel()
	spec := start(t, "twins/Twins.tla")
	for _, row := range []struct {
		kind  string
		steps []string
		want  []string
	}{
		{"instance", []string{"x = 1"}, []string{"Right!Next > Set"}},
		{"variable", []string{"x = 1"}, []string{"Flip(y, x)"}},
		{"let", []string{"x = 1"}, []string{"Up with n = 0"}},
		{"caller", []string{"x = 1", "x = 2"}, []string{"Raise", "Timeout(1) > Lower"}},
	} {
		run := runOf(`[kind |-> "`+row.kind+`", x |-> 0, y |-> 0]`, row.steps...)
		run.Property, run.Loop = "Moves", 1
		e := explain.Explain(spec, run)
		assert.Len(t, e.Loop.Untaken, len(row.want), e.Text())
		for _, action := range row.want {
			assertEnd(t, e, "\n  "+action+"  (")
		}
	}
}

func TestAnActionUnderEnabledIsNotJudgedByTheStepOfTheRun(t *testing.T) {
	t.Parallel()
	run := runOf(`[kind |-> "caller", x |-> 0, y |-> 0]`)
	run.Property, run.Loop = "Ends", 1
	e := explain.Explain(start(t, "twins/Twins.tla"), run)
	assertEnd(t, e, "~ENABLED Count never holds from state 1 on\n")
	assert.NotContains(t, e.Text(), "Count = FALSE")
}
