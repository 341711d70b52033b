package check

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/spec"
)

// Story tells a counterexample to people: what the mutant is, if one is switched on,
// and which property it breaks; then each step in a sentence, the module's own, with
// what it changed; and at the end why the property does not hold. Of the initial state it
// shows what some step changes; with full, all.
//
// Errors: the module or its manifest cannot be read.
func Story(cfg spec.Cfg, bug string, full bool, c *Counterexample) (string, error) {
	sentences, err := spec.ActionComments(cfg.Module)
	if err != nil {
		return "", fmt.Errorf("print counterexample: %w", err)
	}
	var b strings.Builder
	if err := introduce(&b, cfg, bug, c); err != nil {
		return "", fmt.Errorf("print counterexample: %w", err)
	}
	if c.Core != nil {
		b.WriteString("An op is written with the view that numbered it: 2@1 is op 2 of view 1.\n")
	}
	for i, step := range c.Steps {
		sentence := sentenceOf(sentences, step.Label)
		if c.isStepOfMutant(i) { // The module's sentence describes the correct action.
			sentence = "only the mutant takes this step  [" + step.Label + "]"
		}
		fmt.Fprintf(&b, "\n%3d. %s\n", i+1, sentence)
		lines := step.Changes
		if i == 0 && !full {
			lines = initialLines(c.Steps)
			if c.Core != nil { // Each change shows its earlier value.
				lines = []string{"(no replica has booted: --full shows the variables)"}
			}
		}
		for _, line := range slices.Concat(coreRemarks(c.Core, i), lines) {
			fmt.Fprintf(&b, "        %s\n", line)
		}
	}
	fmt.Fprintf(&b, "\n%s does not hold in state %d: %s\n", c.Property, c.States, c.Reason)
	return b.String(), nil
}

// sentenceOf returns the module's sentence on an action, with the arguments in place
// of the parameters, and the label behind it.
func sentenceOf(sentences map[string]spec.ActionComment, label string) string {
	name, arguments := splitLabel(label)
	comment, ok := sentences[name]
	if !ok || len(comment.Parameters) > len(arguments) {
		return label
	}
	values := map[string]string{}
	for i, parameter := range comment.Parameters {
		values[parameter] = arguments[i]
		if replicaParameters[parameter] && isNumber(arguments[i]) {
			values[parameter] = "r" + arguments[i]
		}
	}
	substitute := func(w string) string { return cmp.Or(values[w], w) }
	return word.ReplaceAllStringFunc(comment.Sentence, substitute) + "  [" + label + "]"
}

// replicaParameters are the names that the modules give to a replica.
var replicaParameters = map[string]bool{"r": true, "p": true, "s": true, "j": true, "q": true}

var word = regexp.MustCompile(`\w+`)

// splitLabel takes "MergeVotes(1,{0,1})" apart: commas within brackets do not separate.
func splitLabel(label string) (name string, arguments []string) {
	name, rest, found := strings.Cut(label, "(")
	if !found {
		return name, nil
	}
	rest = strings.TrimSuffix(rest, ")")
	depth, start := 0, 0
	for i := range len(rest) {
		switch rest[i] {
		case '(', '[', '{', '<':
			depth++
		case ')', ']', '}', '>':
			depth--
		case ',':
			if depth == 0 {
				arguments = append(arguments, rest[start:i])
				start = i + 1
			}
		}
	}
	return name, append(arguments, rest[start:])
}
