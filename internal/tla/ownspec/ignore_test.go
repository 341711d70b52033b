package ownspec_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/validate"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// In a drawn formula, a name that ends in ? stands where it is a guard. One spec has Low and Both
// in those places, and the other has definitions in which Low is TRUE.
const drawnModule = `---- MODULE M ----
EXTENDS Naturals
VARIABLES x, y
Low(k) == x + y < k
Both(k) == Low(k) /\ x # 2
LowTrue(k) == TRUE
BothTrue(k) == TRUE /\ x # 2
Holds(P) == P
Fails(P) == ~P
With(Op(_), k) == Op(k)
When(P, A) == P /\ A
Init == x \in 0..1 /\ y = 0
%s
Next == %s
Bounded == Low(6)
NoLeap == [][Low(3) \/ y' # y + 2]_<<x, y>>
====
`

// drawGuard returns a formula about the state. mark is "?" where the formula is a guard.
func drawGuard(r *rand.Rand, depth int, mark string) string {
	if depth == 0 {
		return fmt.Sprintf([]string{
			"Low%s(%d)", "Both%s(%d)", "With(Low%s, %d)", "%.0sx # %d", "%.0s(Low(%d) = TRUE)",
		}[r.IntN(5)], mark, r.IntN(4))
	}
	same := func() string { return "(" + drawGuard(r, r.IntN(depth), mark) + ")" }
	none := func() string { return "(" + drawGuard(r, r.IntN(depth), "") + ")" }
	name := fmt.Sprint("n", depth)
	return []string{
		same() + ` /\ ` + same(), same() + ` \/ ` + same(), "~" + none(), none() + " => " + same(),
		"IF " + none() + " THEN " + same() + " ELSE " + same(), none() + " <=> " + none(),
		"CASE " + none() + " -> " + same() + " [] OTHER -> " + same(),
		"Holds(" + same() + ")", "Fails(" + none() + ")",
		`\A ` + name + ` \in 2..3 : Low` + mark + "(" + name + `) /\ ` + same(),
		`\E ` + name + ` \in 0..1 : Low` + mark + "(" + name + `) \/ ` + same(),
		"LET " + name + " == " + same() + " IN " + name,
	}[r.IntN(12)]
}

func drawAction(r *rand.Rand) string {
	guard := func() string { return "(" + drawGuard(r, r.IntN(3), "?") + ")" }
	condition := "(" + drawGuard(r, r.IntN(2), "") + ")"
	effect := func() string {
		return fmt.Sprintf(`(x' \in {(x + %d) %% 4, %d} /\ y' = (y + %d) %% 4)`, r.IntN(4), r.IntN(4),
			r.IntN(3))
	}
	guarded := func() string { return "(" + guard() + ` /\ ` + effect() + ")" }
	return []string{
		guarded(), guarded() + ` \/ ` + guarded(), effect() + ` /\ Low?(x') /\ ` + guard(),
		"IF " + condition + " THEN " + guarded() + " ELSE " + guarded(),
		"When(" + guard() + ", " + effect() + ")", `\A m \in {1} : ` + guarded(),
		"(" + condition + " => " + guarded() + `) /\ (~` + condition + " => " + effect() + ")",
		effect() + ` /\ ` + guard() + "'", "<<" + guarded() + ">>_x", "[" + guarded() + "]_<<x, y>>",
	}[r.IntN(10)]
}

func startOn(t *testing.T, module, cfg string) *stepper.Stepper {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, fstest.MapFS{
		"M.tla": {Data: []byte(module)}, "M.cfg": {Data: []byte(cfg)},
	}))
	return tlatest.Start(t, stepper.Source{Path: dir})
}

func TestIgnoringAGuardAcceptsWhatTheSpecWithoutItAccepts(t *testing.T) {
	t.Parallel()
	const actions, cfg = 80, "INIT Init NEXT Next INVARIANT Bounded PROPERTY NoLeap"
	r := rand.New(rand.NewPCG(1, 0))
	var definitions, names []string
	for i := range actions {
		names = append(names, fmt.Sprint("A", i))
		definitions = append(definitions, names[i]+" == "+drawAction(r))
	}
	module := fmt.Sprintf(drawnModule, strings.Join(definitions, "\n"), strings.Join(names, ` \/ `))
	spec := startOn(t, strings.ReplaceAll(module, "?", ""), cfg)
	edited := startOn(t, strings.ReplaceAll(module, "?", "True"), cfg)
	low, err := spec.FindGuard("Low")
	require.NoError(t, err)
	seen := map[string]int{}
	for range 500 {
		var log string
		for range 1 + r.IntN(4) {
			log += fmt.Sprintf(`{"action":%q%s}`+"\n", names[r.IntN(actions)],
				[]string{"", "", "", `,"x":1`}[r.IntN(4)])
		}
		fits := func(s *stepper.Stepper) bool {
			return check(t, s, validate.Options{IsBrief: true}, log).Status == runner.Passed
		}
		result := check(t, spec, validate.Options{IsBrief: true, Ignored: []stepper.Guard{low}}, log)
		require.Equal(t, fits(edited), result.Status == runner.Passed, "%s%s", log, module)
		if result.Status == runner.Passed {
			require.Equal(t, fits(spec), len(result.Needed) == 0, "%s%s", log, module)
		}
		seen[fmt.Sprint(result.Status, len(result.Needed))]++
	}
	for _, kind := range []string{"passed0", "passed1", "failed0", "failed1"} {
		assert.Greater(t, seen[kind], 15, kind)
	}
}

func TestAGuardIsFoundByItsNameWhereverItIsDefined(t *testing.T) {
	t.Parallel()
	spec := startOn(t, `---- MODULE M ----
EXTENDS Naturals, Sequences
VARIABLE q
  ---- MODULE Inner ----
  VARIABLE s
  IsLong == Len(s) > 5
  Clear == IsLong /\ s' = <<>>
  ====
I == INSTANCE Inner WITH s <- q
IsOn == 1 > 2
MayPush == IsOn /\ 2 > 1
IsFilled == q # <<>>
Init == q = <<>>
Rest == LET Same == TRUE IN Same /\ UNCHANGED q
Push == MayPush /\ q' = Append(q, 1)
Pop == IsFilled /\ q' = <<Head(q)>>
Peek == LET IsLate == Len(q) = 9  Same == TRUE IN IsLate /\ Same /\ UNCHANGED q
Skip == IF IsFilled THEN Rest ELSE FALSE
Next == Rest \/ Push \/ Pop \/ Peek \/ Skip \/ I!Clear
====`, "INIT Init NEXT Next")
	run := func(action string, names ...string) *validate.Result {
		var options validate.Options
		for _, name := range names {
			guard, err := spec.FindGuard(name)
			require.NoError(t, err)
			options.Ignored = append(options.Ignored, guard)
		}
		return check(t, spec, options, "Rest\n"+action)
	}
	guards := map[string]string{"Push": "IsOn", "Peek": "IsLate", "I!Clear": "IsLong"}
	for action, name := range guards {
		assert.Equal(t, map[string]int{name: 1}, run(action, name, "IsFilled").Needed, action)
	}
	assert.Contains(t, fmt.Sprint(run("Peek").Details), "--ignore IsLate goes on")
	assert.Contains(t, fmt.Sprint(run("Pop", "IsFilled").Details), "does not help")
	assert.Equal(t, runner.Failed, run("Skip", "IsFilled").Status)
	for name, want := range map[string]string{
		"IsFiled": "IsFilled", "Same": "2 definitions", "Push": "expected a guard",
		"Len": "no definition",
	} {
		_, err := spec.FindGuard(name)
		assert.ErrorContains(t, err, want)
	}
}

func TestAPlaceIgnoresOneUseOfAGuard(t *testing.T) {
	t.Parallel()
	spec := startOn(t, `---- MODULE M ----
EXTENDS Naturals
VARIABLE x
Known == x > 5
Init == x = 0
Look == Known /\ x' = 1
Pay == Known /\ x' = 2
Two == x < 9 /\ x > 7 /\ x' = 3
Any == /\ \/ x = 7
          \/ x = 8
       /\ x' = 4
Pick == IF x = 7 THEN x' = 0 ELSE x = 8 /\ x' = 1
Next == Look \/ Pay \/ Two \/ Any \/ Pick
====`, "INIT Init NEXT Next")
	places := map[string]string{
		"Look": "M.tla:6", "Pay": "M.tla:7", "Two": "M.tla:8:17", "Any": "M.tla:9", "Pick": "M.tla:12",
	}
	for action, place := range places {
		rejected := check(t, spec, validate.Options{}, action)
		assert.Contains(t, fmt.Sprint(rejected.Details), "--ignore "+place+" goes on", action)
		guard, err := spec.FindGuard(place)
		require.NoError(t, err)
		for other := range places {
			result := check(t, spec, validate.Options{Ignored: []stepper.Guard{guard}}, other)
			require.Equal(t, other == action, result.Status == runner.Passed, "%s in %s", place, other)
			if other == action {
				assert.Equal(t, map[string]int{action: 1}, result.NeededBy[place])
			}
		}
	}
	for place, want := range map[string]string{
		"M.tla:8": "M.tla:8:8 or M.tla:8:17", "M.tla:5": "no guard", "M.tla:11": "no guard",
		"N.tla:6": "no module N", "M.tla": "FILE.tla:LINE",
	} {
		_, err := spec.FindGuard(place)
		assert.ErrorContains(t, err, want, place)
	}
}

func TestTheCauseIsTheFalsePartOfAGuard(t *testing.T) {
	t.Parallel()
	spec := startOn(t, `---- MODULE M ----
EXTENDS Naturals
VARIABLE x
Up(n) == x # n
Acked(n) == x # n + 1
Both(P, Q) == P /\ Q
Either(n) == x # n \/ x > 9
Init == x = 0
One == x' = 1
Two == x' = 2
All == (\A n \in {1} : Up(n) /\ Acked(n)) /\ x' = 0
Some == (\E n \in {1} : Up(n) /\ Acked(n)) /\ x' = 0
Or == (x > 9 \/ (Up(1) /\ Acked(1))) /\ x' = 0
Passed == Both(Up(1), Acked(1)) /\ x' = 0
Around == \A n \in {1} : Up(n) /\ Acked(n) /\ x' = 0
Primed == x' = x /\ (Up(1) /\ Acked(1))'
Angled == <<Up(1) /\ Acked(1) /\ x' = 0>>_x
Deep == (\A n \in {1} : Either(n)) /\ x' = 0
Next == One \/ Two \/ All \/ Some \/ Or \/ Passed \/ Around \/ Primed \/ Angled \/ Deep
====`, "INIT Init NEXT Next")
	up, err := spec.FindGuard("Up")
	require.NoError(t, err)
	for _, action := range []string{"All", "Some", "Or", "Passed", "Around", "Primed", "Angled"} {
		down := check(t, spec, validate.Options{}, "One\n"+action)
		unacked := check(t, spec, validate.Options{}, "Two\n"+action)
		assert.NotEqual(t, down.Cause.Text, unacked.Cause.Text, action)
		assert.Contains(t, fmt.Sprint(down.Details), "--ignore Up goes on", action)
		assert.Contains(t, fmt.Sprint(unacked.Details), "--ignore Acked goes on", action)
		ignoring := validate.Options{Ignored: []stepper.Guard{up}}
		assert.Equal(t, runner.Passed, check(t, spec, ignoring, "One\n"+action).Status, action)
	}
	deep := check(t, spec, validate.Options{}, "One\nDeep")
	assert.Contains(t, fmt.Sprint(deep.Details), "--ignore Either goes on")
}
