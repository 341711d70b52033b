package coresearch

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/core"
)

// This file reads the runs of CoreRuns.tla, so that they are written only once. That module uses a
// small part of TLA+: each run joins calls of Do and of earlier definitions with \o. A mistake here
// would show as a difference between the graphs of TLC and of the Go model.

var (
	// lineComment matches a comment up to the end of its line.
	lineComment = regexp.MustCompile(`\\\*.*`)
	// head matches the name and the parameters of a definition, or the name of a field of Runs.
	head = regexp.MustCompile(`(?m)^ *(\w+)(?:\(([^()]*)\))? (==|\|->)`)
	// call matches a call with its arguments, such as Elect(1, q).
	call = regexp.MustCompile(`\b([A-Z]\w*)(?:\(([^()]*)\))?`)
	// word matches a parameter or an argument, also a name within the sequence of Do.
	word = regexp.MustCompile(`\w+`)
)

// definition is a sequence of steps in CoreRuns.tla.
type definition struct {
	// parameters stand for replicas.
	parameters []string
	// body is the text after the head.
	body string
}

// ParseRuns returns the steps of each run in the text of CoreRuns.tla, by the run's name.
func ParseRuns(text string) (map[string][]Action, error) {
	text = lineComment.ReplaceAllString(text, "")
	definitions, runs := map[string]definition{}, map[string][]Action{}
	bodies := head.Split(text, -1)[1:]
	for i, match := range head.FindAllStringSubmatch(text, -1) {
		name, d := match[1], definition{word.FindAllString(match[2], -1), bodies[i]}
		if match[3] == "==" {
			definitions[name] = d
			continue
		}
		steps, err := d.expand(nil, definitions)
		if err != nil {
			return nil, fmt.Errorf("CoreRuns.tla: run %s: %w", name, err)
		}
		runs[name] = steps
	}
	return runs, nil
}

// expand returns the steps of a definition, whose parameters have the given values.
func (d definition) expand(values []string, known map[string]definition) (all []Action, _ error) {
	valueOf := func(argument string) string {
		if i := slices.Index(d.parameters, argument); i >= 0 {
			return values[i]
		}
		return argument
	}
	for _, match := range call.FindAllStringSubmatch(d.body, -1) {
		name, arguments := match[1], lists.Map(word.FindAllString(match[2], -1), valueOf)
		callee, isKnown := known[name]
		var steps []Action
		var err error
		switch {
		case name == "Do" && len(arguments) > 0:
			steps, err = stepsOf(arguments[0], arguments[1:])
		case isKnown && len(arguments) == len(callee.parameters):
			steps, err = callee.expand(arguments, known)
		default:
			err = fmt.Errorf("found %s, expected a call of Do or of an earlier definition", match[0])
		}
		if err != nil {
			return nil, err
		}
		all = append(all, steps...)
	}
	return all, nil
}

// stepsOf returns the steps of Do(replica, names).
func stepsOf(replica string, names []string) (steps []Action, _ error) {
	number, err := strconv.Atoi(replica)
	if err != nil {
		return nil, fmt.Errorf("found the replica %s, expected a number or a parameter", replica)
	}
	kinds := core.Kinds()
	known := lists.Map(kinds, core.Kind.String)
	for _, name := range names {
		i := slices.Index(known, name)
		if i < 0 {
			return nil, fmt.Errorf("found the action %s, expected one of %s", name,
				strings.Join(known, ", "))
		}
		steps = append(steps, Action{kinds[i], number})
	}
	return steps, nil
}
