package retrace_test

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/explain"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/retrace"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/savedrun"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// pasted returns states as TLC prints them. "10open" has n1 at 1, n2 at 0, and an open door.
func pasted(states string) string {
	return lists.Join(strings.Fields(states), "", func(s string) string {
		text := fmt.Sprintf("/\\ at = (n1 :> %c @@ n2 :> %c)\n", s[0], s[1])
		if s[2:] != "" {
			text += fmt.Sprintf("/\\ door = %q\n", s[2:])
		}
		return text
	})
}

// dumped is pasted for JSON.
func dumped(states string) string {
	return `{"states":[` + lists.Join(strings.Fields(states), ",", func(s string) string {
		return fmt.Sprintf(`{"at":{"n1":%c,"n2":%c},"door":%q}`, s[0], s[1], s[2:])
	}) + "]}"
}

const both = "00open 10open 11open 21open 22open"

// failures and undecided have a part of the report for each file.
var failures = [][2]string{
	{pasted(both), "Alone is violated in state 5"},
	{dumped(both), "5  Enter(n2)"},
	{pasted("00open " + both), "2  (stuttering)"},
	{pasted(both + " 02open"), "the file goes on to state 6"},
	{pasted(both + " 11open"), "the file goes on, but the spec does not allow"},
	{pasted("00open 01open 02open 00open"), "Stays is violated in state 4"},
	{pasted("00stuck"), "no action is possible"},
	{pasted("00stuck"), `door is "stuck"; the closest attempt is Ask(n1)`},
	{pasted("00broken"), "no door"},
	{pasted("00 10 11 21 22"), "the file lacks the variables door, as with an ALIAS"},
	// Several paths fit each of these files. The first path has an open door. It is harmless, or it
	// cannot enter after the door has swung, or its loop is unfair.
	{pasted("00"), "Deadlock is reached in state 1"},
	{pasted("00 10 10 20 21 22"), "Alone is violated in state 6"},
	{pasted("00 10") + "Stuttering", "Served is violated in state 2"},
	{pasted("00open 01open 01shut") + "Back to state 2", "Served is violated in state 3\n"},
	{pasted("00shut 10shut") + "Stuttering", "Served is violated in state 2; Opens is also"},
}

var undecided = [][2]string{
	{"Invariant Alone is violated.\n" + pasted("00open 10open"), "violates no property"},
	{"Invariant Other is violated.\n" + pasted("00stuck"), "Other, which the cfg does not list"},
	{pasted("22open"), "state 1 is no initial state of the spec: the formula at Gate.tla:8"},
	{dumped("20open"), "the file has at[n1] = 2, but the spec has 0"},
	{"/\\ at = (n1 :> {n2} @@ n2 :> 0)\n", "the file has at[n1] = {n2}, but the spec has 0"},
	{pasted("00shut 10shut 20shut"), `3, Enter: the guard at Gate.tla:11 is false: door = "open"`},
	{dumped("00shut 01shut 02shut"), "not allowed: Enter(n2)\n      false at Gate.tla:11"},
	{pasted("00open 30open"), "differs from its result by:\n        at[n1] = 3"},
	{pasted("00open 10open") + "Back to state 1", "allow the loop's step back to state 1"},
	{pasted("00open 01open") + "Stuttering", "WF_vars(Enter(n))\n        with n = n2"},
	{pasted("00open 10open 10shut") + "Back to state 2", "is false: SF_vars(Enter(n1))"},
	{pasted("00open 10open 20open") + "Back to state 1", "violates no property"},
}

func TestOnlyAnAllowedRunWithAViolationFails(t *testing.T) {
	t.Parallel()
	spec := tlatest.Start(t, stepper.Source{Path: "testdata/Gate.tla"})
	follow := func(text string) (*retrace.Result, error) {
		saved, err := savedrun.Read(strings.NewReader(text))
		require.NoError(t, err, text)
		return retrace.Check(spec, saved)
	}
	for i, c := range slices.Concat(failures, undecided) {
		r, err := follow(c[0])
		require.NoError(t, err, c[0])
		report := r.Reason + "\n" + strings.Join(r.Notes, "\n")
		if len(r.Run.States) > 0 {
			e := explain.Explain(spec, r.Run)
			report += e.Text()
			require.NoError(t, e.WritePage(io.Discard, explain.Page{Failure: r.Reason}))
			require.NoError(t, e.WriteMermaid(io.Discard))
		}
		assert.Equal(t, i < len(failures), r.IsFailure, report)
		assert.Contains(t, report, c[1])
	}
	_, err := follow("sum = 0")
	require.ErrorContains(t, err, "none of the variables of module Gate (at, door); if an ALIAS")
	_, err = follow("at = (n1 :> ...)")
	require.ErrorContains(t, err, "line 1: state 1 has at = (n1 :> ...)")
}

func TestFairnessOfAnInstanceAndAMissingUnchangedFailAsInTLC(t *testing.T) {
	t.Parallel()
	spec := tlatest.Start(t, stepper.Source{Path: "testdata/Count.tla"})
	const (
		first      = "/\\ x = 0\n/\\ y = 0\n"
		counted    = first + "/\\ x = 1\n/\\ y = 0\n/\\ x = 2\n/\\ y = 0\n"
		incomplete = "Error: Successor state is not completely specified by action Reset.\n"
	)
	for _, c := range [][2]string{
		{first + "Stuttering", "Refines is violated in state 1"},
		{incomplete + counted, "the variable y gets no value"},
		{incomplete + counted + "/\\ x = 0\n/\\ y = null\n", "the variable y gets no value"},
	} {
		saved, err := savedrun.Read(strings.NewReader(c[0]))
		require.NoError(t, err)
		r, err := retrace.Check(spec, saved)
		require.NoError(t, err)
		assert.True(t, r.IsFailure, r.Reason)
		assert.Contains(t, r.Reason, c[1])
	}
}

func TestTheNearestStepIsNotCalledRefusedAndShowsItsChoice(t *testing.T) {
	t.Parallel()
	spec := tlatest.Start(t, stepper.Source{Path: "testdata/Pick.tla"})
	saved, err := savedrun.Read(strings.NewReader(`/\ alive = {"b"}
/\ taken = {}

/\ alive = {"b"}
/\ taken = {"a"}
`))
	require.NoError(t, err)
	r, err := retrace.Check(spec, saved)
	require.NoError(t, err)
	text := explain.Explain(spec, r.Run).Text()
	assert.NotContains(t, text, `not allowed: Take("b")`)
	assert.Contains(t, text, `the spec's nearest step is Take("b")`)
	assert.Contains(t, text, `it chooses from {"a", "b"} \cap alive = {"b"}  (Pick.tla:6)`)
}
