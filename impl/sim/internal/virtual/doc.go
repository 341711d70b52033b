// Package virtual has what both simulators use to make a run deterministic: a calendar in virtual
// ticks, draws from a seeded source, and a linearizability verdict that depends on no clock.
package virtual
