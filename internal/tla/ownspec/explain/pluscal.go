package explain

import (
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The translator of PlusCal keeps the next label of each process in the variable pc. It gives each
// label an action of the same name, and each process an action that chooses among its labels.

var programCounter = term.NewString("pc")

// isLabelOf reports whether a value of pc names the action of a call.
func isLabelOf(call stepper.Invocation, value *term.Term) bool {
	return value.String() == term.NewString(call.Name[strings.LastIndex(call.Name, "!")+1:]).Text
}

// labelAmong returns the index of the call that is a label, or -1.
func labelAmong(calls []stepper.Invocation, before *term.Term) int {
	pc := before.At(programCounter)
	return slices.IndexFunc(calls, func(call stepper.Invocation) bool {
		isLabel := func(value *term.Term) bool { return isLabelOf(call, value) }
		return pc != nil && (isLabel(pc) || slices.ContainsFunc(pc.Parts, isLabel))
	})
}

// selfOf returns the process that executes a label, or nil. Only the labels of a set of processes
// have it as their argument.
func selfOf(label stepper.Invocation, before *term.Term) *term.Term {
	pc := before.At(programCounter)
	if len(label.Args) > 0 && label.Args[0] != nil && isLabelOf(label, pc.At(label.Args[0])) {
		return label.Args[0]
	}
	there := lists.Filter(pc.Keys, func(key *term.Term) bool { return isLabelOf(label, pc.At(key)) })
	if len(there) != 1 {
		return nil
	}
	return there[0]
}
