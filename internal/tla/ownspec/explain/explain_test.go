package explain_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/explain"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

func start(t *testing.T, name string) *stepper.Stepper {
	t.Helper()
	return tlatest.StartWithoutOutline(t, stepper.Source{Path: "testdata/" + name})
}

// runOf returns a run from a first state, as a record, and the new values of each later one, as in
// "x = 1; f.a = 2".
func runOf(first string, steps ...string) explain.Run {
	run := explain.Run{States: []*term.Term{term.Parse(first)}, Actions: []string{""}}
	for _, step := range steps {
		state := run.States[len(run.States)-1]
		for assignment := range strings.SplitSeq(step, "; ") {
			path, value, _ := strings.Cut(assignment, " = ")
			state = state.With(lists.Map(strings.Split(path, "."), term.NewString), term.Parse(value))
		}
		run.States, run.Actions = append(run.States, state), append(run.Actions, "Next")
	}
	return run
}

// picture returns each step as "lane Action", with "<2" for an arrow, and "<2?" for a spare one.
func picture(e *explain.Explanation) []string {
	return lists.Map(e.Steps[1:], func(s *explain.Step) string {
		return s.Lane + " " + s.Action + lists.Join(s.Needs, "", func(n explain.Need) string {
			return fmt.Sprint(" <", n.From, map[bool]string{true: "?"}[n.IsSpare])
		})
	})
}

const nets = `[count |-> [a |-> 0, b |-> 0, c |-> 0, d |-> 0], votes |-> {}, bag |-> <<>>,
	inbox |-> [a |-> <<>>, b |-> <<>>, c |-> <<>>, d |-> <<>>], past |-> 0]`

var twoVotes = []string{
	`votes = {[by |-> "a"]}`, `votes = {[by |-> "a"], [by |-> "b"]}; past = 1`,
}

func TestStepsGetTheirActionsLanesAndArrows(t *testing.T) {
	t.Parallel()
	spec := start(t, "nets")
	for name, c := range map[string]struct{ steps, want []string }{
		"a quorum": {
			append(twoVotes[:2:2], "count.d = 1; past = 2"),
			[]string{"a Vote", "b Vote", "d Win <2 <3"},
		},
		"a spare vote that has an effect": {
			append(twoVotes[:2:2], `votes = {[by |-> "a"], [by |-> "b"], [by |-> "c"]}; past = 2`,
				"count.d = 1; past = 3"),
			// The history variable counts all votes, so none can be left out.
			[]string{"a Vote", "b Vote", "c Vote", "d Win"},
		},
		"a spare vote": {
			append(twoVotes[:2:2], "count.a = 1; past = 2",
				`votes = {[by |-> "a"], [by |-> "b"], [by |-> "c"]}`, "count.d = 1"),
			[]string{"a Vote", "b Vote", "a Win <3", "c Vote", "d Win <2? <3?"},
		},
		"a bag, whose oldest copy leaves first": {
			[]string{
				`bag = ([to |-> "c"] :> 1)`, `bag = ([to |-> "c"] :> 2)`, `bag = ([to |-> "c"] :> 1)`,
				`bag = ([to |-> "c"] :> 0)`,
			},
			[]string{"a Post", "a Post", "c Drop <2", "c Drop <3"},
		},
		"a queue, of which only the head is needed": {
			[]string{
				`inbox.c = <<[by |-> "a"]>>`, `inbox.c = <<[by |-> "a"], [by |-> "b"]>>`,
				`inbox.c = <<[by |-> "b"]>>`, "inbox.c = <<>>",
			},
			[]string{"a Push", "b Push", "c Pop <2", "c Pop <3"},
		},
	} {
		e := explain.Explain(spec, runOf(nets, c.steps...))
		assert.Equal(t, c.want, picture(e), name)
		assert.Empty(t, e.Notes, name)
	}

	won := runOf(nets, append(twoVotes[:2:2], "count.d = 1; past = 2")...)
	won.Property = "Calm"
	assert.Contains(t, explain.Explain(spec, won).Text(), `   4  Win("d")  (Nets.tla:10; needs 2, 3)
        count["d"] = 1
        past = 2
      false in Calm > Low (Nets.tla:22): count[n] < 1
        with n = "d"
        count[n] = 1
`)
	won.Property = "Steady"
	assert.Contains(t, explain.Explain(spec, won).Text(), `count'[n] = count[n]
        with n = "d"
        Node = {"a", "b", "c", "d"}
        count'[n] = 1
        count[n] = 0
`)

	for value, note := range map[string]string{"7": "cannot repeat them", "Nat \\ {0}": "not list"} {
		e := explain.Explain(spec, runOf(nets, "past = "+value))
		assert.Equal(t, []string{"other Next"}, picture(e))
		assert.Contains(t, e.Text(), note)
	}
}

func TestTheStepThatClosesALoopHasItsArrows(t *testing.T) {
	t.Parallel()
	run := runOf(nets, `inbox.c = <<[by |-> "a"]>>`)
	run.Loop = 1
	e := explain.Explain(start(t, "nets"), run)
	assert.Contains(t, e.Text(), `loop  Pop("c")  (Nets.tla:17; needs 2)`)
	var diagram, page strings.Builder
	require.NoError(t, e.WriteMermaid(&diagram))
	assert.Contains(t, diagram.String(), "p0->>p2: 2. then, from 2: [by")
	assert.Contains(t, diagram.String(), `Note over p2: 2. then, Pop("c")`)
	require.NoError(t, e.WritePage(&page, explain.Page{}))
	assert.Contains(t, page.String(), `"messages":[[0,2,2,3,`)
}

func TestOfSeveralCallsWithOneEffectAStepIsTheLoggedOne(t *testing.T) {
	t.Parallel()
	run := runOf("[total |-> 0, seen |-> (n1 :> 0 @@ n2 :> 0)]", "total = 1", "total = 2",
		"total = 3", "total = 4")
	run.Logged = []explain.Logged{
		{},
		{Call: steplog.Call{Action: "Add", Args: []any{"n2"}}},
		{Call: steplog.Call{Action: "Retry", Args: []any{"n2"}}},
		{Call: steplog.Call{Action: "Sweep", With: map[string]any{"n": "n2"}}},
		{},
	}
	spec := start(t, "tally")
	e := explain.Explain(spec, run)
	for _, step := range []string{
		"2  Add(n2)  (Tally.tla:7)", "3  Retry(n2)  (Tally.tla:8)",
		"4  Sweep with n = n2  (Tally.tla:9)", "5  Add(n1)  (Tally.tla:7)",
	} {
		assert.Contains(t, e.Text(), step)
	}
	assert.Equal(t, []string{"n2 Add", "n2 Retry", "n2 Sweep", "n1 Add"}, picture(e))

	run.Logged, run.Actions[1] = nil, "Retry(n2)" // A current TLC names the arguments too.
	assert.Contains(t, explain.Explain(spec, run).Text(), "2  Retry(n2)")
}

func TestOfTwoEqualDomainsTheProcessesAreTheFirstArguments(t *testing.T) {
	t.Parallel()
	e := explain.Explain(start(t, "locks"), runOf(
		`[owner |-> [a |-> "none", b |-> "none"], taken |-> [t1 |-> 0, t2 |-> 0]]`,
		`owner.a = "t1"; taken.t1 = 1`, `owner.b = "t2"; taken.t2 = 1`))
	assert.Equal(t, []string{"t1 Lock", "t2 Lock"}, picture(e))
}

func TestAStepOfPlusCalHasItsProcessAndItsLabel(t *testing.T) {
	t.Parallel()
	e := explain.Explain(start(t, "labels"), runOf(
		`[pc |-> (0 :> "start" @@ 1 :> "work" @@ 2 :> "work"), open |-> FALSE,
			busy |-> <<FALSE, FALSE>>]`,
		"open = TRUE", "busy = <<FALSE, TRUE>>"))
	assert.Equal(t, []string{"0 start", "2 work"}, picture(e))
	assert.Contains(t, e.Text(), "2  Boss: start  (Labels.tla:10)")
	assert.Contains(t, e.Text(), "3  Worker: work(2)  (Labels.tla:6)")
}

func TestWithoutAnEvaluatorStepsKeepTheirLanesAndChanges(t *testing.T) {
	t.Parallel()
	run := runOf(`[term |-> (n1 :> 0 @@ n2 :> 0), text |-> ""]`, "term = (n1 :> 0 @@ n2 :> 1)",
		`text = "</script>"`)
	run.Loop = 2
	e := explain.Explain(nil, run)
	assert.Equal(t, []string{"n2 Next", "other Next"}, picture(e))
	assert.Contains(t, e.Text(), "back to state 2: states 2 to 3 repeat forever")
	var diagram, page strings.Builder
	require.NoError(t, e.WriteMermaid(&diagram))
	assert.Contains(t, diagram.String(), "Note over p1: 2. Next")
	require.NoError(t, e.WritePage(&page, explain.Page{Failure: "Live does not hold"}))
	assert.Contains(t, page.String(), `"lanes":["n1","n2","other"]`)
	assert.Equal(t, 2, strings.Count(page.String(), "</script>"), "a value must not end a script")
}

func TestAChangeNamesOnlyItsPath(t *testing.T) {
	t.Parallel()
	for change, want := range map[string]string{
		"1 -> 2":                         "x = 2",
		"1 -> 1":                         "",
		"None -> {1}":                    "x = {1}",
		"{1, 2} -> {2, 3}":               "x - {1}; x + {3}",
		"{1} -> {2}":                     "x = {2}",
		"<<1>> -> <<1, 2>>":              "x + <<2>>",
		"<<1, 2, 3>> -> <<1>>":           "x - <<2, 3>>",
		"<<1, 2, 3>> -> <<2, 3>>":        "x - <<1>>",
		"<<1, 2, 3>> -> <<1, 5, 3>>":     "x[2] = 5",
		"[a |-> <<>>] -> [a |-> <<2>>]":  "x.a + <<2>>",
		"(s :> 1) -> (s :> 2 @@ t :> 1)": "x[s] = 2; x + (t :> 1)",
		"(s :> 1) -> <<>>":               "x - (s :> 1)",
	} {
		before, after, _ := strings.Cut(change, " -> ")
		got := explain.Changes(term.ParseState("x = "+before), term.ParseState("x = "+after))
		assert.Equal(t, want, strings.Join(got, "; "), change)
	}
}
