package explain

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// An arrow leads from the step that has added a record to a collection, to a step in another lane
// that needs the record. The evaluator tests that by repeating the step without the record.
//
// A leader may hold three votes and need any two. So the records are taken away one after another,
// from the newest, as long as the step keeps its effect. Each record that remains gets an arrow if
// the step is impossible without it. That gives the two oldest votes, which are marked as spare.

// Need is an arrow to a step.
type Need struct {
	// From is the number of the state to which the record was added.
	From int `json:"from"`
	// In is the collection, such as inbox[n1].
	In     string     `json:"in"`
	Record *term.Term `json:"record"`
	// IsSpare says that other records of the state could have replaced this one.
	IsSpare bool `json:"spare,omitempty"`
}

func (x *explainer) findArrows() {
	if x.spec == nil {
		return
	}
	collections := x.processes.collectionsAt(nil, "", x.run.States)
	hasRecords := false
	for i, s := range x.withLoop() {
		var candidates []*member
		for _, c := range collections {
			candidates = append(candidates, x.candidatesIn(c, s)...)
		}
		if hasRecords = hasRecords || len(candidates) > 0; len(candidates) > 0 && s.derived != nil {
			x.ask("some arrows are missing", func() error {
				return x.findNeeds(x.Steps[i-1].state, s, candidates)
			})
		}
		for _, c := range collections {
			c.advance(s.state, i)
		}
	}
	if x.spec != nil && !hasRecords && len(x.Processes) > 0 {
		x.note("there are no arrows: no step finds a record that another lane has added to a set, a " +
			"bag or a sequence")
	}
}

// candidatesIn returns the records that other lanes have added, from the oldest. Of several copies
// it takes the first. It leaves out a record of which the step itself adds a copy.
func (x *explainer) candidatesIn(c *collection, s *Step) []*member {
	added := map[string]int{}
	for _, v := range c.valuesIn(s.state) {
		added[v.Text]++
	}
	for _, m := range c.members {
		added[m.value.Text]--
	}
	first := lists.Distinct(c.members, func(m *member) string { return m.value.Text })
	return lists.Filter(first, func(m *member) bool {
		return m.origin > 0 && isRecordOrTuple(m.value) && x.Steps[m.origin].Lane != s.Lane &&
			added[m.value.Text] <= 0
	})
}

// trial repeats one step without some records.
type trial struct {
	*explainer
	before *term.Term
	step   *Step
	// err is the first error of the evaluator.
	err error
}

// without reports whether the step is possible, and whether it can then have the same effect.
func (t *trial) without(absent ...*member) (isPossible, isSame bool) {
	if t.err == nil {
		t.err = t.limitNextQuery()
	}
	if t.err != nil {
		return true, true
	}
	var results []*term.Term
	results, t.err = t.spec.Repeat(t.step.derived, without(t.before, absent))
	want := without(t.step.state, absent).Text
	return len(results) > 0, slices.ContainsFunc(results, func(result *term.Term) bool {
		return without(result, absent).Text == want
	})
}

func (x *explainer) findNeeds(before *term.Term, s *Step, candidates []*member) error {
	t := &trial{explainer: x, before: before, step: s}
	if _, isSame := t.without(candidates...); isSame {
		return t.err
	}
	if _, isSame := t.without(); !isSame { // Otherwise every record would seem to be needed.
		x.note("some arrows are missing: the evaluator gets another result when it repeats a step")
		return t.err
	}
	slices.SortStableFunc(candidates, func(a, b *member) int { return a.origin - b.origin })
	var absent, kept []*member
	for _, m := range slices.Backward(candidates) {
		// To take an item from the middle of a sequence would move the needed item behind it.
		isBehind := func(other *member) bool { return other.in == m.in && m.in.kind == term.Sequence }
		if slices.ContainsFunc(kept, isBehind) {
			continue
		}
		if _, isSame := t.without(append(slices.Clone(absent), m)...); isSame {
			absent = append(absent, m)
		} else {
			kept = append(kept, m)
		}
	}
	var needs []Need
	for _, m := range slices.Backward(kept) {
		if isPossible, _ := t.without(append(slices.Clone(absent), m)...); !isPossible {
			_, isSpare := t.without(m)
			needs = append(needs, Need{x.Steps[m.origin].Number, m.in.name, m.value, isSpare})
		}
	}
	if t.err == nil {
		s.Needs = needs
	}
	return t.err
}
