package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// A process may starve although fairness has no part in it, because its guard is false throughout
// the loop. This file finds such guards, as for a deadlock.

// blockedMax bounds the list.
const blockedMax = 10

// attempt is an action, and one of its arguments or nil for any. at is that argument's index.
type attempt struct {
	action  string
	subject *term.Term
	at      int
}

// findBlocked lists the starving process's actions, unless its fairness explains the loop. If
// the loop takes all that is possible, it goes on with the other actions.
func (x *explainer) findBlocked(subjects []*term.Term, all []*Untaken) {
	const missing = "the false guards are missing"
	// Most loops leave some value of an \E unchosen, so that alone explains no wait.
	untaken := lists.Filter(all, (*Untaken).isWhole)
	losesRetry := func(u *Untaken) bool {
		return !u.isWhole() && u.Choice.Arm != "" && u.starves(subjects)
	}
	if len(untaken) > 0 && (len(subjects) == 0 || untaken[0].starves(subjects)) ||
		slices.ContainsFunc(all, losesRetry) {
		return
	}
	if err := x.spec.NeedOutline(); err != nil {
		x.note("%s: %.300s", missing, strings.Join(strings.Fields(err.Error()), " "))
		return
	}
	x.ask(missing, func() error {
		l, err := x.lasso()
		if err != nil {
			return err
		}
		var listed []attempt
		for _, a := range x.attempts(subjects, len(untaken) == 0) {
			isSame := func(other attempt) bool { return a.subject == nil && other.action == a.action }
			if slices.ContainsFunc(listed, isSame) {
				continue
			}
			guard, err := x.guardOf(a, l)
			if err != nil {
				return err
			} else if guard != nil && len(listed) < blockedMax {
				x.Loop.Blocked = append(x.Loop.Blocked, *guard)
			}
			if guard != nil {
				listed = append(listed, a)
			}
		}
		x.Loop.MoreBlocked = len(listed) - len(x.Loop.Blocked)
		return nil
	})
}

// attempts returns the actions of some subjects, and then all others if withOthers is set. Of the
// labels of PlusCal, it takes only those at which a process stands.
func (x *explainer) attempts(subjects []*term.Term, withOthers bool) (all []attempt) {
	labelsIn := func(pc *term.Term) []string {
		return lists.Filter(x.spec.Leaves, func(leaf string) bool {
			call := stepper.Invocation{Name: leaf}
			isLabel := func(value *term.Term) bool { return isLabelOf(call, value) }
			return pc != nil && (isLabel(pc) || slices.ContainsFunc(pc.Parts, isLabel))
		})
	}
	pc := x.run.States[x.run.Loop-1].At(programCounter)
	isPlusCal := len(labelsIn(x.run.States[0].At(programCounter))) > 0
	if isPlusCal && withOthers {
		subjects = lists.Distinct(slices.Concat(subjects, pc.Keys), (*term.Term).String)
	}
	for _, subject := range subjects {
		if isPlusCal {
			for _, label := range labelsIn(pc.At(subject)) {
				all = append(all, attempt{label, subject, 0})
			}
			continue
		}
		for _, action := range x.spec.Leaves {
			for at := range x.spec.Actions[action] {
				all = append(all, attempt{action, subject, at})
			}
		}
	}
	others := x.spec.Leaves
	if isPlusCal {
		others = labelsIn(pc)
	}
	for i := 0; withOthers && i < len(others); i++ {
		all = append(all, attempt{others[i], nil, 0})
	}
	return all
}

// guardOf says why an attempt fails in the state of the loop in which it comes furthest. It returns
// nil if the action can change any of those states, or if the next-state relation never calls it
// for the subject.
func (x *explainer) guardOf(a attempt, l stepper.Lasso) (guard *Guard, err error) {
	call := steplog.Call{Action: a.action}
	named := call
	if count := len(x.spec.Actions[a.action]); a.subject != nil && count > 0 {
		call.Args, named.Args = make([]any, count), make([]any, count)
		call.Args[a.at], named.Args[a.at] = a.subject.Logged(), a.subject
	}
	var furthest stepper.Obstacle
	for i, state := range l.States[l.Loop:] {
		q := stepper.Query{Call: call, Explain: true, InTLA: true, IgnoreInvariants: true}
		answer, err := x.spec.Steps(state, q)
		changes := func(s stepper.Step) bool { return s.To != state }
		switch o := answer.Obstacle; {
		case err != nil, answer.Guessed != nil, slices.ContainsFunc(answer.Steps, changes):
			return nil, err
		case i == 0 && len(answer.Steps) > 0:
			guard = &Guard{named.Label(), "it is possible, but changes nothing"}
			furthest.Stage = stepper.StageInvariant // No attempt comes further.
		case len(answer.Steps) > 0, call.Args != nil && o.Stage != stepper.StageGuard:
		case i == 0:
			guard, furthest = new(x.guard(named, o)), o
		case cmp.Or(cmp.Compare(o.Stage, furthest.Stage), o.Progress-furthest.Progress) > 0:
			guard, furthest = new(x.guard(named, o)), o
			guard.Reason = fmt.Sprintf("it comes further in state %d, where %s", l.Loop+i+1, guard.Reason)
		}
	}
	return guard, nil
}

// guard puts the obstacle of a call into words.
func (x *explainer) guard(call steplog.Call, o stepper.Obstacle) Guard {
	why := x.spec.Explain(o, &steplog.Event{Call: call}, "")
	return Guard{call.Label(), strings.TrimSuffix(why.Summary+"; "+why.Closest, "; ")}
}

func (l *Loop) blockedLines() (lines []string) {
	switch {
	case len(l.Blocked) == 0:
		return nil
	case l.Step == nil:
		lines = []string{fmt.Sprintf("blocked in state %d:", l.To)}
	default:
		lines = []string{fmt.Sprintf("blocked throughout the loop; in state %d:", l.To)}
	}
	lines = append(lines, guardLines(l.Blocked)...)
	if l.MoreBlocked > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more", l.MoreBlocked))
	}
	return lines
}

func guardLines(guards []Guard) []string {
	return lists.Map(guards, func(g Guard) string { return "  " + g.Action + ": " + g.Reason })
}
