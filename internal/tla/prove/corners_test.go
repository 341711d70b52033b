package prove

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/eval"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/specdir"
	"github.com/viewstamp/viewstamp/internal/tla/tlaval"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
)

// cornerState has the variables of the corner cases, so that no translation can fold them away. The
// operators reuse the names x and y, which the cases bind too.
const cornerState = `VARIABLES i, j, b, S, T, s, u, f, r, out
Shapes == /\ i \in Int /\ j \in Int /\ b \in BOOLEAN /\ S \subseteq Int /\ T \subseteq Int
          /\ s \in Seq(Int) /\ u \in Seq(Int) /\ f \in [0..2 -> Int]
          /\ r \in [n : Int, log : Seq(Int)] /\ out \in Int
Given == /\ i = 2 /\ j = 0 - 3 /\ b = TRUE /\ S = {0, 1, 3} /\ T = {} /\ s = <<3, 1, 1>> /\ u = <<>>
         /\ f = [x \in 0..2 |-> 2 - x] /\ r = [n |-> 1, log |-> <<2>>]
Init == Given /\ out = 0
Next == UNCHANGED <<i, j, b, S, T, s, u, f, r, out>>
Inductive == Shapes
Safety == Shapes
First(x, y) == x
Minus(x, y) == x - y
Above(y) == {x \in S : x > y}
Twice(F(_), x) == F(F(x))
Turned == INSTANCE Swap WITH p <- i, q <- j
`

// cornerModules are the other modules of the corner cases. Swap both extends and instantiates Pair,
// so the same symbols stand on both sides of its substitutions.
var cornerModules = map[string]string{
	"Pair": "CONSTANTS p, q\nBoth == <<p, q>>",
	"Swap": "EXTENDS Pair\nOther == INSTANCE Pair WITH p <- q, q <- p",
}

// The results of a case that are no values. testdata/corners.txt describes them.
const undefined, refused = "undefined", "refused"

// So many cases are outside the subsets of the prover and the evaluator. The numbers are exact, so
// that neither can lose an operator unnoticed.
const outsideProver, outsideEvaluator = 3, 20

// corner is a case of testdata/corners.txt. Case k is the definition Ek of the module.
type corner struct{ expression, value string }

func (c corner) hasValue() bool { return c.value != undefined && c.value != refused }

// want returns the canonical text of the value, or else undefined.
func (c corner) want(t *testing.T) string {
	t.Helper()
	if !c.hasValue() {
		return undefined
	}
	return canonicalText(t, c.value)
}

func canonicalText(t *testing.T, text string) string {
	t.Helper()
	v, err := tlaval.Parse([]byte(text))
	require.NoError(t, err, text)
	return v.String()
}

func readCorners(t *testing.T) (corners []corner, operators []string) {
	t.Helper()
	text, err := os.ReadFile("testdata/corners.txt")
	require.NoError(t, err)
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		if expression, value, isCase := strings.Cut(line, " ==> "); isCase && line[0] != '#' {
			corners = append(corners, corner{expression, value})
		} else if strings.HasPrefix(line, "[") {
			operators = append(operators, strings.Fields(line[1:len(line)-1])...)
		}
	}
	return corners, operators
}

func TestEachOperatorOfTheTranslationHasCornerCases(t *testing.T) {
	t.Parallel()
	_, operators := readCorners(t)
	assert.Subset(t, operators, slices.Collect(maps.Keys(strict)))
}

// This test runs under -short too, because each verdict of the prover and of the evaluator rests on
// these meanings.
func TestTheTranslationTheEvaluatorAndTLCAgreeOnCornerCases(t *testing.T) {
	t.Parallel()
	tools := findTools(t)
	corners, _ := readCorners(t)
	body := cornerState + stepDefinitions()
	for k, c := range corners {
		body += fmt.Sprintf("E%d == %s\nOut%[1]d == Given /\\ out = E%[1]d\n", k, c.expression)
		if !c.hasValue() {
			c.value = fmt.Sprint("E", k)
		}
		body += fmt.Sprintf("Is%d == i = 2 /\\ E%[1]d = %s\n", k, c.value)
	}
	files := moduleFiles(body)
	for name, text := range cornerModules {
		files[name+".tla"] = fmt.Appendf(nil, "---- MODULE %s ----\n%s\n====\n", name, text)
	}
	xml, err := tools.Export(t.Context(), tlc.Job{Files: files, Module: "M"})
	require.NoError(t, err)
	t.Run("translation", func(t *testing.T) { cornersInTranslation(t, files, xml, corners) })
	t.Run("evaluator", func(t *testing.T) { cornersInEvaluator(t, xml, corners) })
	t.Run("TLC", func(t *testing.T) { cornersInTLC(t, tools, files, corners) })
}

func cornersInTranslation(t *testing.T, files map[string][]byte, xml []byte, corners []corner) {
	t.Helper()
	tree, err := sany.Read(xml)
	require.NoError(t, err)
	y := newSystem(newModule(tree, files, "M", nil), nil)
	state := newInterpreter(t, y).initialStates()[0].to
	primesInTranslation(t, y, state)
	var lies []*Obligation
	var asked []corner
	for k, c := range corners {
		got, lie, err := translateCorner(y, state, k, c)
		if err != nil {
			t.Logf("the prover refuses %s: %v", c.expression, err)
			continue
		}
		if got != undefined {
			got = canonicalText(t, got)
		}
		assert.Equal(t, c.want(t), got, c.expression)
		lies, asked = append(lies, lie), append(asked, c)
	}
	assert.Len(t, asked, len(corners)-outsideProver)
	// The solver gets other formulas than the ones that were just evaluated.
	o := Options{Limit: vacuityLimit, Workers: 2}
	answers, err := findSolver(t).decide(t.Context(), lies, o)
	require.NoError(t, err)
	for k, c := range asked {
		assert.NotEqual(t, unsat, answers[k].verdict, "Z3 proves another result of %s", c.expression)
	}
}

// translateCorner returns the value of case k, and the claim that it has another one than c says.
// It fails if the case is outside the prover's subset, as a comparison of a sequence and a function
// is.
func translateCorner(
	y *system, state valuation, k int, c corner,
) (got string, lie *Obligation, err error) {
	defer catch(&err)
	defined := func(name string) *expr { return y.module.definitions[name].body }
	x := defined(fmt.Sprint("E", k))
	v, e := y.translate(x, scope{}), state.evaluator()
	got = undefined
	if e.Expand(v.defined) == logic.True {
		got = logic.Format(e.Expand(v.expr))
	}
	truth := logic.Not(v.defined)
	if c.hasValue() {
		truth = v.defined
	}
	if c.hasValue() && !strings.Contains(c.value, ":>") { // The prover does not know that operator.
		truth = logic.And(truth, y.formula(defined(fmt.Sprint("Is", k)), scope{}).expr)
	}
	given := []smt{y.formula(defined(defInit), scope{}).expr}
	return got, &Obligation{place: x, given: given, formula: logic.Not(truth)}, nil
}

// cornersInEvaluator lets the evaluator say that it does not support an operator.
func cornersInEvaluator(t *testing.T, xml []byte, corners []corner) {
	t.Helper()
	module, err := eval.Parse("M", xml)
	require.NoError(t, err)
	actionsInEvaluator(t, module)
	out, unsupported := slices.Index(module.Variables(), "out"), 0
	m := module.NewMachine() // All cases share it, as all steps of a run do.
	for k, c := range corners {
		got := undefined
		err := m.Try(func() { got = m.Text(m.Initial(fmt.Sprint("Out", k), nil)[0][out]) })
		if err != nil && strings.HasSuffix(err.Error(), "is not supported") {
			t.Logf("the evaluator refuses %s: %v", c.expression, err)
			unsupported++
			continue
		}
		assert.Equal(t, c.want(t), got, "%s: %v", c.expression, err)
	}
	assert.Equal(t, outsideEvaluator, unsupported)
}

// cornersInTLC uses TLC's evaluator, which goes on after an expression without a value.
func cornersInTLC(t *testing.T, tools *tlc.Tools, files map[string][]byte, corners []corner) {
	t.Helper()
	s, err := stepper.Start(t.Context(), tools, &stepper.Spec{
		Folder: specdir.Folder{Modules: files}, Module: "M", Config: tlccfg.Parse("INIT Init NEXT Next"),
	}, nil, 10*time.Minute)
	if _, hasNoCompiler := errors.AsType[*tlc.Unavailable](err); hasNoCompiler && !Required() {
		t.Skip("SKIPPED: ", err)
	}
	require.NoError(t, err)
	defer func() { assert.NoError(t, s.Close()) }()
	initial, err := s.Initial(stepper.Query{})
	require.NoError(t, err)
	for k, c := range corners {
		claim := stepper.Query{State: map[string]any{fmt.Sprint("Is", k): true}}
		answer, err := s.Stay(initial.Steps[0].To, claim)
		if c.value == undefined {
			assert.ErrorIs(t, err, stepper.ErrUndefined, c.expression)
		} else {
			assert.Len(t, answer.Steps, 1, "%s: %v", c.expression, err)
		}
	}
}
