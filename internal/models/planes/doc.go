// Package planes is the Go model of Planes.tla: the contract between the metadata
// group and a partition (R22). At equal bounds it has the module's labelled state graph.
//
// A node stamps each request with the metadata op that routed it, and a primary takes no stamp
// below its floor. A fence raises the floors before a metadata operation is acknowledged.
//
// # Invariants
//
//   - SeesAcknowledged: a request that commits was routed with every metadata op that was
//     acknowledged before it began.
//   - PurgeComesFirst: in the partition's log it follows every purge among those ops.
//
// The package imports nothing under impl.
package planes
