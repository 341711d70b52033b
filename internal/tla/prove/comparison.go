package prove

import (
	"context"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
)

// This file compares the steps of the translation with those of TLC, state by state. If TLC goes
// from x = 1 to x = 2 and x = 0, and the translation only to x = 2, the proof has overlooked a
// step. The report then shows both states of that step. A step that only the translation takes is
// reported too, because it also shows a defect.

// comparison runs a translation through the states that TLC has visited. The initial states must be
// the same, and so must the successors of each state, apart from stuttering. If that holds for all
// states, both reach the same ones.
type comparison struct {
	interpreter
	// theirs has TLC's successors of each state, and its initial states under "". If it is nil, the
	// translation runs alone, to look for the premises.
	theirs map[string][]string
	// seen has the states that were reached.
	seen map[string]bool
	// pending has the states that are still to be compared, by the action that led to them.
	pending map[string][]visit
	// compared counts the states whose successors were found to be the same.
	compared int
	// sought has the premises that no state has satisfied so far.
	sought []premise
}

// visit is a state, as values and as canonical text.
type visit struct {
	// state has the values of the constants and the variables.
	state valuation
	// text is the form in which TLC's graph has the state.
	text string
}

// run returns the first difference, or "". The interpreter is much slower than TLC, and may reach
// its limit. So the actions take turns, and each goes on from its newest state. A rare action
// deep in the graph then gets as much of the work as a common one.
func (m *comparison) run(ctx context.Context) (difference string) {
	var limit error // It only ends the comparison.
	defer logic.Catch(&limit)
	difference = m.match("", m.initialStates())
	for difference == "" && len(m.pending) > 0 && ctx.Err() == nil {
		for _, action := range slices.Sorted(maps.Keys(m.pending)) {
			stack := m.pending[action]
			next := stack[len(stack)-1]
			m.pending[action] = stack[:len(stack)-1]
			if len(stack) == 1 {
				delete(m.pending, action)
			}
			difference = m.match(next.text, m.successors(next.state))
			if difference != "" {
				break
			}
		}
	}
	return difference
}

// match compares the steps from one state with TLC's, and returns a difference or "".
func (m *comparison) match(from string, edges []edge) (difference string) {
	// Each state that only one side reaches maps to that side.
	const onlyTLC, onlyTranslation = "Only TLC", "Only the translation"
	theirs, unmatched := map[string]bool{}, map[string]string{}
	for _, text := range m.theirs[from] {
		theirs[text], unmatched[text] = true, onlyTLC
	}
	for _, e := range edges {
		text := m.canonical(e.to, m.variables)
		if !theirs[text] && m.theirs != nil {
			unmatched[text] = onlyTranslation
			continue
		}
		delete(unmatched, text)
		if m.seen[text] {
			continue
		}
		m.seen[text] = true
		m.sought = slices.DeleteFunc(m.sought, func(p premise) bool { return p.holdsIn(e.to) })
		if m.theirs[text] != nil || m.theirs == nil && len(m.sought) > 0 {
			m.pending[e.action] = append(m.pending[e.action], visit{e.to, text})
		}
	}
	delete(unmatched, from)
	switch {
	case len(unmatched) == 0 && from != "":
		m.compared++
		return ""
	case len(unmatched) == 0, m.ambiguous: // TLA+ does not say which witness CHOOSE takes.
		return ""
	}
	to := slices.Min(slices.Collect(maps.Keys(unmatched)))
	if from == "" {
		return `\* ` + unmatched[to] + " has the initial state:\n" + to + "\n"
	}
	return `\* ` + unmatched[to] + " has a step from:\n" + from + "\n\\* to:\n" + to + "\n"
}
