// Package sender is the part of the Go client that appends batches to one partition. It combines
// concurrent calls into one request, numbers each request in a producer session, and opens a new
// session when the partition has lost the old one.
//
// The package does no I/O, and has no clock or randomness of its own. Package client gives a
// [Sender] its connections and the system's clock. A simulator gives it coroutines, and a
// Config.Do that drives a client.Session.
//
// # Invariants
//
//   - A call that fails without Result.Unknown has appended nothing, and never will.
//   - A call's messages are appended together and in order. They are appended once, unless
//     Config.Repeat is set and the cluster cannot detect a duplicate (R18).
//   - The content of one call never fails another call. But if a node refuses a shared request as
//     too large after a copy of it had no answer, all of its calls have an unknown outcome.
//   - Nodes see only ordinary sends, so combining works with every release.
package sender
