package explain

import (
	"slices"
	"time"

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

// The search for arrows begins at the last step, and ends at the first of two limits.
const (
	// trialTextMax bounds the bytes of the states that the evaluator tries. That takes about five
	// seconds, and gives the same arrows on a busy machine as on an idle one. A run of 100 states
	// whose messages carry a growing log needs 28 MB.
	trialTextMax = 32 << 20
	// arrowTimeMax is for actions that are slow to evaluate even in a small state. On a machine that
	// is four times slower, the other limit still comes first.
	arrowTimeMax = 20 * time.Second
)

// noArrows is a note that only JSON has.
const noArrows = "there are no arrows: no step finds a record that another lane has added to a " +
	"set, a bag or a sequence"

func (x *explainer) findArrows() {
	if x.spec == nil {
		return
	}
	steps, candidates := x.withLoop(), x.candidates()
	if len(candidates) == 0 && len(x.Processes) > 0 {
		x.note(noArrows)
	}
	began, tried := time.Now(), 0
	for i, s := range slices.Backward(steps) {
		if len(candidates[s]) == 0 || s.derived == nil {
			continue
		}
		isSpent := tried > trialTextMax || time.Since(began) > arrowTimeMax
		if !isSpent {
			t := &trial{explainer: x, before: steps[i-1].state, step: s}
			x.ask("some arrows are missing", func() error { return t.findNeeds(candidates[s]) })
			tried += t.size
		}
		if isSpent || x.spec == nil {
			x.note("the steps up to %d have no arrows: the search for them goes backwards from the last "+
				"step, and has reached its limit", steps[i-1].Number+1)
			return
		}
	}
}

// candidates returns the records that each step may need. It leaves out a step that finds none
// from another lane.
func (x *explainer) candidates() map[*Step][]*member {
	all := map[*Step][]*member{}
	collections := x.everyKind().collectionsAt(nil, "", x.run.States)
	for i, s := range x.withLoop() {
		var found []*member
		for _, c := range collections {
			found = append(found, x.candidatesIn(c, s)...)
			c.advance(s.state, i)
		}
		if slices.ContainsFunc(found, func(m *member) bool { return x.isForeign(m, s) }) {
			all[s] = found
		}
	}
	return all
}

// isForeign reports whether another lane than that of a step has added a record.
func (x *explainer) isForeign(m *member, s *Step) bool { return x.Steps[m.origin].Lane != s.Lane }

// candidatesIn returns the records that other lanes have added, from the oldest. Of several copies
// it takes the first. It leaves out a record of which the step itself adds a copy. In a sequence it
// includes the lane's own items, because the step may read one of them by its position.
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
		return m.origin > 0 && isRecordOrTuple(m.value) && added[m.value.Text] <= 0 &&
			(x.isForeign(m, s) || c.kind == term.Sequence)
	})
}

// trial repeats one step without some records.
type trial struct {
	*explainer
	before *term.Term
	step   *Step
	// absent has the records that the step can do without, and kept the others, from the newest.
	absent, kept []*member
	// size adds up the bytes of the state for each repetition.
	size int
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
	t.size += len(t.before.Text)
	var results []*term.Term
	results, t.err = t.spec.Repeat(t.step.derived, without(t.before, absent))
	want := without(t.step.state, absent).Text
	return len(results) > 0, slices.ContainsFunc(results, func(result *term.Term) bool {
		return without(result, absent).Text == want
	})
}

func (t *trial) findNeeds(candidates []*member) error {
	if _, isSame := t.without(candidates...); isSame {
		return t.err
	}
	if _, isSame := t.without(); !isSame { // Otherwise every record would seem to be needed.
		t.note("some arrows are missing: the evaluator gets another result when it repeats a step")
		return t.err
	}
	slices.SortStableFunc(candidates, func(a, b *member) int { return a.origin - b.origin })
	// Most steps need only the message that they have chosen, and one trial shows that.
	inputs := lists.Map(t.step.inputs(), (*term.Term).String)
	isChosen := func(m *member) bool { return slices.Contains(inputs, m.value.Text) }
	others := slices.DeleteFunc(slices.Clone(candidates), isChosen)
	if len(others) < len(candidates) {
		if _, isSame := t.without(others...); isSame {
			t.absent, candidates = others, lists.Filter(candidates, isChosen)
		}
	}
	t.takeAway(candidates)
	var needs []Need
	for _, m := range slices.Backward(t.kept) {
		if !t.isForeign(m, t.step) {
			continue
		}
		if isPossible, _ := t.without(append(slices.Clone(t.absent), m)...); !isPossible {
			_, isSpare := t.without(m)
			needs = append(needs, Need{t.Steps[m.origin].Number, m.in.name, m.value, isSpare})
		}
	}
	if t.err == nil {
		t.step.Needs = needs
	}
	return t.err
}

// takeAway takes some records away together if the step keeps its effect. Otherwise it tries the
// newer half and then the older one. One needed record among 500 thus costs about 18 trials.
func (t *trial) takeAway(records []*member) {
	// To take an item from the middle of a sequence would move the needed item behind it.
	records = lists.Filter(records, func(m *member) bool {
		isBehind := func(other *member) bool { return other.in == m.in && m.in.kind == term.Sequence }
		return !slices.ContainsFunc(t.kept, isBehind)
	})
	if len(records) == 0 {
		return
	}
	switch _, isSame := t.without(slices.Concat(t.absent, records)...); {
	case isSame:
		t.absent = append(t.absent, records...)
	case len(records) == 1:
		t.kept = append(t.kept, records[0])
	default:
		t.takeAway(records[len(records)/2:])
		t.takeAway(records[:len(records)/2])
	}
}
