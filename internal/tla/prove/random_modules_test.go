package prove

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// A random system has three modules, in whose names # stands for its number. It takes one step,
// which writes a random expression into out. Lib is instantiated three times, with its variables
// swapped or replaced. It has a constant, variables, definitions, parameters and bound variables
// whose names mean something else in the main module.
const (
	randomBase = `---- MODULE Base# ----
<import>
LOCAL Hidden == 3
Limit == 1
Below(out, done) == <comparison>
Capped(C) == IF Below(C, Limit) THEN C ELSE Hidden
====`
	randomLib = `---- MODULE Lib# ----
EXTENDS Integers, FiniteSets, Base#
CONSTANT C
VARIABLES x, y
LOCAL Hidden == 2
Own == <int>
Op(out) == LET done == <int> Twice == out IN <int> + done - Twice
Apply(F(_), msg) == F(msg + <int>)
====`
	randomMain = `---- MODULE M# ----
EXTENDS Integers, FiniteSets, Base#
CONSTANT C
VARIABLES x, y, msg, out, done
Hidden == 1
Own == <int>
Twice(F(_), a) == F(F(a))
Changed(v) == v' # v
I == INSTANCE Lib# WITH C <- <const>, x <- y, y <- x
J(p) == INSTANCE Lib# WITH C <- p, x <- x + <const>
Op(a) == a + <call>
Messages == <msgs> \cup <msgs>
Fresh == x = <digit> /\ y = <digit> /\ msg = <literal>
Init == Fresh /\ out = 0 /\ done = FALSE
Step == /\ ~done /\ done' = TRUE /\ x' = <call> % 3 /\ UNCHANGED <<y, msg>>
        /\ out' = (<step> + <step>) % 3
Next == Step
Scope == C = <digit> <override>
Shapes == /\ x \in Int /\ y \in Int /\ msg \in Messages \cup {<literal>, <literal>} \cup AnyMessage
          /\ out \in Int /\ done \in BOOLEAN
Named == {<named>, <named>}
Waits == ~done => Fresh
Never0 == done => out # 0
Never1 == done => out # 1
Never2 == done => out # 2
Inductive == Shapes /\ Waits /\ Never0 /\ Never1 /\ Never2
Safety == Waits
====`
	anyMessage = `[kind : {"a"}] \cup [kind : {"a", "b"}, body : [key : 0..1] \cup [value : 0..1]]
              \cup [kind : {"b"}, body : [key : 0..1, tags : SUBSET {1}]]`
)

// moduleGrammar has the leaves and the other forms of each kind of text. Each has a value in every
// state. $ is a fresh name.
var moduleGrammar = map[string][2][]string{
	"import": {{
		"EXTENDS Integers", "LOCAL INSTANCE Naturals", "LOCAL INSTANCE Integers", "INSTANCE Integers",
	}},
	"comparison": {{"out <= done", "out < done", "out >= done", `out \in 0..done`, "out + 1 > done"}},
	"override":   {{"", `/\ Limit = 0`, `/\ Limit = 2`, `/\ Hidden = 2 /\ Limit = 2`}},
	"named":      {{`"Limit"`, `"Hidden"`, `"Changed"`, `"Op"`, `"Own"`, `"Below"`, `"Messages"`}},
	"digit":      {{"0", "1", "2"}},
	"const":      {{"0", "1", "2", "C", "Limit", "Hidden"}, {"<const> + <const>", "Capped(<const>)"}},
	"int": {{"1", "C", "x", "y", "Limit", "Hidden"}, {
		"<int> + <int>", "<int> - <int>", "Capped(<int>)", "LET $ == <int> IN $ + <int>",
		"IF Below(<int>, <int>) THEN <int> ELSE <int>", "LET $($a) == $a - <int> IN $($(<int>))",
		`Cardinality({$ \in 0..2 : Below($, <int>)})`, "<<<int>, <int>>>[1]",
	}},
	"call": {{"Own", "I!Own", "I!Limit", "J(1)!Own"}, {
		"<int>", "I!Op(<call>)", "J(<const>)!Op(<call>)", "I!Capped(<call>)", "Twice(I!Op, <call>)",
		"I!Apply(LAMBDA $ : $ + <int>, <call>)", "J(<const>)!Apply(Capped, <call>)",
		"LET $ == <const> $i == INSTANCE Lib# WITH C <- $, y <- <int> IN $i!Op(<call>)",
		"LET $($a) == $a + <int> IN I!Apply($, <call>)",
	}},
	"step": {{"Op(1)", "Own'", "I!Own'"}, {
		"<call>", "<call>'", "Op(<call>)", "IF Changed(<call>) THEN 1 ELSE 0", "Cardinality(<msgs>)",
		"IF <test> THEN <step> ELSE <digit>", "IF <test> THEN 1 ELSE 0", "IF <test> THEN 2 ELSE 0",
	}},
	"test": {{`msg \in Messages`}, {
		"<msg> = <msg>", `<msg> \in <msgs>`, `<msgs> \subseteq <msgs>`, `<msgs> \cap <msgs> = {}`,
		`\E $ \in <msgs> : $ \in <msgs>`, `<msg> \in Messages`,
	}},
	"literal": {{
		`[kind |-> "a"]`, `[kind |-> "a"]`, `[kind |-> "b", body |-> [key |-> 1]]`,
		`[kind |-> "b", body |-> [value |-> 1]]`, `[kind |-> "b", body |-> [key |-> 1, tags |-> {}]]`,
	}},
	"msg": {{"msg", "<literal>"}, {
		"IF x = <digit> THEN <msg> ELSE <msg>", `[<msg> EXCEPT !.kind = "a"]`, "<<<msg>, <msg>>>[2]",
	}},
	"msgs": {{
		"{<literal>, <literal>}", `[kind : {"a"}] \cup [kind : {"b"}, body : [key : 0..1]]`,
		`[kind : {"a"}] \cup [kind : {"b"}, body : [value : 0..1]]`,
	}, {`<msgs> \cup <msgs>`, `<msgs> \ {<literal>}`}},
}

// bare lists the kinds that are no expressions, and so get no parentheses.
var bare = []string{"import", "override", "named"}

func (g *generator) fill(text string, depth int) string {
	return placeholder.ReplaceAllStringFunc(text, func(part string) string {
		kind := strings.Trim(part, "<>")
		forms, inner := moduleGrammar[kind][0], 0
		if others := moduleGrammar[kind][1]; depth > 0 && others != nil {
			forms, inner = others, g.IntN(depth)
		}
		g.names++
		form := strings.ReplaceAll(forms[g.IntN(len(forms))], "$", fmt.Sprint("n", g.names))
		if form = g.fill(form, inner); slices.Contains(bare, kind) {
			return form
		}
		return "(" + form + ")"
	})
}

var numbered = regexp.MustCompile(`(\w)#`)

// randomSystems returns the files of some systems, and a module All that uses them all. One run of
// SANY then parses every system.
func randomSystems(seed uint64, count int) map[string][]byte {
	g, files := &generator{Rand: rand.New(rand.NewPCG(seed, 2))}, map[string][]byte{}
	all := "---- MODULE All ----\nCONSTANT C\nVARIABLES x, y, msg, out, done\n"
	for i := range count {
		for _, module := range [][2]string{{"Base", randomBase}, {"Lib", randomLib}, {"M", randomMain}} {
			text := g.fill(strings.Replace(module[1], "AnyMessage", anyMessage, 1), 3)
			files[fmt.Sprint(module[0], i, ".tla")] = []byte(
				numbered.ReplaceAllString(text, "${1}"+strconv.Itoa(i)))
		}
		all += fmt.Sprintf("LOCAL I%d == INSTANCE M%[1]d\n", i)
	}
	files["All.tla"] = []byte(all + "====\n")
	return files
}

// TLC computes the value of out. The translation must take the same step, and the solver must not
// prove that out never has that value. Its proofs for the other two values show that it could have.
//
// VIEWSTAMP_RANDOM_MODULES=SEED checks more systems, of another seed.
func TestNothingThatTLCRefutesIsProvedOfRandomModules(t *testing.T) {
	t.Parallel()
	seed, count := uint64(1), 12
	if n, ok := randomSeed(); ok {
		seed, count = n, 100
	}
	solver, files := findSolver(t), randomSystems(seed, count)
	tree := parseFiles(t, files, "All").tree
	tools, release := findTools(t).Pooled()
	defer func() { assert.NoError(t, release()) }()
	proved := 0
	for i := range count {
		own := maps.Clone(files)
		maps.DeleteFunc(own, func(name string, _ []byte) bool {
			return strings.TrimLeft(name, "BaseLibM") != fmt.Sprint(i, ".tla")
		})
		text := lists.Join(slices.Sorted(maps.Keys(own)), "\n", func(n string) string {
			return string(own[n])
		})
		y, obligations, err := translateAll(newModule(tree, own, fmt.Sprint("M", i), nil))
		require.NoError(t, err, text)
		h := &harness{system: y, values: valuation{}, statesMax: DefaultStates}
		steps, outcome, err := h.explore(t.Context(), tools)
		require.NoError(t, err, text)
		var found confirmation
		h.compare(t.Context(), steps, outcome, &found)
		require.Nil(t, found.objection, "%+v\n%s", found.objection, text)

		start := steps[""][0]
		after := lists.Filter(steps[start], func(state string) bool { return state != start })[0]
		require.Regexp(t, `"out":[012]`, after)
		obligations = lists.Filter(obligations, func(o *Obligation) bool {
			return strings.HasPrefix(o.Name(), "Step/Never")
		})
		for _, o := range obligations {
			o.unfolded = y.named
		}
		answers, err := solver.decide(t.Context(), obligations, Options{Limit: vacuityLimit, Workers: 1})
		require.NoError(t, err, text)
		for k, o := range obligations {
			if answers[k].verdict == unsat {
				proved++
				require.NotContains(t, after, `"out":`+strings.TrimPrefix(o.Goal, "Never"),
					"%s is proved:\n%s", o.Goal, text)
			}
		}
	}
	t.Logf("proved %d of %d true claims", proved, 2*count)
	assert.Greater(t, proved, count/2) // The solver cannot count, so it misses many.
}

// randomSeed returns the seed that the environment asks for, if it does.
func randomSeed() (seed uint64, ok bool) {
	seed, err := strconv.ParseUint(os.Getenv("VIEWSTAMP_RANDOM_MODULES"), 10, 64)
	return seed, err == nil
}

func translateAll(m *Module) (y *system, all []*Obligation, err error) {
	defer catch(&err)
	y = newSystem(m, nil)
	return y, y.obligations(), nil
}
