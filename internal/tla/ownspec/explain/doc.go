// Package explain turns a run of any specification into steps that a person can follow.
//
// TLC gives the states of a counterexample, and often calls every step Next. [Explain] asks the
// evaluator of package stepper which action each step was, with which arguments and choices, and
// which part of the property is false. It then draws the run by three rules, none of which uses the
// name of a variable or a field:
//
//   - lanes.go finds the processes, and the process to which each step belongs. kinds.go
//     adds further kinds of process.
//   - members.go finds the records that steps add to collections, such as messages.
//   - arrows.go finds the later steps that need such a record.
//
// For a run that goes on forever, temporal.go has the false part of the property. untaken.go says
// why fairness allows the loop, and blocked.go which guards are false throughout it.
//
// An explanation has no part in a verdict. Where the evaluator fails or the time ends, it has fewer
// facts, and a note that says why. A missing arrow is better than a wrong one.
package explain
