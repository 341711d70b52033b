// Package host is the Go model of Host.tla: how one replica copes with a WAL of limited size, and
// with ops that it lacks.
//
// [Model] has the states, actions, mutants and invariants of the module, and at equal bounds the
// same labelled state graph. No driver compares it with the code. The module names the code of each
// rule, and tests in impl/replica and impl/vsr check that code.
package host
