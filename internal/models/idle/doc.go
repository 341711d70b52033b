// Package idle is the Go model of Idle.tla: how the replicas of a group without requests stop their
// timers and heartbeats. At equal bounds [Model] has the labelled state graph of the module.
package idle
