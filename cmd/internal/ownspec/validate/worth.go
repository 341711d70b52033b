package validate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/cmd/internal/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/lists"
	"github.com/viewstamp/viewstamp/internal/steplog"
)

// fieldsShown is the number of ignored fields that a report names.
const fieldsShown = 12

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
	logs    []*steplog.Log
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
		Ignored: map[string]int{}, outline: outline, logs: logs,
	}
	for _, log := range logs {
		for name, count := range log.Ignored {
			w.Ignored[name] += count
		}
		for _, e := range log.Events {
			if !e.IsInitial {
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
	return append([]string{
		"actions that never occurred: " + list(absent(w.outline.Leaves, w.Occurred)),
		"actions that were never logged: " + list(w.NeverLogged()),
		"variables that were never logged: " + list(absent(w.outline.Variables, w.Given)),
	}, w.aboutLines()...)
}

// aboutLines says which parts of the files were not used.
func (w *Worth) aboutLines() (lines []string) {
	if names := slices.Sorted(maps.Keys(w.Ignored)); len(names) > 0 {
		text := lists.Join(names[:min(len(names), fieldsShown)], ", ", func(name string) string {
			return fmt.Sprintf("%.40s (%d)", name, w.Ignored[name])
		})
		if len(names) > fieldsShown {
			text += fmt.Sprintf(" and %d more", len(names)-fieldsShown)
		}
		lines = append(lines, "ignored fields: "+text)
	}
	if count := lists.Sum(w.logs, func(log *steplog.Log) int { return log.OtherLines }); count > 0 {
		lines = append(lines, fmt.Sprintf("ignored lines, without an action or a variable: %d", count))
	}
	for _, log := range w.logs {
		if log.CutAt > 0 {
			lines = append(lines, fmt.Sprintf("%s:%d is cut off, and was ignored", log.Path, log.CutAt))
		}
	}
	return lines
}
