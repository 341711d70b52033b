// Package durable is the Go model of Durable.tla: exactly-once execution for a state machine that
// keeps its state on disk. At equal bounds [Model] has the labelled state graph of the module.
package durable
