// Package clocks keeps one wrong wall clock from deleting data (R28).
//
// A primary stamps each op with the time, and expiry compares such timestamps with the present. A
// clock that is ahead would expire fresh messages and leave timestamps in the future. A clock that
// is behind would stamp messages that have expired already. Each node therefore compares its clock
// with those that its peers report in their heartbeats, and derives two times:
//
//   - [Cluster.Now] is for timestamps. It is the node's own time, unless a majority of the clocks
//     contradicts it.
//   - [Cluster.Reached] is for expiry. The clocks of a majority of the nodes have reached it.
//
// All times are microseconds since the Unix epoch.
//
// Source: R28.
package clocks
