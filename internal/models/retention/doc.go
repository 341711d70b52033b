// Package retention is the Go model of spec/Retention.tla, the state machine of a
// partition. Package explore can search it. It has the module's [State], actions, mutants and
// properties, and at equal bounds the same labelled state graph. It imports no production code.
//
// It models offsets, segments and the start of the log as a function of the committed ops (R5):
// sends, retention, truncations, purges and stored consumer offsets. It includes the files of
// replica 0 across checkpoints and restarts (R17), and the result of a poll (R19).
//
// There are no views, network or clients: any op may commit at any time, any number of times. A
// batch is one message.
//
// # Invariants
//
//   - MachinesEqual: replicas and checkpoints at the same op have equal states.
//   - OffsetsDense: a message's offset is the number of messages before it.
//   - DroppedAsAsked: a message is dropped only if an op requests it.
//   - NewestStays: only a purge drops the newest message.
//   - UnreadStays: retention that waits for consumers drops no unread message.
//   - StoredReal: a stored offset belongs to a message that existed.
//   - AdvanceKept: only a consumer's own request moves its offset back.
//   - FilesAsCounted: the files have the segment boundaries that the ops define.
//   - NoneMissing: every retained message can be read.
//   - PollRight: a poll returns exactly the retained messages from its offset on.
package retention
