// Package backoff is the Go model of Backoff.tla: how soon a primary hands its group over again,
// after a move that did not last. At equal bounds [Model] has the labelled state graph of the
// module. Package backoffdrive compares its steps with the production code's decisions.
package backoff
