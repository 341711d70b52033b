// Package levels is the Go model of Levels.tla: how a cluster adopts a feature level while its
// nodes change their builds. At equal bounds [Model] has the labelled state graph of the module.
package levels
