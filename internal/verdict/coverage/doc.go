// Package coverage is test support for the simulators: it counts which situations
// their runs reached.
//
// A simulator defines the rows of a [Table], and each run adds its [Counts]. A row records how
// often a situation occurred, and whether a swarm is expected to reach it. [Table.Missing] lists
// the expected situations that never occurred. The caller decides whether that is a failure.
//
// # Invariants
//
//   - All tables of one simulator have the same rows in the same order.
//   - An event without a row is not counted.
package coverage
