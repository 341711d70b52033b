// Package failover is the Go model of Failover.tla: when a replica may leave its view, under faults
// that never heal. At equal bounds [Model] has the labelled state graph of the module.
package failover
