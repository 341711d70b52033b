// Package eval executes TLA+ text, so that recorded steps can be checked on spec/Core.tla itself.
//
// It is no model checker, and knows only the part of TLA+ that this project's Core needs. [Parse]
// reads the syntax tree that SANY exports. A [Machine] gives the constants their values, and then
// evaluates definitions and finds the successors of actions.
//
// # It never guesses
//
// An evaluator that silently differs from TLC would accept steps that the proof does not cover. So
// each of these is an error, with its file and line:
//
//   - an operator that it does not support, recursion, or a prime on anything but a variable;
//   - a comparison or a set that mixes types, such as 1 = "a";
//   - a CHOOSE that has no candidate, or several;
//   - a function that is applied outside its domain.
//
// The tests compare its state graphs with TLC's, with and without its cache. The corner cases of
// each operator are in package prove, in testdata/corners.txt.
package eval
