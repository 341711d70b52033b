// Package stepper evaluates a user's TLA+ specification one step at a time.
//
// Validating a log, generating behaviours and shrinking a failure all ask one question many
// thousands of times: which steps of this action, with these arguments, lead from this state to a
// state with these values? A run of TLC for each would take seconds. So [Start] loads the
// specification into TLC's evaluator once, in a small Java program (see the folder java), and a
// [Stepper] asks that program over a pipe. States stay in Java and are known by number.
//
// No TLA+ is generated. The specification is loaded as it is, and logged values reach Java only as
// data, so a string in a log cannot change the meaning of a formula.
//
// [ReadOutline] finds the actions and variables in SANY's syntax tree, so that a log can be checked
// for wrong names before the evaluator starts.
package stepper
