// Package retrace holds a saved counterexample to a specification, without a search.
//
// It believes nothing that the file says. follow.go checks the first state and each step, and
// refuse.go says why one is not allowed. judge.go then evaluates the properties, and for a loop
// also the fairness of the specification.
//
// JSON lacks the types of values, and an ALIAS may hide variables. The real states are then those
// successors of the state before which fit the file. There may be several, and each is followed.
package retrace
