package prove

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
)

// randomState declares the variables of random expressions. Init gives them their values.
const randomState = `VARIABLES i, j, b, S, T, s, u, f, r, M
Messages == [kind : {"a"}, n : Int] \cup [kind : {"b"}, n : Int, log : Seq(Int)]
Shapes == /\ i \in Int /\ j \in Int /\ b \in BOOLEAN /\ S \subseteq Int /\ T \subseteq Int
          /\ s \in Seq(Int) /\ u \in Seq(Int) /\ f \in [0..2 -> Int] /\ r \in Messages
          /\ M \subseteq Messages
Init == /\ i = 2 /\ j = -3 /\ b = TRUE /\ S = {0, 1, 3} /\ T = {} /\ s = <<3, 1, 1>> /\ u = <<>>
        /\ f = [x \in 0..2 |-> 2 - x] /\ r = [kind |-> "b", n |-> 1, log |-> <<2>>]
        /\ M = {[kind |-> "a", n |-> 1], [kind |-> "b", n |-> 1, log |-> <<2>>]}
Next == UNCHANGED <<i, j, b, S, T, s, u, f, r, M>>
Inductive == Shapes
Safety == Shapes
Twice(F(_), x) == F(F(x))
`

// grammar has the leaves and the other forms of each type. <T> is an expression of type T, and
// <T+> is one that may use the bound variable $. Each CHOOSE has at most one witness, because TLA+
// does not say which of several it takes.
var grammar = map[string][2][]string{
	"int": {{"0", "1", "2", "3", "i", "j"}, {
		"<int> + <int>", "<int> - <int>", "-<int>", "<int> * 2", `<int> \div <int>`, "<int> % <int>",
		"Len(<seq>)", "Head(<seq>)", "<seq>[<int>]", "<fun>[<int>]", "<msg>.n", "Cardinality(<set>)",
		`Cardinality(<set> \X {0, i})`, `Cardinality({$ \in {<int>, <int>} : <bool+>})`,
		"Cardinality(<msgs>)", "IF <bool> THEN <int> ELSE <int>", "LET $ == <int> IN <int+>",
		"CASE <bool> -> <int> [] <bool> -> <int>", "CASE <bool> -> <int> [] OTHER -> <int>",
		`LET $s == <set> IN CHOOSE $ \in $s : \A $y \in $s : $y <= $`, "<<<int>, <int>>>[2]",
		`LET $s == <set> IN CHOOSE $ \in $s : \A $y \in $s : $ <= $y`, `CHOOSE $ \in <set> : $ = <int>`,
		"Twice(LAMBDA $ : $ - <int>, <int>)",
	}},
	"bool": {{"TRUE", "FALSE", "b"}, {
		"~<bool>", `<bool> /\ <bool>`, `<bool> \/ <bool>`, "<bool> => <bool>", "<bool> <=> <bool>",
		"<int> = <int>", "<int> < <int>", "<int> <= <int>", "<int> > <int>", "<int> >= <int>",
		"<set> = <set>", "<seq> = <seq>", "<seq> # <seq>", "<fun> = <fun>", "<msg> = <msg>",
		`<int> \in <set>`, `<int> \notin <set>`, `<int> \in Nat`, `<set> \subseteq <set>`,
		`<msg> \in <msgs>`, `<seq> \in Seq(<set>)`, `<msg>.kind = "a"`,
		`\E $ \in <set> : 2 * $ = <int>`, `Cardinality(<set>) <= Cardinality(<set>)`,
		`<fun> \in [{0} \cup <set> -> <set>]`,
		`<seq> \in [1..<int> -> <set>]`, `<<<int>, <int>>> \in <set> \X <set>`,
		`\A $ \in <set> : <bool+>`, `\E $ \in <set> : <bool+>`, `\E $ \in <msgs> : $.log = <seq>`,
		`\E $ \in SUBSET <set> : Cardinality($) = <int>`, `<msg> \in [kind : {"a"}, n : <set>]`,
	}},
	"set": {{"S", "T", "{}", "{1, 2}", "0..2"}, {
		"{<int>, <int>}", "<int>..<int>", `<set> \cup <set>`, `<set> \cap <set>`, `<set> \ <set>`,
		`{$ \in <set> : <bool+>}`, `{<int+> : $ \in <set>}`, `UNION {<set+> : $ \in <set>}`,
		"DOMAIN <seq>", "DOMAIN <fun>", `{$.n : $ \in <msgs>}`, "IF <bool> THEN <set> ELSE <set>",
	}},
	"seq": {{"s", "u", "<<>>", "<<1>>", "<<3, 1, 1>>"}, {
		"<<<int>, <int>>>", "Append(<seq>, <int>)", `<seq> \o <seq>`, "Tail(<seq>)", "<msg>.log",
		"SubSeq(<seq>, <int>, <int>)", "SelectSeq(<seq>, LAMBDA $ : <bool+>)",
		`[$ \in 1..<int> |-> <int+>]`, "[<seq> EXCEPT ![<int>] = @ + <int>]",
		"IF <bool> THEN <seq> ELSE <seq>",
	}},
	"fun": {{"f"}, {
		`[$ \in {0} \cup <set> |-> <int+>]`, "[<fun> EXCEPT ![<int>] = <int>, ![<int>] = @ + 1]",
		"IF <bool> THEN <fun> ELSE <fun>",
	}},
	"msg": {{"r"}, {
		`[kind |-> "a", n |-> <int>]`, `[kind |-> "b", n |-> <int>, log |-> <seq>]`,
		"[<msg> EXCEPT !.n = <int>]", "IF <bool> THEN <msg> ELSE <msg>",
	}},
	"msgs": {{"M"}, {"{<msg>, <msg>}", `<msgs> \cup <msgs>`, `{$ \in <msgs> : $.n = <int>}`}},
}

var placeholder = regexp.MustCompile(`<[a-z]+\+?>`)

type generator struct {
	*rand.Rand
	names int
}

func (g *generator) expression(kind string, depth int, bound []string) string {
	forms := grammar[kind][1]
	if depth == 0 {
		forms = grammar[kind][0]
		if kind == "int" && len(bound) > 0 && g.IntN(2) == 0 {
			forms = bound
		}
	}
	g.names++
	name := fmt.Sprint("x", g.names)
	form := strings.ReplaceAll(forms[g.IntN(len(forms))], "$", name)
	return "(" + placeholder.ReplaceAllStringFunc(form, func(part string) string {
		inner := bound
		if strings.Contains(part, "+") {
			inner = append(slices.Clone(bound), name)
		}
		return g.expression(strings.Trim(part, "<+>"), g.IntN(depth), inner)
	}) + ")"
}

// The translation computes a value for each expression, and TLC must compute the same. The solver
// then gets the variables' values as hypotheses, and must never refute the true value.
func TestRandomExpressionsHaveTheValuesThatTLCComputes(t *testing.T) {
	t.Parallel()
	const count = 600
	g, texts, body := &generator{Rand: rand.New(rand.NewPCG(1, 2))}, []string{}, randomState
	for k := range count {
		texts = append(texts, g.expression([]string{"int", "bool", "set", "seq"}[k%4], 3, nil))
		body += fmt.Sprintf("E%d == %s\n", k, texts[k])
	}
	y := newSystem(parseFiles(t, moduleFiles(body), "M"), nil)
	state := newInterpreter(t, y).initialStates()[0].to
	invariants, undefined := "", 0
	for k := range count {
		v, e := y.translate(y.module.definitions[fmt.Sprint("E", k)].body, scope{}), state.evaluator()
		if e.Expand(v.defined) == logic.True {
			body += fmt.Sprintf("Is%d == i = 2 => E%[1]d = %s\n", k, logic.Format(e.Expand(v.expr)))
			invariants += fmt.Sprint(" Is", k)
		} else {
			undefined++
		}
	}
	require.Less(t, undefined, count/2)
	outcome, err := findTools(t).Check(t.Context(), tlc.Job{
		Files: moduleFiles(body), Module: "M", Short: true,
		Config: "INIT Init NEXT Next INVARIANTS" + invariants,
	})
	require.NoError(t, err)
	require.Equal(t, tlc.Clean, outcome.Status, outcome.Property)
	checkSolver(t, newSystem(parseFiles(t, moduleFiles(body), "M"), nil), texts)
}

// checkSolver asks the solver to prove a false claim about each expression, and a true one. It must
// prove no false one. Most true ones show that it could have.
func checkSolver(t *testing.T, y *system, texts []string) {
	t.Helper()
	given := []smt{y.formula(y.module.definitions[defInit].body, scope{}).expr}
	var claims []*Obligation
	for k := range texts {
		x := y.module.definitions[fmt.Sprint("E", k)].body
		truth := logic.Not(y.translate(x, scope{}).defined)
		if is := y.module.definitions[fmt.Sprint("Is", k)]; is != nil {
			truth = logic.And(logic.Not(truth), y.formula(is.body, scope{}).expr)
		}
		claims = append(claims, &Obligation{place: x, given: given, formula: logic.Not(truth)},
			&Obligation{place: x, given: given, formula: truth})
	}
	solver, o := findSolver(t), Options{Limit: vacuityLimit, Workers: 2}
	answers, err := solver.decide(t.Context(), claims, o)
	require.NoError(t, err)
	proved := 0
	for k, text := range texts {
		assert.NotEqual(t, unsat, answers[2*k].verdict, "proved a false claim about %s", text)
		if answers[2*k+1].verdict == unsat {
			proved++
		}
		if strings.Contains(text, "Cardinality") { // Only the retries have all facts about it.
			a, err := solver.proveInParts(t.Context(), claims[2*k], Options{Limit: 4 * vacuityLimit})
			require.NoError(t, err)
			assert.NotEqual(t, unsat, a.verdict, "counting proved a false claim about %s", text)
		}
	}
	t.Logf("proved %d of %d true claims", proved, len(texts))
	assert.Greater(t, proved, len(texts)*3/4)
}
