// Package bench measures trace validation, the linearizability checker, the simulators and
// the write-ahead log (WAL).
//
// Each benchmark is a job of package runner whose check carries the measurements. Run the
// jobs one at a time on an idle machine. A benchmark fails only on an error or a wrong
// result, never on its speed. [StorageCosts] asserts the WAL counters that do not depend on
// a clock, so "viewstamp verify" runs it too.
package bench
