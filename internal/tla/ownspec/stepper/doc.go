// Package stepper evaluates a user's TLA+ specification one step at a time.
//
// Validating a log, generating behaviours and shrinking a failure all ask one question many
// thousands of times: which steps of this action, with these arguments, lead from this state to a
// state with these values? A run of TLC for each would take seconds. So [Start] loads the
// specification into TLC's evaluator once, in a small Java program (see the folder java), and a
// [Stepper] asks that program over a pipe. States stay in Java and are known by number.
//
// The specification is loaded as it is, and logged strings reach Java only as data, so a string in
// a log cannot change the meaning of a formula.
//
// Take Next == \E n \in Node : Up(n) /\ Grant(n), and the line Grant("n1"). Walk.java follows Next
// down to the call of Grant, keeps only n = "n1", and has TLC evaluate Up(n) and the body of Grant.
// Pattern.java compares each resulting state with the line's values, and Claims.java with the cfg's
// invariants and properties. Every formula on the way is evaluated, so each answer is a step of
// Next. Unbounded.java and Start.java take values from the line where TLC cannot list them.
// Network.java compares the messages that a program has sent with those that a step adds.
// Guards.java decides which false guards forbid an input; see offers.go.
//
// For a run whose states are known, Derivation.java finds how Next allows each step, Naming.java
// names it, Repetition.java tries it in a changed state, and Refutation.java finds the false part
// of a property. Attempts.java adds why a step is no action of a refined specification. exact.go
// has those questions, and retrace.go the further ones about a saved run.
//
// loop.go has the questions about a run that goes on forever. Lasso.java evaluates temporal
// formulas on it, and Lapse.java finds their false part. Untaken.java finds the actions that the
// loop leaves undone, and Fairness.java why it may. Act.java tells one action from another.
//
// Survey.java tries actions in every reachable state, and Suspects.java finds where they fail.
//
// [ReadOutline] finds the actions and variables in SANY's syntax tree, so that a log can be checked
// for wrong names before the evaluator starts.
package stepper
