package prove

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// tabulated is any system of three states. The constant Facts has its steps, its theorem and its
// hints, so one translation serves all such systems. The rank has a part of each kind.
const tabulated = `CONSTANT Facts
VARIABLE x
States == 0..2
Of(kind) == {k \in States : <<kind, x, k>> \in Facts}
Move(kind) == x' \in Of(kind)
Init == x \in States
Fair(c) == Move(IF c = 0 THEN "fair0" ELSE "fair1")
Free == Move("free")
Fault == Move("fault")
Next == Free \/ Fault \/ \E c \in 0..1 : Fair(c)
Spec == Init /\ [][Next]_x /\ <>[][~Fault]_x /\ \A c \in 0..1 : WF_x(Fair(c))
Scope == Facts \in SUBSET (STRING \X Int \X Int)
Shapes == x \in States
Inductive == Shapes
Safety == Shapes
T == Spec => (0 \in Of("premise") ~> 0 \in Of("goal"))
Liveness == T
TWhile == 0 \in Of("while")
TRank == <<Cardinality(Of("number")) - 1, Of("set"), [k \in 0..1 |-> k \in Of("flag")]>>
TDueFair(c) == c \in Of("due")`

// fact is a member of Facts.
type fact struct {
	kind      string
	state, to int
}

var factKinds = []string{
	"fair0", "fair1", "free", "fault", "premise", "goal", "while", "number", "set", "flag", "due",
}

// table is the value of Facts.
type table map[fact]bool

// parseTable reads words such as free:12, which stands for the fact <<"free", 1, 2>>.
func parseTable(text string) table {
	facts := table{}
	for word := range strings.FieldsSeq(text) {
		kind, digits, _ := strings.Cut(word, ":")
		facts[fact{kind, int(digits[0] - '0'), int(digits[1] - '0')}] = true
	}
	return facts
}

// failingParts evaluates the obligations in all states, and returns the parts that fail.
func (facts table) failingParts(obligations []*Obligation) (parts []string) {
	var members []smt
	for f := range facts {
		members = append(members,
			logic.Tuple(logic.Text(f.kind), logic.Int(int64(f.state)), logic.Int(int64(f.to))))
	}
	value := valuation{}.evaluator().Expand(logic.Listed(members...))
	for _, o := range obligations {
		for x := range int64(3) {
			if o.failsIn(valuation{"Facts": value, "x": logic.Int(x)}) {
				parts = append(parts, o.rule.part)
			}
		}
	}
	return lists.Unique(parts)
}

// failsIn reports whether a state violates an obligation of a theorem for some of its choices. The
// state must satisfy the invariant.
func (o *Obligation) failsIn(state valuation) bool {
	hypotheses := o.given[len(o.given)-1] // Those of the rule.
	if o.step != nil {
		hypotheses = logic.And(hypotheses, o.step.guard)
	}
	violation, known := logic.And(hypotheses, logic.Not(o.formula)), maps.Clone(state)
	var try func(rest []choice) bool
	try = func(rest []choice) bool {
		if len(rest) == 0 {
			return known.evaluator().Expand(violation) == logic.True
		}
		return slices.ContainsFunc(known.evaluator().Members(rest[0].set), func(member smt) bool {
			known[rest[0].key] = member
			return try(rest[1:])
		})
	}
	return violation != logic.False && try(o.choices)
}

// ruleObligations returns the obligations of the theorems, without those about values.
func ruleObligations(y *system) []*Obligation {
	isOfRule := func(o *Obligation) bool { return o.rule != nil && !o.Defined }
	return lists.Filter(y.obligations(), isOfRule)
}

type move string

func (m move) Name() string   { return string(m) }
func (m move) String() string { return string(m) }

// isLive has the model checker search for a fair cycle. States from 3 on are copies in which the
// faults have stopped, and a fair step leads there.
func (facts table) isLive(t *testing.T) (live bool, pending int) {
	t.Helper()
	classes := []string{"fair0", "fair1", "stop"}
	model := explore.Model[int, move]{
		Init: func() []int { return []int{0, 1, 2} },
		Key:  func(dst []byte, s int) []byte { return strconv.AppendInt(dst, int64(s), 10) },
		Next: func(s int, yield func(move, int)) {
			for _, kind := range factKinds[:4] {
				for to := range 3 {
					if facts[fact{kind, s % 3, to}] && (kind != "fault" || s < 3) {
						yield(move(kind), s-s%3+to)
					}
				}
			}
			if s < 3 {
				yield("stop", s+3)
			}
		},
	}
	has := func(kind string) func(int) bool {
		return func(s int) bool { return facts[fact{kind, s % 3, 0}] }
	}
	found, err := explore.CheckLiveness(t.Context(), model, explore.Fairness[int, move]{
		Classes: classes, Class: func(_ int, m move) int { return slices.Index(classes, string(m)) },
	}, []explore.LeadsTo[int]{{Name: "T", From: has("premise"), To: has("goal")}}, 0)
	require.NoError(t, err)
	return found.Violation == nil, found.Pending
}

// Each of the first systems is not live, and only one part of the rule objects to it. A random walk
// from there changes one fact at a time, and never goes on from a system that more parts object to.
// It thus stays where the rule is most likely to prove too much.
//
// VIEWSTAMP_RANDOM_MODULES=SEED takes longer walks, with another seed.
func TestTheRuleProvesNoSystemWithAFairCycle(t *testing.T) {
	t.Parallel()
	seed, steps := uint64(1), 200
	if n, ok := randomSeed(); ok {
		seed, steps = n, 2000
	}
	obligations := ruleObligations(newSystem(parseFiles(t, moduleFiles(tabulated), "M"), nil))
	const waits = "premise:00 while:00 while:10 goal:20 "
	random, proved, refuted := rand.New(rand.NewPCG(seed, 3)), 0, 0
	for _, c := range [][2]string{
		{partStarts, "premise:00 while:10 goal:20 due:10 fair0:12"},
		{partStays, "premise:00 while:00 goal:20 due:00 fair0:02 fault:01"},
		{partRank, waits + "set:00 due:00 fair0:01 due:10 fair0:12 free:10"},
		{partSomeDue, waits + "number:00 number:01 due:00 fair0:01"},
		{partEnabled, waits + "flag:00 due:00 fair0:01 due:11"},
		{partLowers, waits + "number:00 due:00 due:10 fair0:01 fair0:10"},
		{partDue + "Fair", waits + "due:00 fair0:02 due:11 fair1:12 free:01 free:10"},
	} {
		facts := parseTable(c[1])
		failing := facts.failingParts(obligations)
		require.Equal(t, c[:1], failing)
		live, _ := facts.isLive(t)
		require.False(t, live, c[0])
		for range steps {
			changed := facts.changed(random)
			parts := changed.failingParts(obligations)
			live, pending := changed.isLive(t)
			require.True(t, live || len(parts) > 0, "the rule proves %v", changed)
			if len(parts) <= 1 && pending > 0 {
				facts = changed
			}
			if len(parts) == 0 && pending > 0 {
				proved++
			} else if !live {
				refuted++
			}
		}
	}
	t.Logf("of %d systems, %d wait and are proved, and %d have a fair cycle", 7*steps, proved, refuted)
	assert.Greater(t, min(proved, refuted), steps/4)
}

// changed returns the table with one fact more or less.
func (facts table) changed(random *rand.Rand) table {
	f := fact{factKinds[random.IntN(len(factKinds))], random.IntN(3), random.IntN(3)}
	if slices.Contains([]string{"premise", "goal", "while"}, f.kind) {
		f.to = 0
	}
	other := maps.Clone(facts)
	other[f] = true
	if facts[f] && len(facts) > 1 {
		delete(other, f)
	}
	return other
}
