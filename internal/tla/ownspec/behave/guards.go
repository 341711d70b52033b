package behave

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file knows which guards no input has tested.

// guardOf is a guard within an action. Several actions may share its place.
type guardOf struct {
	action string
	place  stepper.Place
}

// guardUse is what the evaluated states have shown of a guard.
type guardUse struct {
	kind stepper.GuardKind
	// selects says that it was the only false guard of a branch while another branch was allowed.
	// forbids says the same of a forbidden input.
	selects, forbids bool
}

func (r *Replayer) noteGuards(action string, seen []stepper.SeenGuard) {
	for _, guard := range seen {
		at := guardOf{action, guard.Place}
		if use := r.guards[at]; use.kind != stepper.GuardCheck {
			use.kind = guard.Kind
			r.guards[at] = use
		}
	}
}

func (r *Replayer) noteFalseGuards(o *offer) {
	isAllowed := o.isAllowed()
	for _, branch := range o.branches {
		if len(branch.Waived) != 1 {
			continue
		}
		at := guardOf{o.Action, branch.Waived[0]}
		if use, isGuard := r.guards[at]; isGuard {
			use.selects, use.forbids = use.selects || isAllowed, use.forbids || !isAllowed
			r.guards[at] = use
		}
	}
}

// untestedKinds has the kinds of guard that a report lists, each with its reason. A guard that
// reads only constants selects a branch, and an empty set is tested whenever the program can be
// called.
var untestedKinds = []struct {
	kind   stepper.GuardKind
	reason string
}{
	{stepper.GuardCheck, "no input had one of them as its only false guard"},
	{stepper.GuardAddress, "they read only a message, so they count as its address"},
	{stepper.GuardCaller, "they stand outside of their action"},
}

// Untested returns the lines of a report with the guards that a program could lack without a
// failure. It leaves out the assumed guards, and those that only select a branch.
func (r *Replayer) Untested(tally *Tally) (lines []string, err error) {
	r.prepare()
	for _, action := range slices.Sorted(maps.Keys(tally.firstFrom)) {
		// A file may have no forbidden input. One from an infinite set has no list of offers.
		_, err := r.refusals(tally.firstFrom[action])
		if err != nil && !errors.Is(err, stepper.ErrUndefined) {
			return nil, err
		}
	}
	all := slices.SortedFunc(maps.Keys(r.guards), func(a, b guardOf) int {
		return cmp.Or(cmp.Compare(a.place.Module, b.place.Module), a.place.Line-b.place.Line,
			a.place.Column-b.place.Column, a.place.LastColumn-b.place.LastColumn,
			cmp.Compare(a.action, b.action))
	})
	for _, group := range untestedKinds {
		guards := lists.Filter(all, func(guard guardOf) bool {
			use := r.guards[guard]
			return use.kind == group.kind && !tally.tested[guard] && (use.forbids || !use.selects) &&
				!r.isAssumed(guard)
		})
		lines = append(lines, r.listGuards(untestedBecause+group.reason, guards)...)
	}
	const reason = "each input takes its value from such a set, and none from outside it"
	return append(lines, r.listGuards(untestedBecause+reason, r.limitingSets(tally))...), nil
}

const untestedBecause = "guards that were not tested, because "

// listGuards returns a heading and a line for each guard, or nothing if there is no guard.
func (r *Replayer) listGuards(heading string, guards []guardOf) (lines []string) {
	if len(guards) > 0 {
		lines = append(lines, heading+":")
	}
	for _, guard := range guards {
		lines = append(lines, fmt.Sprintf("  %s at %v: %.200s", guard.action, guard.place,
			r.Spec.Quote(guard.place)))
	}
	return lines
}

// limitingSets returns the sets that depend on the state and supply the values of an input, as in
// \E n \in 1..free. It leaves out sets of messages, because no input is meant to forge a message.
func (r *Replayer) limitingSets(tally *Tally) (sets []guardOf) {
	for _, g := range r.Spec.ActionGuards() {
		at := guardOf{g.Action, g.Place}
		if g.Set == nil || len(g.Set.Variables) == 0 || tally.Taken[g.Action] == 0 ||
			!slices.Contains(r.guardedActions(false), g.Action) || r.isAssumed(at) {
			continue
		}
		isOwn := func(variable string) bool { return slices.Contains(r.Own, variable) }
		hasMessages := slices.Contains(g.Set.Variables, r.Network) ||
			!g.Set.IsInterval && !slices.ContainsFunc(g.Set.Variables, isOwn)
		isGiven := len(g.Set.Choices) == 0 || slices.ContainsFunc(g.Set.Choices, func(name string) bool {
			return !r.chooses(g.Action, name)
		})
		if isGiven && !hasMessages {
			sets = append(sets, at)
		}
	}
	return lists.Unique(sets)
}

// aboutGuards returns the lines of a failure that say why its input is forbidden, and the remedy.
func (r *Replayer) aboutGuards(forbidden *refusal) (lines []string) {
	for _, at := range forbidden.guards {
		form := "the guard at %v is false: %.300s"
		if r.guards[guardOf{forbidden.Action, at}].kind == stepper.GuardSet {
			form = "the set at %v is empty: %.300s"
		}
		lines = append(lines, fmt.Sprintf(form, at, r.Spec.Quote(at)))
	}
	return append(lines, "if the program need not check that, as with a bound of the model, add "+
		r.spell("--assume")+" with that text, with a name from it, or with the action "+forbidden.Action)
}
