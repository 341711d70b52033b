// Package client is the Go client library for a viewstamp cluster.
//
// [Client] has a method for each request. It finds nodes and primaries, waits and retries.
// [Producer] and [Consumer] build on it. The package can also record a client's calls and results
// as a history for the linearizability checker.
//
// [Session] is the protocol state beneath a Client: logins, request numbers, and the request in
// flight. It has no socket, clock, goroutine, lock or randomness. Its caller reports connections,
// frames and timeouts to it.
//
// # Guarantees
//
//   - Each request has exactly one outcome: it succeeded, it failed and will never take effect, or
//     its outcome is unknown. A request that may have executed is never reported as failed.
//     TestOutcomesAreTrue checks this under lost connections, late commits, duplicates and evicted
//     sessions, and TestBrokenSessionsAreFound is its negative control.
//   - A metadata operation executes at most once, however often and wherever it is sent (R18).
//     Across connections this needs numbered logins. Apache Iggy's nodes lack them, so there the
//     outcome of a request in flight is unknown.
//   - A batch of messages is appended once, however often the client resends it and wherever: sends
//     are numbered in a producer session of the partition. [Client.Send] has the exceptions.
//   - A poll with auto-commit is never repeated if it may have been executed.
//   - Concurrent sends are pipelined: up to 64 on a connection, and 16 for one partition. They are
//     appended in any order. Any other request is alone on its connection while it is in flight.
//
// # The path of a request
//
//	Submit --> frame --> reply: succeeded, or failed by status or rejection
//	             |-----> 58 not accepted: pause, send again here or elsewhere
//	             |-----> 57 not committed: uncertain; pause, send again in the same session
//	             |-----> connection lost, session over: uncertain; log in again, and the
//	             |       reply (born, watermark) shows whether it was executed
//	             '-----> GiveUp: failed if no copy can be in a log, else unknown
package client
