// Package tlcbatch cross-checks trace validation with TLC: it asks TLC whether
// recorded traces are behaviours of spec/VSR.tla. [Check] passes many traces to one run, because
// starting Java costs more than checking most traces.
//
// The package generates a module and a cfg for spec/TraceVSR.tla, and parses TLC's output. For a
// rejected trace it reports only the first event that matches no step; package conform gives the
// reason. It reads no trace files, and refuses traces beyond its length limits.
//
// # Invariants
//
//   - A trace is accepted only if TLC printed its last event and ended without error. Any other
//     ending gives no verdict.
//   - The cfg's bounds admit every behaviour that matches a trace of the batch, so no bound causes
//     a rejection.
//   - A trace's strings never reach TLC. They are replaced by numbers or fixed words.
//
// # Independence
//
// The package shares only the trace format with package conform. Their methods differ too: writes
// that completed unseen before a crash are extra steps of the module here, and are computed there.
package tlcbatch
