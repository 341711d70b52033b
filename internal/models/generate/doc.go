// Package generate turns paths of the VSR model into traces for model-based testing.
// Package internal/drive/replay then checks that the production code takes each legal step and
// refuses the others.
//
// [Edges] returns paths that cover every edge of a small state graph. [Walks] returns random walks
// at bounds too large to search. [Counterexample] returns the shortest path on which a mutant
// violates a property. The package writes no files and reads no clock, and its only randomness
// comes from a seed.
//
// # Events
//
// Event n of a trace is step n of the path. It names the action and the replica, and holds the
// replica's projection after the step. Its args identify the step among those of the same action,
// so a driver need not search:
//
//	ClientRequest                  op, checksum, request
//	ReceivePrepare, RepairPrepare  op, checksum, from: a replica with the body
//	PrimaryCommit                  op, checksum, commit, quorum: the replicas with the op
//	ReceiveCommit                  commit, from
//	WalkExecute, PipelineExecute   op, checksum
//	StallTruncate                  op, checksum of the lowest op that is dropped
//	StartViewChange                view
//	ReceiveStartViewChange         view
//	SendDoViewChange               view, to
//	MergeVotes                     view, quorum, op: head of the merged log, commit
//	BecomePrimary                  view, op, checksum: head of the log, commit
//	ReceiveStartView, Recover      view, from, op, checksum: adopted head, commit
//	Restart                        view
//	AnswerProbe                    view, to, op, checksum: head of the answer, commit
//
// The checksum of a prepare is its entry as text, "op.view.request".
//
// # Invariants
//
//   - Every event's state is the model's projection of the replica after the step.
//   - Equal arguments give byte-identical traces.
//   - The events of a counterexample before refused_at are steps of the correct protocol.
package generate
