package validate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// Worth is what some logs say about a specification. A pass shows only that some behaviour agrees
// with what was logged, so the rest has not been checked.
type Worth struct {
	// Logged counts the lines that name each action. Every leaf of the specification is a key.
	Logged map[string]int
	// Occurred counts the steps of each leaf in the behaviour that was found.
	Occurred map[string]int
	// Given counts the steps that give a value of each variable. Every variable is a key.
	Given map[string]int
	// Ignored counts the fields that mean nothing to the specification, by name.
	Ignored map[string]int

	outline *stepper.Outline
	// constrains is set if some step rules out some behaviour.
	constrains bool
}

func worthOf(outline *stepper.Outline, logs []*steplog.Log) Worth {
	zeros := func(names []string) map[string]int {
		counts := map[string]int{}
		for _, name := range names {
			counts[name] = 0
		}
		return counts
	}
	w := Worth{
		Logged: zeros(outline.Leaves), Occurred: zeros(outline.Leaves), Given: zeros(outline.Variables),
		Ignored: map[string]int{}, outline: outline,
	}
	for _, log := range logs {
		for _, part := range log.Unused.Parts {
			if part.Kind == steplog.KindField {
				w.Ignored[part.Name] += part.Count
			}
		}
		for _, e := range log.Events {
			if !e.IsInitial || log.IsITF { // One state is a whole trace in ITF.
				w.count(e)
			}
		}
	}
	return w
}

func (w *Worth) count(e *steplog.Event) {
	if e.Action != "" && !e.IsForbidden {
		w.Logged[e.Action]++
		w.constrains = w.constrains || e.Action != w.outline.Next || len(e.With) > 0
	}
	for name, value := range e.State {
		if steplog.Constrains(value) {
			w.Given[name]++
			w.constrains = true
		}
	}
}

func absent(names []string, counts map[string]int) []string {
	return lists.Filter(names, func(name string) bool { return counts[name] == 0 })
}

// NeverLogged returns the leaves that no line names.
func (w *Worth) NeverLogged() []string { return absent(w.outline.Leaves, w.Logged) }

// Lines says what a pass has not covered.
func (w *Worth) Lines() []string {
	list := func(names []string) string {
		if len(names) == 0 {
			return "none"
		}
		return strings.Join(names, ", ")
	}
	return []string{
		"actions that never occurred: " + list(absent(w.outline.Leaves, w.Occurred)),
		"actions that were never logged: " + list(w.NeverLogged()),
		"variables that were never logged: " + list(absent(w.outline.Variables, w.Given)),
	}
}

// accountForLines enters each field of the logs into a ledger. order.go does that for the clocks.
func accountForLines(l *account.Ledger, logs []*steplog.Log) {
	for _, log := range logs {
		l.Add(log.Unused.Ledger)
		l.Add(log.Skipped.Ledger)
		for _, e := range log.Events {
			accountForLine(l, e, log.IsBehaviour)
		}
	}
}

func accountForLine(l *account.Ledger, e *steplog.Event, isGenerated bool) {
	where := e.Where()
	tally := func(kind, name string, status account.Status, reason string) {
		l.Tally(account.Part{Kind: kind, Name: name, Where: where, Status: status, Reason: reason})
	}
	if e.IsForbidden {
		tally("refusals of", e.Action, account.Excused, "such a line only says that nothing has changed")
	} else if e.Action != "" {
		tally("steps of", e.Action, account.Checked, "")
		if len(e.Args) > 0 {
			tally("arguments of", e.Action, account.Checked, "")
		}
		for _, name := range slices.Sorted(maps.Keys(e.With)) {
			tally("choice", name, account.Checked, "")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(e.State)) {
		tally("value of", name, account.Checked, "")
		if !isGenerated && steplog.IsPartial(e.State[name]) {
			l.Tally(steplog.MissingKeys(name, where))
		}
	}
}

// accountForUnread objects to the skipped lines that outnumber the same steps which were read.
func accountForUnread(l *account.Ledger, logs []*steplog.Log) {
	var skipped []*steplog.Event
	for _, log := range logs {
		skipped = append(skipped, log.Unread...)
	}
	if len(skipped) == 0 {
		return
	}
	unread := steplog.StepsOf(logs).Lacking(skipped)
	for _, e := range lists.Distinct(unread, func(e *steplog.Event) string { return e.File }) {
		l.Enter("line", "", e.Where()).Leave(fmt.Sprintf("skip_unknown skips it, but it has the step "+
			"%s, which was skipped more often than read; remove the text before the {, or let --map "+
			"name the line's action under [actions] or in a rule with skip = true", e.Label()))
	}
}
