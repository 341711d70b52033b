// Package heartbeat defines what a member of a consumer group tells its node, and what a node tells
// a consumer that waits. The Go client and the broker share these definitions.
//
// All these data are sent in fields that Apache Iggy's server and clients ignore:
//
//   - The client's version in the login says that the client pings ([Pings]), and whether it
//     releases its partitions itself ([Releases]).
//   - The body of a ping keeps a busy member present ([Alive]), or releases partitions ([Release]).
//   - The reply to a wait has the state of each awaited partition ([Progress]).
//
// Numbers are little-endian.
package heartbeat
