// Package plain is the second judge of simulated histories.
//
// Package linearizability reduces histories, and decides most of them by methods of its own. A
// false pass of that code would hide a bug of the server. This package shares no code with it, only
// the types of a history, and judges a pass in two ways:
//
//   - [Replay] runs the order that the checker has found on a sequential model. It always decides.
//   - [Search] gives the history to Porcupine, and needs nothing from the checker. It has a bound
//     on its steps, so that its result is the same on any machine.
//
// [Judge] does both for the models that the simulators record.
package plain
