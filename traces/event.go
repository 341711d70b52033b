package traces

import "slices"

// The statuses of a replica (ReplicaState.Status).
const (
	StatusNormal     = "normal"
	StatusViewChange = "view_change"
	StatusRecovering = "recovering"
)

// The values of ReplicaState.Stop, which says why the commit walk has stopped. The commit walk is
// the loop that executes committed ops (R5). The field may be empty.
const (
	StopCaughtUp          = "CaughtUp"
	StopMissingHeader     = "MissingHeader"
	StopMissingBody       = "MissingBody"
	StopChecksumMismatch  = "ChecksumMismatch"
	StopAwaitingExecution = "AwaitingExecution"
	StopNotNormal         = "NotNormal"
	StopTransferring      = "Transferring"
)

// Event is one step of one replica and the replica's state after it.
type Event struct {
	// Step is the event's number in its trace: 1 for the first, then one more each.
	Step int `json:"step"`
	// Group is the ID of the replica's group.
	Group string `json:"group"`
	// Replica is the 0-based index of the replica that took the step.
	Replica int `json:"replica"`
	// Action is one of [Actions]; a stuttering event may have any other name.
	Action string `json:"action"`
	// Args are the action's parameters, and further details of the event.
	Args Args `json:"args"`
	// Stutter marks an event that is not an action of the spec. It must not change any part of After
	// that the spec models. The exceptions are [EventInstall], [EventRaiseHead] and
	// [EventRepairHeader].
	Stutter bool `json:"stutter"`
	// After is the state of the replica once the step is done.
	After ReplicaState `json:"after"`
	// Epoch is the epoch of After.View: the range of views with the same voters. It is nil while the
	// replica knows of no members other than the header's replicas.
	Epoch *Epoch `json:"epoch,omitempty"`
	// Choices is nil before [VersionChoices], and in an [EventFault] that does not say which data it
	// can destroy.
	Choices *Choices `json:"choices,omitempty"`
	// Open names the fields that this event does not record, in addition to those in Header.Open. A
	// field of after is named like "view", and a field of args like "args.op". The values of those
	// fields are meaningless.
	Open []string `json:"open,omitempty"`
	// Origin is the place in a foreign log that an imported event was made from, or nil.
	Origin *Origin `json:"origin,omitempty"`
	// At is when the step was taken, in nanoseconds since 1970 by the recorder's clock; it is 0 if the
	// recorder gives no time. [Merge] orders the events of several recorders by it.
	At int64 `json:"at,omitempty"`

	blankLines int // The number of blank lines before the event in its file.
}

// Origin is a place in one of the files of Header.Files.
type Origin struct {
	File int `json:"file,omitempty"` // 0-based index in Header.Files.
	Line int `json:"line"`           // 1-based.
}

// Says reports whether the event records a field, such as "view" of after or "args.op" of args. It
// looks only at Event.Open, and not at Header.Open.
func (e Event) Says(field string) bool {
	return !slices.Contains(e.Open, field)
}

// Line is the 1-based line of the event in a file: the header is line 1.
func (e Event) Line() int {
	return e.Step + 1 + e.blankLines
}

// Args are the optional parameters of an event. Zero values are not written, so
// an absent number reads as 0.
type Args struct {
	// Op is the op (the position in the log) that the event is about.
	Op uint64 `json:"op,omitempty"`
	// Checksum is the identity of that op's prepare.
	Checksum string `json:"checksum,omitempty"`
	// View is the view that the message or decision belongs to.
	View uint32 `json:"view,omitempty"`
	// Commit is the commit point that a message carries.
	Commit uint64 `json:"commit,omitempty"`
	// To is the index of the replica that a message goes to, nil when absent.
	To *int `json:"to,omitempty"`
	// Quorum holds the indexes of the replicas whose messages a decision counts.
	Quorum []int `json:"quorum,omitempty"`
	// Request is the client's request number.
	Request uint64 `json:"request,omitempty"`
	// From is the index of the replica that a message came from, nil when absent.
	From *int `json:"from,omitempty"`
	// Incarnation identifies the boot of the recovering replica in a probe (its request for the
	// primary's log), or in the answer to one (R4). The package comment lists its other uses in
	// version 3.
	Incarnation string `json:"incarnation,omitempty"`
	// Class is the admission class of a prepare: the case that applied when the replica decided
	// whether to accept it (R8).
	Class string `json:"class,omitempty"`
	// Reason says why something was refused or stopped.
	Reason string `json:"reason,omitempty"`

	// Only events that are imported from foreign logs have the remaining fields.

	// Parent is the identity of the prepare before Op.
	Parent string `json:"parent,omitempty"`
	// Client is the client that requested Op, and Operation is the operation that it requested.
	Client    string `json:"client,omitempty"`
	Operation string `json:"operation,omitempty"`
	// Message is the kind of message that is sent.
	Message string `json:"message,omitempty"`
	// Role is "primary" or "backup", as the recorder says it.
	Role string `json:"role,omitempty"`
	// OldView is the view before a view change.
	OldView uint32 `json:"old_view,omitempty"`
	// Acknowledged is the number of replicas that have acknowledged Op, and Needed is the number that
	// a commit requires. Reached is true if this acknowledgement completed the quorum.
	Acknowledged int  `json:"acknowledged,omitempty"`
	Needed       int  `json:"needed,omitempty"`
	Reached      bool `json:"reached,omitempty"`
	// Depth is the number of ops in the primary's pipeline.
	Depth uint64 `json:"depth,omitempty"`
}

// ReplicaState is the part of a replica's state that a trace records (its projection). The spec,
// its Go model and the implementation are compared on these fields. Checksums and incarnations are
// opaque texts: only equality counts.
type ReplicaState struct {
	// Status is [StatusNormal], [StatusViewChange] or [StatusRecovering].
	Status string `json:"status"`
	// View is the current view, and LogView is the last view that changed the log.
	View    uint32 `json:"view"`
	LogView uint32 `json:"log_view"`
	// ViewDurable and LogViewDurable are the view and the log view that a restart would find (R1).
	ViewDurable    uint32 `json:"view_durable"`
	LogViewDurable uint32 `json:"log_view_durable"`
	// OpHead is the highest op of the log, 0 when the log is empty.
	OpHead uint64 `json:"op_head"`
	// HeadChecksum is the identity of the prepare at OpHead.
	HeadChecksum string `json:"head_checksum"`
	// Contiguous is the highest op such that it and all below have a stored body.
	Contiguous uint64 `json:"contiguous"`
	// Hollow lists, ascending, the ops at or below OpHead whose body is missing.
	Hollow []uint64 `json:"hollow"`
	// InDoubt says that the log may lack ops that this replica acknowledged (R15).
	InDoubt bool `json:"in_doubt"`
	// CommitMin is the last op executed here, CommitMax the highest known committed.
	CommitMin uint64 `json:"commit_min"`
	CommitMax uint64 `json:"commit_max"`
	// Pipeline has the first and the last op of a primary's pipeline, which holds the ops that it has
	// prepared and not yet committed. It is empty if there are no such ops.
	Pipeline []uint64 `json:"pipeline"`
	// Incarnation identifies the boot (R4).
	Incarnation string `json:"incarnation"`
	// Stop is the reason why the commit walk last stopped, or empty (R5).
	Stop string `json:"stop"`
}

// FieldsOfState is the number of fields of [ReplicaState].
const FieldsOfState = 15

// Equal reports whether all fields are equal; nil and empty lists are the same.
func (s ReplicaState) Equal(other ReplicaState) bool {
	return s.Status == other.Status &&
		s.View == other.View && s.LogView == other.LogView &&
		s.ViewDurable == other.ViewDurable && s.LogViewDurable == other.LogViewDurable &&
		s.OpHead == other.OpHead && s.HeadChecksum == other.HeadChecksum &&
		s.Contiguous == other.Contiguous && slices.Equal(s.Hollow, other.Hollow) &&
		s.InDoubt == other.InDoubt &&
		s.CommitMin == other.CommitMin && s.CommitMax == other.CommitMax &&
		slices.Equal(s.Pipeline, other.Pipeline) &&
		s.Incarnation == other.Incarnation && s.Stop == other.Stop
}

// Trace is a whole trace in memory.
type Trace struct {
	Header Header
	Events []Event
	// Path is the file that the trace was read from, empty when made in memory.
	Path string
}
