// Package paper is the Go model of spec/Paper.tla: Viewstamped Replication as the
// paper describes it, with normal case, view change, client table, state transfer and recovery.
//
// [Model] has the same state graph as the module. Each action is one function in steps.go, named
// as in the module, where the comments are. A [State] is immutable once it has been yielded.
package paper
