package explain_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file draws small specs, each as a module and as Go functions. random_test.go holds the
// explanation of the module to the functions.

// tiny is a state of two processes that share a flag.
type tiny struct {
	at   [2]int
	flag int
}

func (s tiny) String() string {
	return fmt.Sprintf("[at |-> <<%d, %d>>, flag |-> %d]", s.at[0], s.at[1], s.flag)
}

// rule is an action of one process. A flag of 2 is not read, or not written.
type rule struct{ from, to, needs, sets int }

// These values of sets make a rule choose the flag: with \E, or by the branches of an IF.
const chooses, flips = 3, 4

func (r rule) String() string {
	text := fmt.Sprintf(`at[p] = %d /\ at' = [at EXCEPT ![p] = %d]`, r.from, r.to)
	if r.needs < 2 {
		text += fmt.Sprintf(` /\ flag = %d`, r.needs)
	}
	switch r.sets {
	case 2:
		return text + ` /\ UNCHANGED flag`
	case chooses:
		return text + ` /\ \E v \in {0, 1} : flag' = v`
	case flips:
		return text + ` /\ IF flag = 1 THEN flag' = 0 ELSE flag' = 1`
	}
	return text + fmt.Sprintf(` /\ flag' = %d`, r.sets)
}

// move is a rule, by its index, for the process p from 0. v is the flag that it chooses, if any.
type move struct{ rule, p, v int }

func (m move) String() string { return fmt.Sprintf("A%d(%d)", m.rule, m.p+1) }

// condition is a WF or an SF on the disjunction of some moves.
type condition struct {
	isStrong  bool
	subscript string
	moves     []move
	// name is its line, and the value of p if \A has bound one.
	name string
}

func (c condition) changes(s, t tiny) bool {
	return c.subscript != "flag" && s.at != t.at || c.subscript != "at" && s.flag != t.flag
}

// atom is a predicate about the process p.
type atom struct {
	text  string
	holds func(s tiny, p int) bool
}

// claim is a conjunct of the property, under \A p.
type claim struct {
	form          string
	premise, goal atom
}

var forms = []string{"P ~> Q", "[](P => <>Q)", "[]<>Q", "<>Q", "<>[]Q", `<>[]P \/ []<>Q`}

type randomSpec struct {
	rules      []rule
	conditions []condition
	claims     []claim
	lines      []string
	hasPremise bool
}

func drawSpec(r *rand.Rand) *randomSpec {
	s := &randomSpec{lines: []string{
		"---- MODULE Random ----", "VARIABLES at, flag", "vars == <<at, flag>>",
		`Init == at = <<0, 0>> /\ flag = 0`,
	}}
	var calls []string
	for i := range 5 {
		s.rules = append(s.rules, rule{i % 3, r.IntN(3), min(r.IntN(4), 2), r.IntN(5)})
		s.add("A%d(p) == %v", i, s.rules[i])
		calls = append(calls, fmt.Sprintf("A%d(p)", i))
	}
	s.add(`Next == \E p \in {1, 2} : %s`, strings.Join(calls, ` \/ `))
	s.add("Spec ==")
	s.add(`  /\ Init /\ [][Next]_vars`)
	count := 1 + r.IntN(4)
	inSpec := r.IntN(2 * count) // The other conditions are a premise of the property.
	for i := range count {
		if i == inSpec {
			s.add("Fair ==")
		}
		s.drawFairness(r, calls)
	}
	for i := range 2 {
		c := claim{forms[r.IntN(len(forms))], drawAtom(r), drawAtom(r)}
		s.claims = append(s.claims, c)
		s.add(`Part%d == \A p \in {1, 2} : %s`, i,
			strings.NewReplacer("P", c.premise.text, "Q", c.goal.text).Replace(c.form))
	}
	s.hasPremise = inSpec < count
	if s.hasPremise {
		s.add(`Live == Fair => Part0 /\ Part1`)
	} else {
		s.add(`Live == Part0 /\ Part1`)
	}
	s.add("====")
	return s
}

func (s *randomSpec) add(format string, args ...any) {
	s.lines = append(s.lines, fmt.Sprintf(format, args...))
}

func (s *randomSpec) drawFairness(r *rand.Rand, calls []string) {
	rules := r.Perm(len(calls))[:[]int{1, 1, 2, 5}[r.IntN(4)]]
	c := condition{
		isStrong: r.IntN(4) == 0, subscript: []string{"vars", "vars", "at", "flag"}[r.IntN(4)],
	}
	fair := map[bool]string{false: "WF_", true: "SF_"}[c.isStrong] + c.subscript
	action := lists.Join(rules, ` \/ `, func(i int) string { return calls[i] })
	note := func(suffix string, processes ...int) {
		c.name, c.moves = fmt.Sprint("Random.tla:", len(s.lines), suffix), nil
		for _, p := range processes {
			for _, i := range rules {
				c.moves = append(c.moves, s.movesOf(i, p)...)
			}
		}
		s.conditions = append(s.conditions, c)
	}
	switch r.IntN(4) {
	case 0:
		s.add(`  /\ %s(\E p \in {1, 2} : %s)`, fair, action)
		note("", 0, 1)
	case 1:
		s.add(`  /\ %s(%s)`, fair, strings.ReplaceAll(action, "p", "2"))
		note("", 1)
	default:
		s.add(`  /\ \A p \in {1, 2} : %s(%s)`, fair, action)
		note(" 1", 0)
		note(" 2", 1)
	}
}

func drawAtom(r *rand.Rand) atom {
	v := r.IntN(3)
	return []atom{
		{fmt.Sprintf("(at[p] = %d)", v), func(s tiny, p int) bool { return s.at[p] == v }},
		{fmt.Sprintf("(at[p] # %d)", v), func(s tiny, p int) bool { return s.at[p] != v }},
		{
			fmt.Sprintf(`(at[p] = %d /\ flag = 0)`, v),
			func(s tiny, p int) bool { return s.at[p] == v && s.flag == 0 },
		},
	}[r.IntN(3)]
}

func (s *randomSpec) moves() (all []move) {
	for i := range s.rules {
		all = slices.Concat(all, s.movesOf(i, 0), s.movesOf(i, 1))
	}
	return all
}

// movesOf returns a move for each choice of a rule.
func (s *randomSpec) movesOf(rule, p int) []move {
	if s.rules[rule].sets >= chooses {
		return []move{{rule, p, 0}, {rule, p, 1}}
	}
	return []move{{rule, p, 0}}
}

// after returns the state after a move. A move that is disabled leaves the state as it is.
func (s *randomSpec) after(state tiny, m move) tiny {
	r := s.rules[m.rule]
	if state.at[m.p] != r.from || r.needs != 2 && r.needs != state.flag ||
		r.sets == flips && m.v == state.flag {
		return state
	}
	state.at[m.p] = r.to
	if r.sets < 2 {
		state.flag = r.sets
	} else if r.sets >= chooses {
		state.flag = m.v
	}
	return state
}

func (s *randomSpec) satisfies(c condition, from, to tiny) bool {
	return c.changes(from, to) &&
		slices.ContainsFunc(c.moves, func(m move) bool { return s.after(from, m) == to })
}

func (s *randomSpec) isEnabled(c condition, in tiny) bool {
	return slices.ContainsFunc(c.moves, func(m move) bool { return c.changes(in, s.after(in, m)) })
}

// lasso is a run in which the state with the index loop follows the last one.
type lasso struct {
	states []tiny
	loop   int
}

// cycle returns the states of the loop, and next the state after the one at an index.
func (l lasso) cycle() []tiny { return l.states[l.loop:] }

func (l lasso) next(i int) tiny { return append(slices.Clone(l.states), l.states[l.loop])[i+1] }

func (l lasso) someStep(test func(from, to tiny) bool) bool {
	return slices.ContainsFunc(lists.Span(l.loop, len(l.states)-1), func(i int) bool {
		return test(l.states[i], l.next(i))
	})
}

// drawLasso walks until a state repeats, or until it decides to stutter.
func (s *randomSpec) drawLasso(r *rand.Rand) lasso {
	states := []tiny{{}}
	for {
		last := states[len(states)-1]
		next := lists.Filter(lists.Map(s.moves(), func(m move) tiny { return s.after(last, m) }),
			func(state tiny) bool { return state != last })
		if len(next) == 0 || r.IntN(20) == 0 {
			return lasso{states, len(states) - 1}
		}
		state := next[r.IntN(len(next))]
		if loop := slices.Index(states, state); loop >= 0 {
			return lasso{states, loop}
		}
		states = append(states, state)
	}
}

func (s *randomSpec) isFair(l lasso) bool {
	return !slices.ContainsFunc(s.conditions, func(c condition) bool {
		enabled := lists.Count(l.cycle(), func(in tiny) bool { return s.isEnabled(c, in) })
		return (enabled == len(l.cycle()) || c.isStrong && enabled > 0) &&
			!l.someStep(func(from, to tiny) bool { return s.satisfies(c, from, to) })
	})
}

func (a atom) countIn(states []tiny, p int) int {
	return lists.Count(states, func(s tiny) bool { return a.holds(s, p) })
}

// since returns the number of the first state in which the premise holds, and from which the goal
// never does, or 0.
func (c claim) since(l lasso, p int) int {
	for i, state := range l.states {
		if c.premise.holds(state, p) && c.goal.countIn(l.states[min(i, l.loop):], p) == 0 {
			return i + 1
		}
	}
	return 0
}

func (c claim) fails(l lasso, p int) bool {
	inLoop := c.goal.countIn(l.cycle(), p)
	switch c.form {
	case "[]<>Q":
		return inLoop == 0
	case "<>Q":
		return c.goal.countIn(l.states, p) == 0
	case "<>[]Q":
		return inLoop < len(l.cycle())
	case `<>[]P \/ []<>Q`:
		return inLoop == 0 && c.premise.countIn(l.cycle(), p) < len(l.cycle())
	}
	return c.since(l, p) > 0
}

// counterexamples returns some different fair runs that violate the property.
func (s *randomSpec) counterexamples(r *rand.Rand) (all []lasso) {
	const tries, countMax = 200, 3
	for range tries {
		l := s.drawLasso(r)
		fails := func(c claim) bool { return c.fails(l, 0) || c.fails(l, 1) }
		if s.isFair(l) && slices.ContainsFunc(s.claims, fails) {
			all = append(all, l)
		}
	}
	all = lists.Distinct(all, func(l lasso) string { return fmt.Sprint(l.cycle()) })
	return all[:min(len(all), countMax)]
}
