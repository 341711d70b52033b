// Package virtual has what the simulators and package replicatetest use to make a run
// deterministic: a calendar in virtual ticks, coroutines in place of goroutines, draws from a
// seeded source, and a linearizability verdict that depends on no clock.
package virtual
