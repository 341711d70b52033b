// Package traces defines viewstamp's trace format. A trace lists the steps that replicas took, each
// with the replica's state after it. The model writes traces for the production code to replay
// (internal/drive/replay). The production code, its simulators and other systems record traces to
// be validated against the model (traces/conform).
//
// A trace is a [Header] followed by [Event] values, each with one of the [Actions] and a
// [ReplicaState]. Use [ReadFile] and [WriteFile] for a whole trace, or [Open], [Create], [Reader]
// and [Writer] to stream one. [Diff] compares states, and [Describe] and [Show] print them. A
// stutter is an event that is not an action of the specification. docs/glossary.md
// defines the protocol's terms, and docs/internals/rules.md the rules such as R23. The package does
// not check behaviour, and imports no other public package of this project.
//
// # Format
//
// A trace is UTF-8 text with one JSON object on each line: the header, then the events in the order
// of the steps. A line has at most [LineMax] bytes. The writer ends every line with a newline, and
// compresses a file whose name ends in .zst. The reader also accepts gzip, a byte order mark, CRLF,
// blank lines and a missing final newline. The lines of this example are folded:
//
//	{"format":"viewstamp.trace","version":1,"source":"model","replicas":3,
//	 "quorum":{"replication":2,"view_change":2,"nack":2},"seed":7,
//	 "spec":"<sha256>","commit":"",
//	 "commit_drivers":"walk","mutant":"dvc_drops_hollow","violates":"AckedDurable",
//	 "refused_at":12,
//	 "groups":[{"id":"0","plane":"metadata","durability":"persisted"}]}
//	{"step":1,"group":"0","replica":1,"action":"BecomePrimary",
//	 "args":{"quorum":[1,2]},"stutter":false,
//	 "after":{"status":"normal","view":1,"log_view":1,
//	  "view_durable":1,"log_view_durable":1,
//	  "op_head":21,"head_checksum":"c9","contiguous":21,"hollow":[],"in_doubt":false,
//	  "commit_min":20,"commit_max":20,"pipeline":[21,21],
//	  "incarnation":"a7","stop":"CaughtUp"}}
//
// Header fields:
//
//	format          text     required: "viewstamp.trace"
//	version         integer  required: 1 to 4; see below; any other is refused
//	source          text     model, sim, node, iggy.sim or a foreign recorder's name
//	replicas        integer  required: replicas of each group; may be 0 from version 2 on
//	quorum          object   replication, view_change, nack: 0 (unknown) to replicas
//	seed            integer  seed of the run, 64 bits, not negative
//	spec            text     sha256 of the module files, in hex
//	commit          text     revision of the recording program
//	commit_drivers  text     optional: walk or walk_and_pipeline
//	mutant          text     optional: the defect a counterexample was made with
//	violates        text     optional: the property it breaks
//	refused_at      integer  optional: the step that a correct system must refuse
//	groups          list     objects with id, plane (metadata, partition) and
//	                         durability (persisted, replicated)
//	open            list     optional: fields of after that no event records
//	order           text     optional: total (the default), or replica if the events of
//	                         different replicas have no order
//	files           list     optional: the files that an imported trace was made from
//	checkpoints     boolean  optional: replicas take checkpoints; see the events below
//	early_prepare   boolean  optional: a primary sends a prepare while it writes it (R23)
//	lossy_disks     boolean  optional: disks may lose stored data, unlike those of the model
//	continues       integer  optional: number of events that preceded this trace
//
// Event fields:
//
//	step            integer  required: 1 in the first event, then one more each
//	group           text     ID of the group
//	replica         integer  required: the replica that acted, 0 to replicas-1
//	action          text     required: one of Actions, or any name if stutter is true
//	args            object   see below; what is zero or empty is left out
//	stutter         boolean  the event is finer than the spec's actions
//	after           object   required: the replica's state after the step
//	open            list     optional: fields that this event also omits; those
//	                         of args as "args.op"
//	origin          object   optional: file (index in the header's files) and line of
//	                         the log that the event was imported from
//	at              integer  optional: nanoseconds since 1970, by the recorder's clock
//
// If the header has checkpoints, these stutters describe them:
// TakeCheckpoint, StartTransfer, ResumeTransfer, AbandonTransfer, Install, RaiseHead and
// RepairHeader. In the first five, op and checksum identify the checkpoint. Install raises
// commit_min to the checkpoint's op, and all ops up to it then count as stored. RaiseHead has the
// op, view and commit of the StartView that extended the log.
//
// Fields of args, all optional:
//
//	op              integer  the op that the event is about
//	checksum        text     identity of its prepare
//	view            integer  32 bits: the view that the event is about
//	commit          integer  the commit point that a message carries
//	to              integer  replica that a message goes to
//	quorum          list     replicas whose messages a decision counts
//	request         integer  the client's request number
//	from            integer  replica that a message came from
//	incarnation     text     the boot that a probe or its answer names
//	class           text     admission class of a prepare (R8)
//	reason          text     why something was refused or stopped
//	parent          text     identity of the prepare before op
//	client          text     client that requested op
//	operation       text     operation that it requested
//	message         text     kind of message that is sent
//	role            text     primary or backup, as the recorder says it
//	old_view        integer  32 bits: the view before a view change
//	acknowledged    integer  replicas that have acknowledged op
//	needed          integer  acknowledgements that commit op
//	reached         boolean  this acknowledgement completed the quorum
//	depth           integer  ops in the primary's pipeline
//
// Fields of after:
//
//	status          text     required unless open: normal, view_change or recovering
//	view            integer  the replica's view; it and the next three have 32 bits
//	log_view        integer  last view that changed the log
//	view_durable    integer  the view that a restart would find
//	log_view_durable
//	                integer  the log view that a restart would find
//	op_head         integer  highest op of the log
//	head_checksum   text     identity of the prepare at op_head
//	contiguous      integer  highest op such that it and all below have a stored body
//	hollow          list     ops at or below op_head whose body is missing, ascending; of a hole
//	                         of more than 2^22 ops, which no line can hold, only the first op
//	in_doubt        boolean  the log is untrusted: it may lack acknowledged ops (R15)
//	commit_min      integer  last op executed here
//	commit_max      integer  highest op known to be committed
//	pipeline        list     [first, last] op of a primary's pipeline; [] when empty
//	incarnation     text     identifies the boot (R4)
//	stop            text     why the commit walk stopped: CaughtUp, MissingHeader,
//	                         MissingBody, ChecksumMismatch, AwaitingExecution,
//	                         NotNormal, Transferring, or empty
//
// Checksums and incarnations are opaque: only their equality matters.
//
// # Version 2
//
// Version 2 adds changes of members. An epoch is a range of views with one list of voters, and a
// learner is a member that does not vote. While a replica knows of a learner or of a later epoch
// than 0, each of its events has the epoch of its view, between the fields after and open:
//
//	"epoch":{"number":1,"first_view":16777216,"voters":[0,1,3]}
//
//	number          integer  32 bits: 0 for the voters that the cluster was formatted with
//	first_view      integer  32 bits: the epoch's lowest view, at most after.view
//	voters          list     ascending; absent if the replica does not know them
//
// Such an event may name the replicas 0 to 6. The primary of a view is the voter at the index
// (view - first_view) modulo the number of voters. After epoch 0, the first view has no primary.
//
// The header's replicas and quorum describe epoch 0, and an event without an epoch means the same
// as in version 1. If the recorder does not know epoch 0, replicas is 0 and every event has an
// epoch.
//
// # Version 3
//
// Version 3 records every choice of a replica, so that it can be validated against spec/Core.tla.
// It has everything that version 2 has, and its header sets checkpoints and early_prepare as they
// apply. Each event of a replica has the object "choices", between the fields epoch and open;
// [Choices] describes its fields. The fields base, checkpoint and wiped belong to the state after
// the event. Every event needs an incarnation, and no field may be open. These events of the
// earlier versions have further choices:
//
//	ClientRequest     parent, change
//	PrimaryCommit     quorum
//	SendDoViewChange  head, log_base, log_view, commit, untrusted, stored, faulty, nacked, detached
//	MergeVotes        head, log_base, blank, open, abstention
//	Read              linearizable
//	Restart           replicated, born, snapshot, stored, faulty, doubtful, detached
//
// A replica's first event is Create or Restart. The following events are new. They are marked as
// stutters, because VSR.tla lacks them. Each has the name of its action in Core.tla, with three
// exceptions. ConfirmView represents both ConfirmReads and ConfirmToWiped. BeginRound is no action,
// and shows which reads a ConfirmView covers. StoreView is no action either, and shows that the
// write of a new view has completed.
//
//	event             args                   choices
//	Create                                   replicated, born
//	BeginAppend       op, checksum
//	DropAppends
//	Acknowledge       op, checksum
//	BeginExecute      op, checksum
//	BeginFill         op, checksum
//	RefuseFill        op, checksum
//	LoseBody          op, checksum
//	ReceiveRead
//	BeginRound                               round
//	ConfirmView       view, to, incarnation  round
//	ReceiveProbe      view, from, incarnation
//	BeginViewChange   view                   voters
//	StoreView
//	BeginSeal         view, from, incarnation round
//	ConfirmSeal       view, to, incarnation  round
//	Seal              view
//	Abstain           view, incarnation      voters
//	BeginAdopt        view, op, commit       voters, head
//	BeginLead         view, op, commit       voters, head
//	BeginAdoptMerged  view, op, commit       voters, head
//	BeginEpoch        view, op, commit       voters, head
//	AdoptMerged
//	EnterEpoch
//	BeginInstall      op, checksum
//
// A view is sealed once a view-change quorum has been in it at the same time. In BeginSeal, a
// replica begins to find out whether its view is sealed. A peer's announcement of the view prompts
// this, and the event's args identify that announcement. Once a replica has recorded a BeginSeal,
// it votes only in sealed views until it restarts. If a peer has reported the view as sealed,
// Abstain has the incarnation of that peer.
//
// The test that injects a fault into a disk records it, before any event that shows its effect. The
// field replica names the node, and the reason is one of [FaultLog] and the constants after it:
//
//	{"step":9,"group":"","replica":1,"action":"Fault","args":{"reason":"log"},"stutter":true,
//	 "after":{},"open":["status"]}
//
// After that fault, the validator accepts the loss of any part of any log of that node. A simulator
// knows which data it has damaged, so it records exact faults, which have the object choices. An
// exact fault of the WAL or of the page cache names one group, and lists in choices.faulty the
// prepares that it can destroy. An exact fault of a snapshot names its group. The first fault of a
// trace decides whether its faults are exact. A validator may ignore the group and the choices of a
// fault. It then still accepts every trace that an exact validator accepts.
//
// # Version 4
//
// Version 4 adds two stuttering events, which have neither a state nor choices. A node that runs on
// an old copy of its directory asks the other replicas of each group for their views, before it
// boots there. The asker draws an identifier for that question, which both events have in
// args.incarnation. A replica records each answer in which it claims to have forgotten nothing.
//
//	event        args
//	AskForViews  incarnation
//	ReportView   view, to, incarnation
//
// The boot of an old copy needs the recorded reports of a nack quorum. For version 3, a validator
// supplies the reports itself, and asks only for one from each view-change quorum. A merge has
// version 3 if one of its files has, and then omits both events.
//
// # Invariants
//
//   - Unknown fields are ignored, so that a version can grow. An absent optional field, or an empty
//     list, reads as zero or empty.
//   - Malformed input gives one [FormatError] with its line, and never a panic.
//   - Event n has step n, so a dropped, duplicated or swapped event is detected.
//   - A file that ends inside a line is refused as truncated. Truncation between two lines is
//     detected only in a compressed file.
//   - [Reader] returns unchanged whatever [Writer] accepted.
//   - Equal traces are written as equal bytes, with the fields in the order above.
package traces
