package savedrun_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/savedrun"
	"github.com/viewstamp/viewstamp/internal/tla/term"
)

const module = `---- MODULE M_TTrace_1799065640 ----
EXTENDS TLCExt, M
ASSUME Assert(FALSE, "nothing here is evaluated")
_prop ==
    ~(([]<>(x = (0)))/\([]<>(x = (0))))
_next == \/ /\ i = _TTraceLassoEnd
            /\ j = _TTraceLassoStart
====
\*trace == <<([x |-> 7])>>
---- MODULE M_TETrace ----
trace ==
    <<
    ([x |-> 0,q |-> <<>>]),
    ([x |-> 0,q |-> <<[to |-> "]>>", by |-> n1]>>])
    >>
----
====
---- CONFIG M_TTrace_1799065640 ----
CONSTANTS
    Node = { n1, n2 }
_TTraceLassoStart = 1
_TTraceLassoEnd = 2
====
`

func TestTheModuleOfTLCGivesItsStatesAndItsLoop(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		changes []string
		loop    int
	}{
		"a loop":     {nil, 1},
		"stuttering": {[]string{"~(([]<>", "~<>[]((", "_TTraceLassoStart = 1", ""}, 2},
		"no loop":    {[]string{"_prop", "_inv", "_TTraceLassoStart = 1", ""}, 0},
		"an earlier build": {
			[]string{"i = _TTraceLassoEnd", "i = 2", "j = _TTraceLassoStart", "j = 1", "CONFIG", ""}, 1,
		},
		"Windows":       {[]string{"\n", "\r\n"}, 1},
		"a web page":    {[]string{"    ", "\u00a0\u00a0"}, 1},
		"another name":  {[]string{"M_TTrace_1799065640", "Bug"}, 1},
		"a title":       {[]string{"---- MODULE M_TT", "Last night:\n---- MODULE M_TT"}, 1},
		"broken lines":  {[]string{",q", ",\n q", "]),", "]\n), (* next *)"}, 1},
		"a single line": {[]string{"    <<\n", "<<", "]),\n", "]),"}, 1},
	} {
		run := read(t, strings.NewReplacer(c.changes...).Replace(module))
		require.Len(t, run.States, 2, name)
		assertValues(t, sent, run.States[1])
		assert.Equal(t, c.loop, run.Loop, name)
	}
	assert.Equal(t, "{ n1, n2 }", read(t, module).Constants["Node"])

	run := read(t, strings.Replace(module, "<<>>", `[Nat -> {"\* (*"}]`, 1))
	assert.Equal(t, `[Nat -> {"\* (*"}]`, run.States[0].Exact.At(term.NewString("q")).Text)
	assert.Equal(t, 13, run.States[0].Line)
}

func TestADamagedModuleIsRefusedWithItsCause(t *testing.T) {
	t.Parallel()
	upTo := func(end string) string {
		start, _, _ := strings.Cut(module, end)
		return start
	}
	with := func(old, text string) string { return strings.Replace(module, old, text, 1) }
	for text, want := range map[string]string{
		upTo("---- MODULE M_TETrace"):       "without its states",
		upTo("by |->"):                      "ends within the state at line 14",
		upTo("---- CONFIG"):                 "lacks _TTraceLassoStart",
		with("([x |-> 0,q |-> <<>>]),", ""): "the loop ends in state 2, but the file has 1 states",
		with("[x |-> 0,q |-> <<>>]", "{1}"): `line 13: found "{1}", expected a state`,
		with("Start = 1", "Start = 3"):      "loops back to state 3",
		with("Start = 1", "Start = s"):      "expected the number of a state",
	} {
		_, err := savedrun.Read(strings.NewReader(text))
		assert.ErrorContains(t, err, want, text)
	}
}

func TestAModuleOfAnotherFormIsRefusedWithTheFormsThatAreRead(t *testing.T) {
	t.Parallel()
	const body = " ----\nEXTENDS M\n\nTrace == \n\t<<[x |-> 0], [x |-> 1]>>\n\n" +
		"_init ==\n/\\ x = Trace[1].x\n===="
	for _, name := range []string{"Run", "M_TTrace"} {
		_, err := savedrun.Read(strings.NewReader("---- MODULE " + name + body))
		assert.ErrorContains(t, err, "the file of -dumpTrace json", name)
	}
}
