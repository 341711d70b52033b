package prove

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/tla/eval"
	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// These corner cases need a next state, so testdata/corners.txt cannot hold them. They share its
// module, because each run of the parser starts Java.

// primeCorners have their values in a step from i = 2 to i = 7.
var primeCorners = []corner{
	{`i' - i`, "5"},
	{`(i + 1)' - i`, "6"},
	{`Minus(i, 1)' - Minus(i, 1)`, "5"},
	{`LET x == i IN x' - x`, "5"},
	{`LET Growth(x) == x' - x IN Growth(2 * i)`, "10"},
	{`{(x + i)' : x \in {i}}`, "{9}"},
}

// actionCorners have the values of out' that they allow, from the initial state with out = 0.
var actionCorners = []corner{
	{`out' = 1 /\ out' = 2`, "{}"},
	{`out' = 1 /\ UNCHANGED out`, "{}"},
	{`UNCHANGED out /\ out' = 1`, "{}"},
	{`UNCHANGED <<i, out>>`, "{0}"},
	{`out' = 1 /\ UNCHANGED <<i, <<j, out>>>>`, "{}"},
	{`LET x == <<out, i>> IN UNCHANGED x`, "{0}"},
	{`i = 2 /\ out' = 1`, "{1}"},
	{`i = 3 /\ out' = 1`, "{}"},
	{`out' = 2 /\ i = out'`, "{2}"},
	{`out' = 1 /\ i = out'`, "{}"},
	{`\E x \in S : out' = x /\ out' = 1`, "{1}"},
	{`\E x \in T : out' = 1`, "{}"},
	{`out' = 1 \/ out' = i`, "{1,2}"},
	{`IF b THEN out' = 1 ELSE out' = 2`, "{1}"},
	{`LET x == out' IN (out' = 1 \/ out' = 2) /\ x = 2`, "{2}"},
	// TLA+ does not say which of the candidates that is.
	{`out' = CHOOSE x \in S : x > 0`, undefined},
}

// stepDefinitions defines case k of the two tables as Pk and Ak.
func stepDefinitions() (text string) {
	for k, c := range primeCorners {
		text += fmt.Sprintf("P%d == %s\n", k, c.expression)
	}
	for k, c := range actionCorners {
		text += fmt.Sprintf("A%d == %s\n", k, c.expression)
	}
	return text
}

func primesInTranslation(t *testing.T, y *system, now valuation) {
	t.Helper()
	step := scope{next: &state{values: map[string]smt{"i": logic.Int(7)}}}
	for k, c := range primeCorners {
		v := y.translate(y.module.definitions[fmt.Sprint("P", k)].body, step)
		assert.Equal(t, c.value, logic.Format(now.evaluator().Expand(v.expr)), c.expression)
	}
}

func actionsInEvaluator(t *testing.T, module *eval.Module) {
	t.Helper()
	m, out := module.NewMachine(), slices.Index(module.Variables(), "out")
	for k, c := range actionCorners {
		got := undefined
		err := m.Try(func() {
			next := m.Successors(fmt.Sprint("A", k), nil, m.Initial("Init", nil)[0], nil, nil)
			got = m.Text(m.Set(lists.Map(next, func(s eval.State) eval.Value { return s[out] })...))
		})
		assert.Equal(t, c.value, got, "%s: %v", c.expression, err)
	}
}
