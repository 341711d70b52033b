// Package tamper alters valid traces so that trace validation must reject them.
//
// The altered traces are negative controls: a validator that accepts one is broken. Some
// alterations give another valid trace, such as a swap of two independent events. A [Mutator]
// therefore returns a [Mutation] only when the result is certainly invalid, together with the
// lines at which the validator must reject it. The original trace is never modified.
package tamper
