package explain_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/explain"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// named is the part of a property that an explanation has called false on a run.
type named struct {
	run     lasso
	formula string
}

func TestRandomSpecsGetAFalsePartAndTheReasonsOfTheirFairness(t *testing.T) {
	t.Parallel()
	count, seed := 20, uint64(1)
	if !testing.Short() {
		count, seed = 60, rand.Uint64()
	}
	t.Log("seed", seed)
	r, seen := rand.New(rand.NewPCG(seed, 0)), map[string]bool{}
	var parts []named
	for count > 0 {
		s := drawSpec(r)
		runs := s.counterexamples(r)
		if len(runs) < 2 {
			continue
		}
		count--
		evaluator := startRandom(t, s)
		for _, l := range runs {
			e := explain.Explain(evaluator, explain.Run{
				States:  lists.Map(l.states, func(s tiny) *term.Term { return term.Parse(s.String()) }),
				Actions: make([]string, len(l.states)), Loop: l.loop + 1, Property: "Live",
			})
			parts = append(parts, named{l, checkFault(t, s, l, e)})
			checkUntaken(t, s, l, e)
			require.False(t, t.Failed(), "%s\n%s", strings.Join(s.lines, "\n"), e.Text())
			seen[fmt.Sprint("stutters ", e.Loop.Step == nil)] = true
			for _, u := range e.Loop.Untaken {
				seen[u.Reason] = true
				if u.Choice != nil {
					seen[fmt.Sprint("branch ", u.Choice.Branch != "")] = true
				}
				seen[fmt.Sprint("premise ", s.hasPremise)] = true
			}
		}
		require.NoError(t, evaluator.Close())
	}
	assert.Len(t, seen, 9, "the runs must loop and stutter, need each of the three reasons, leave "+
		"out a value and a branch, and have fairness with and without a premise")

	assert.Equal(t, tlc.Clean, refuteByTLC(t, parts))
	assert.Equal(t, tlc.Violated, refuteByTLC(t, []named{{parts[0].run, "[]<>(flag # 2)"}}),
		"the judge must reject a part that is true")
}

func startRandom(t *testing.T, s *randomSpec) *stepper.Stepper {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"Random.tla": strings.Join(s.lines, "\n"), "Random.cfg": "SPECIFICATION Spec PROPERTY Live",
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	evaluator := tlatest.StartWithoutOutline(t, stepper.Source{Path: dir})
	evaluator.Outline = &stepper.Outline{} // The guards would take a further run of Java.
	return evaluator
}

// checkFault tests what the fault says about states, and returns its formula with its bound value.
func checkFault(t *testing.T, s *randomSpec, l lasso, e *explain.Explanation) string {
	t.Helper()
	f := e.Fault
	require.NotNil(t, f, e.Text())
	require.Len(t, f.Within, 2)
	require.Len(t, f.With, 1)
	index, _ := strconv.Atoi(strings.TrimPrefix(f.Within[1], "Part"))
	c, p := s.claims[index], f.With[0].Value.Number()-1
	assert.Equal(t, 1, f.Temporal.From)
	if strings.Contains(c.form, `\/`) {
		require.Len(t, f.Temporal.Disjuncts, 2)
		for i, part := range []atom{c.premise, c.goal} {
			states := f.Temporal.Disjuncts[i].Temporal.States
			assert.NotEmpty(t, states)
			for _, number := range states {
				assert.False(t, part.holds(l.states[number-1], p))
			}
		}
	} else {
		require.NotEmpty(t, f.Temporal.States)
	}
	if since := c.since(l, p); strings.Contains(c.form, "P") && f.Temporal.Goal != nil {
		assert.Equal(t, []int{since, since}, []int{f.Temporal.Premise.State, f.Temporal.Goal.State})
	} else if goal := f.Temporal.Goal; goal != nil && c.form != "<>[]Q" {
		assert.Zero(t, c.goal.countIn(l.states[min(goal.State-1, l.loop):], p))
	}
	for _, number := range f.Temporal.States {
		state := l.states[number-1]
		assert.False(t, c.goal.holds(state, p))
		for _, read := range f.Temporal.Part.Reads {
			if read.States == nil || slices.Contains(read.States, number) {
				values := map[string]int{"at[p]": state.at[p], "flag": state.flag}
				assert.Equal(t, values[read.Name], read.Value.Number(), read.Name)
			}
		}
	}
	return strings.Replace(f.Formula, "{1, 2}", fmt.Sprintf("{%d}", p+1), 1)
}

// nameOf returns the action of an entry, and the flag that its choice sets.
func nameOf(u *explain.Untaken) string {
	name := fmt.Sprintf("%s(%v)", u.Action, u.Args[0])
	switch c := u.Choice; {
	case c == nil:
		return name
	case c.Arm == "":
		return name + c.With[0].Value.Text
	default:
		return name + map[string]string{"THEN": "0", "ELSE": "1"}[c.Arm]
	}
}

func checkUntaken(t *testing.T, s *randomSpec, l lasso, e *explain.Explanation) {
	t.Helper()
	possibleIn := func(moves ...move) []int {
		return lists.Filter(lists.Span(l.loop+1, len(l.states)), func(number int) bool {
			in := l.states[number-1]
			return slices.ContainsFunc(moves, func(m move) bool { return s.after(in, m) != in })
		})
	}
	isTaken := func(m move) bool {
		return l.someStep(func(from, to tiny) bool { return from != to && s.after(from, m) == to })
	}
	actions, choices := map[string][]move{}, map[string][]move{}
	for _, m := range s.moves() {
		switch all := s.movesOf(m.rule, m.p); {
		case len(possibleIn(m)) == 0, isTaken(m):
		case slices.ContainsFunc(all, isTaken):
			choices[m.String()+strconv.Itoa(m.v)] = []move{m}
		default:
			actions[m.String()] = all
		}
	}
	// The choices are left out only if an action with fairness is untaken.
	isExplained := func(u *explain.Untaken) bool { return u.Choice == nil && len(u.Fairness) > 0 }
	count := len(e.Loop.Untaken) + e.Loop.MoreUntaken
	if count != len(actions) || !slices.ContainsFunc(e.Loop.Untaken, isExplained) {
		maps.Copy(actions, choices)
	}
	assert.Len(t, actions, count)
	for _, u := range e.Loop.Untaken {
		if moves := actions[nameOf(u)]; assert.NotNil(t, moves, nameOf(u)) {
			assert.Equal(t, possibleIn(moves...), u.PossibleIn, nameOf(u))
			checkReasons(t, s, l, moves, u)
		}
	}
}

func checkReasons(t *testing.T, s *randomSpec, l lasso, moves []move, u *explain.Untaken) {
	t.Helper()
	m := nameOf(u)
	covering := lists.Filter(s.conditions, func(c condition) bool {
		return slices.ContainsFunc(l.cycle(), func(in tiny) bool {
			satisfies := func(m move) bool { return s.satisfies(c, in, s.after(in, m)) }
			return slices.ContainsFunc(moves, satisfies)
		})
	})
	assert.Equal(t, len(covering) == 0, u.Reason == explain.Unfair, m)
	if !assert.Len(t, u.Fairness, len(covering), m) {
		return
	}
	for i, stated := range u.Fairness {
		c := covering[i]
		assert.Equal(t, c.name, stated.Place+lists.Join(stated.With, "", func(b stepper.Binding) string {
			return " " + b.Value.Text
		}))
		if stated.Reason == explain.Weak {
			assert.False(t, c.isStrong || s.isEnabled(c, l.states[stated.DisabledIn-1]), m)
			assert.Greater(t, stated.DisabledIn, l.loop)
			continue
		}
		require.Greater(t, stated.SatisfiedBy, l.loop)
		from := stated.SatisfiedBy - 2
		if from < l.loop {
			from = len(l.states) - 1
		}
		assert.True(t, s.satisfies(c, l.states[from], l.next(from)), m)
	}
}

// refuteByTLC has TLC check that each part is false on its run. One search covers all of them: its
// first state chooses a run, and each step goes one state further in that run.
func refuteByTLC(t *testing.T, parts []named) tlc.Status {
	t.Helper()
	runs := lists.Join(parts, ",\n  ", func(n named) string {
		return fmt.Sprintf("[loop |-> %d, states |-> <<%s>>]", n.run.loop+1,
			lists.Join(n.run.states, ", ", tiny.String))
	})
	module := fmt.Sprintf(`---- MODULE Judge ----
EXTENDS Naturals, Sequences
VARIABLES run, i
Runs == <<%s>>
at == Runs[run].states[i].at
flag == Runs[run].states[i].flag
Next == run' = run /\ i' = IF i = Len(Runs[run].states) THEN Runs[run].loop ELSE i + 1
Spec == run \in DOMAIN Runs /\ i = 1 /\ [][Next]_<<run, i>> /\ WF_i(Next)
Refuted ==
`, runs)
	module += lists.Join(lists.Span(1, len(parts)), "", func(k int) string {
		return fmt.Sprintf("  /\\ run = %d => ~(%s)\n", k, parts[k-1].formula)
	})
	outcome, err := tlatest.Tools(t).Check(t.Context(), tlc.Job{
		Files: map[string][]byte{"Judge.tla": []byte(module + "====\n")}, Module: "Judge",
		Config: "SPECIFICATION Spec PROPERTY Refuted", Short: true,
	})
	require.NoError(t, err)
	return outcome.Status
}
