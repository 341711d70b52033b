// Package client is the Go client library for a viewstamp cluster.
//
// [Client] has a method for each request. It finds nodes and primaries, waits and retries.
// [Producer], [Consumer] and [GroupConsumer] build on it, and docs/broker/workers.md shows them
// in use. The package can also record a client's calls and results as a history for the
// linearizability checker.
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
//     Across connections this needs logins that carry a request number. The reply to such a
//     login says which of the client's requests were executed. Apache Iggy's nodes lack such
//     logins, so there the outcome of a request in flight is unknown.
//   - A batch of messages is appended once, however often and wherever the client resends it,
//     because sends are numbered in a producer session of the partition. [Client.Send] lists the
//     exceptions.
//   - A poll with auto-commit is never repeated if it may have been executed.
//   - Concurrent sends are appended in any order, and the content of one never fails another.
//   - A request of which no byte was written to a connection has failed, whatever has ended the
//     call.
//
// The tests in internal/sim/applications check the whole client under faults.
//
// # Connections
//
// The client dials, logs in and reads replies in the background. A call's context ends only that
// call's wait. Up to 64 requests for partitions share the connection to a node. The node works on
// several sends at once, and answers the other requests in order. Metadata requests run one at a
// time, and so do those of one group member.
//
// Without TLS, a connection begins with a ping, and the login follows the reply. A node that
// expects TLS thus closes the connection before the client has sent the password.
//
// The client closes a connection whose node is silent. It also closes a connection that an
// abandoned request blocks. That is the case if the request's caller has given up, the request has
// been unanswered for a second, and other requests for partitions wait behind it.
//
// A node that loses power closes no connection. After 2 s without a frame, the client therefore
// tests a connection with a query before it writes a request that changes state. A call with less
// than half a second left skips that test.
//
// # Shared requests
//
// A send is written at once while fewer than 4 other sends to its partition are in flight. That
// limit grows with the round-trip time, and is 16 from 8 ms on. Further sends wait, and are written
// as one batch when a reply makes room, or when they fill 256 KiB. No timer is involved. A batch
// above 16 KiB has a request of its own.
//
// # The path of a request
//
// The numbers 57 and 58 are the status codes of a node's reply.
//
//	Submit --> frame --> reply: succeeded, or failed by status or rejection
//	             |-----> 58 not accepted: pause, send again here or elsewhere
//	             |-----> 57 not committed: uncertain; pause, send again in the same session
//	             |-----> connection lost, session over: uncertain; log in again, and the
//	             |       reply to the login shows whether it was executed
//	             '-----> GiveUp: failed if no copy can be in a log, else unknown
//
// # Consumers
//
// The messages of a poll belong to the application. [Consumer.Borrow] is the faster exception: it
// reuses their memory after its callback has returned.
//
// A consumer that has read everything waits at a node, and does not poll. [Consumer.Next] and
// [Client.Wait] do so with the request protocol.Wait. The wait ends with a new message, a failover
// or the node's shutdown, and after 2 minutes at most. It also ends with any change of topics,
// consumer groups or permissions, also for other topics. The consumer then polls. If the wait lasts
// for half a second, the consumer also sends it to further nodes, until a majority of the nodes
// have the wait. So a minority that freezes does not hide new messages. Against Apache Iggy,
// consumers poll at their interval instead.
//
// A [GroupConsumer] fetches one batch ahead, in the background. The reply to its wait shows which
// partitions have changed, and it polls only those. If a batch was fetched more than half a second
// before Next is called, the consumer first checks that a poll would still return it. Polls and
// commits share the member's connection, so a commit waits for a poll that is in flight. The
// consumer therefore reads ahead only once the work on a batch has taken as long as its poll.
//
// If a partition is deleted and created again, or is purged in a cluster that imitates Apache Iggy
// (the Iggy profile), a [Consumer] returns one error and then starts over. If a partition has lost
// messages that a Consumer has read, as in a restore or a power loss, its next linearizable poll or
// commit returns [ErrAhead]. It then continues after the last message that it has read and that the
// partition still has. If more than 256 batches were lost, it may go back further. If it remembers
// no surviving message, it starts over. After a restore, a consumer with an ID returns to its
// stored offset instead.
//
// A member of a consumer group pings its node each second, and connects again by itself. If its
// pings stop, the cluster removes it, even while its connection stays open. If that connection
// closes, the member has 5 s to log in again. The cluster keeps a bounded table of sessions, so a
// login can evict another session. It never evicts a group member while the table holds any other
// session. The client logs in again when an idle session was evicted.
//
// # Leaving a node
//
// If a network path loses only large packets, pings still succeed. The client then waits for
// Options.Silence, and tries the node again after a minute.
//
// After the client has seen a node fail or restart, it sends no requests directly to that node for
// one to two minutes, even for partitions whose primary is there. Another node forwards the
// requests, which adds a hop. Metadata requests stay with that other node while it serves.
package client
