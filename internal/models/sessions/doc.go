// Package sessions is the Go model of spec/Sessions.tla, which covers client
// sessions and request deduplication. Package explore can search it. It has the module's [State],
// actions, mutants and properties, and at equal bounds the same labelled state graph. It imports no
// production code.
//
// It models the client table ([Table]) as a function of the committed log, the answers that a
// replica may give from it, and what a client may conclude from them (R17, R18, R19; R21 for the
// transfer of a table). There are no views, network or disks. Any message that a client ever sent
// may commit at any time, any number of times, and every replica may answer any message from what
// it has executed.
//
// [Config.Shape] selects Apache Iggy's clients, whose Registers have no number and whose request
// numbers have gaps. Two invariants do not hold for them. A late Register ends the session in use
// (OnlyEviction). If several requests are pending, one that its successor overtakes is reported as
// gone (GoneIsForeign).
//
// # Invariants
//
//   - AtMostOnce: a payload executes at most once, across all sessions and restarts.
//   - NumberOnce: a request number executes at most once in its session.
//   - PositiveExecuted: a positive answer names the op that executed this payload.
//   - RefusedNever: a request that the client considers refused never executes.
//   - ReplyRight: a reply comes from the execution of its request.
//   - GoneIsForeign: only a second process of the client can displace a reply that is still needed.
//   - TablesEqual: replicas at the same op have equal tables, slot by slot, even after a restart.
//   - CapacityAgreed: replicas at the same op have the same capacity, because the log sets it.
//   - OwnerOnly: only its owner can bind a session or learn of it.
//   - DeadStaysDead: no request executes in a session that has ended.
//   - OverTrue: a session is reported as over only if it has ended.
//   - OnlyEviction: only eviction ends a session that its client still uses.
//   - NoStuck: every pending request gets an answer that the client accepts.
//
// An empty slot has the canonical text ["client":0].
package sessions
