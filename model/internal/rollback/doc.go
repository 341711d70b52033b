// Package rollback is the Go model of Rollback.tla: a producer session in a log that can lose
// committed ops. At equal bounds [Model] has the labelled state graph of the module.
package rollback
