// Package logspace is the Go model of spec/LogSpace.tla, which shows that a node's
// write-ahead log (WAL) always regains free space. Package explore can search it. It has the
// module's [State], actions, mutants and properties, and at equal bounds the same labelled state
// graph. It imports no production code.
//
// It models the WAL files with the ops and state records of all groups, when a checkpoint is due
// and what starts it, what the WAL requests from the groups, and which files are reclaimed (R17).
// The temporal property [Progress] holds under [Fairness].
//
// There are no syncs or views: an appended record survives a restart. Every op in the log can
// commit, except those of [Config].Cut.
//
// # Invariants
//
//   - BodiesStay: the WAL holds every op that no checkpoint covers.
//   - LogKnown: a boot finds the whole log, in a state record or in ops.
//   - ReserveKept: the ops that are still needed fit into the files available for ops.
package logspace
