package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Temporal is how a temporal formula fails on a run that goes on forever.
type Temporal struct {
	// From is the state from which the formula is false. It is above 1 only for a part under [].
	From int `json:"from"`
	// Premise holds in its state, as P does for P ~> Q. It may be nil.
	Premise *Moment `json:"premise,omitempty"`
	// Goal never holds from its state on, as Q does for P ~> Q and <>Q. It may be nil.
	Goal *Moment `json:"goal,omitempty"`
	// Part is a predicate within the formula that is false in each of States, or an action that is
	// false for the step from each. It may be nil.
	Part   *Fault `json:"part,omitempty"`
	States []int  `json:"states,omitempty"`
	// EnabledIn has, for a false WF or SF, the states of the loop in which it is enabled.
	EnabledIn []int `json:"enabled_in,omitempty"`
	// Disjuncts says, for a disjunction, how each of its parts fails.
	Disjuncts []*Fault `json:"disjuncts,omitempty"`

	// isFinite says that a finite part of the run makes the formula false.
	isFinite bool
}

// Moment is a formula, and a state about which something is said.
type Moment struct {
	Formula string `json:"formula"`
	Place   string `json:"place"`
	State   int    `json:"state"`

	// at is the whole place of the formula.
	at stepper.Place
}

// lasso enters the run into the evaluator.
func (x *explainer) lasso() (stepper.Lasso, error) {
	return x.spec.EnterLasso(x.run.States, x.run.Loop)
}

// temporalOf describes a lapse. with has the bound values of its formula.
func (x *explainer) temporalOf(lapse *stepper.Lapse, with []stepper.Binding) *Temporal {
	t := &Temporal{
		From: lapse.From, States: lapse.States, EnabledIn: lapse.Enabled, isFinite: lapse.IsFinite,
	}
	momentOf := func(p stepper.Place, state int) *Moment {
		return &Moment{x.modules.Quote(p), p.String(), state, p}
	}
	if m := lapse.Premise; m != nil {
		t.Premise = momentOf(m.Place, m.State)
	}
	if m := lapse.Goal; m != nil {
		t.Goal = momentOf(m.Place, m.State)
	}
	for _, disjunct := range lapse.Disjuncts {
		t.Disjuncts = append(t.Disjuncts, x.faultOf(disjunct))
	}
	if lapse.Part != nil {
		t.Part = x.faultIn(lapse.States, lapse.Part)
		t.Part.Reads = slices.DeleteFunc(t.Part.Reads, func(r Reading) bool {
			return r.States == nil && slices.ContainsFunc(with, func(b stepper.Binding) bool {
				return b.Name == r.Name && b.Value.String() == r.Value.Text
			})
		})
	}
	return t
}

// readingsOf returns each value that an expression has in some states. values has one for each.
func readingsOf(name string, values []*term.Term, states []int) (all []Reading) {
	places := map[string]int{}
	for i, v := range values {
		if _, isKnown := places[v.Text]; !isKnown {
			places[v.Text], all = len(all), append(all, Reading{Name: name, Value: v})
		}
		if len(values) > 1 {
			all[places[v.Text]].States = append(all[places[v.Text]].States, states[i])
		}
	}
	if len(all) == 1 {
		all[0].States = nil
	}
	return all
}

// subjects returns the values that a temporal fault is about, from the likeliest to be the starving
// process. They only decide what is shown first.
func (f *Fault) subjects() []*term.Term {
	if f == nil {
		return nil
	}
	part := cmp.Or(f.Temporal.Part, &Fault{})
	bound := lists.Map(slices.Concat(f.With, part.With), func(b stepper.Binding) *term.Term {
		return b.Value
	})
	if len(bound) == 0 { // The property may name its process, as in <>(pc[2] = "done").
		bound = part.keys
	}
	for _, disjunct := range f.Temporal.Disjuncts {
		bound = append(bound, disjunct.subjects()...)
	}
	return lists.Distinct(bound, (*term.Term).String)
}

// text names a formula. It quotes only one of a single line, whose layout has no meaning.
func (m *Moment) text() string {
	if m.at.Line == m.at.LastLine {
		return m.Formula
	}
	return "the formula at " + m.Place
}

func (t *Temporal) lines() (lines []string) {
	if t.From > 1 {
		lines = append(lines, fmt.Sprintf("from state %d on", t.From))
	}
	if t.Premise != nil {
		lines = append(lines, fmt.Sprintf("%s holds in state %d", t.Premise.text(), t.Premise.State))
	}
	if t.Goal != nil {
		lines = append(lines, fmt.Sprintf("%s never holds from state %d on", t.Goal.text(), t.Goal.State))
	}
	if len(t.EnabledIn) > 0 {
		lines = append(lines, "it is enabled in "+statesText(t.EnabledIn)+
			", but no step of the loop satisfies it")
	}
	for _, disjunct := range t.Disjuncts {
		lines = append(lines, disjunct.lines("false")...)
	}
	if t.Part == nil {
		return lines
	}
	where := "in " + statesText(t.States)
	if t.Goal == nil || t.Goal.at != t.Part.at {
		return append(lines, t.Part.lines(where+", false")...)
	} else if evidence := t.Part.evidence(); len(evidence) > 0 {
		return slices.Concat(lines, []string{where + ":"}, indented(evidence))
	}
	return lines
}

// statesText returns a text such as "states 2, 4 to 6" for ascending numbers.
func statesText(states []int) string {
	var spans []string
	for first := 0; first < len(states); {
		last := first
		for last+1 < len(states) && states[last+1] == states[last]+1 {
			last++
		}
		span := strconv.Itoa(states[first])
		if last > first {
			span += fmt.Sprint(" to ", states[last])
		}
		spans, first = append(spans, span), last+1
	}
	if len(states) == 1 {
		return "state " + spans[0]
	}
	return "states " + strings.Join(spans, ", ")
}
