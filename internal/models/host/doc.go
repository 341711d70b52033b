// Package host is the Go model of Host.tla: how one replica copes with a WAL of limited size, and
// with ops that it lacks.
//
// [Model] has the states, actions, mutants and invariants of the module, and at equal bounds the
// same labelled state graph. Package hostdrive compares its steps with a production core's. The
// module names the code of each rule, and tests in internal/runtime/replica check the rules of the
// host.
package host
