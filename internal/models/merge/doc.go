// Package merge is the Go model of spec/Merge.tla, in which a new primary chooses
// its log from the votes of a view change. Package explore can search it. It has the module's
// [State], actions, mutants and properties, and at equal bounds the same labelled state graph. It
// imports no production code.
//
// [Rules] holds the rules of MergeVote.tla as pure functions, with which any implementation of R12
// can be compared. [Rules.WhatVoteSays] evaluates one vote for one op. [Evidence] and [Rules.Fate]
// combine all votes for that op, and [Rules.Decide] gives the outcome for the whole log.
//
// The model exercises these rules in groups of two to five replicas, with corruption, wiped disks,
// and restarts with a trusted or untrusted log. It has no checkpoints, client table or bytes. An
// entry is an op and the view that created it, and stands for its checksum.
//
// # Invariants
//
//   - CommittedKept: a committed op is in the log of every view that starts later.
//   - OneCommit: an op is committed with only one entry.
//   - NackTrue: a voter never nacks an op if a commit counted its acknowledgement.
//   - NoBlock: if all replicas voted now, every op would be decided.
//   - NoWait: a primary-elect never waits on a merge of fewer votes than it has received.
//   - PrimaryWhole: a primary starts with a body for every op.
//   - BodyTrue: a body matches its header.
//   - LogMatching: an entry determines all entries below it.
//   - KnownKept: a merge keeps every op that one of its votes knows to be committed.
//   - QuorumDecides: if no data was lost, any quorum decides every op.
//   - TypeOK: the variables are well formed.
package merge
