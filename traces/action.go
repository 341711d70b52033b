package traces

import "slices"

// The actions of the protocol, named as in spec/VSR.tla and its Go model. The specification
// explains each action, and cites its section of the paper and its rules.
const (
	// Normal operation.
	ActionClientRequest  = "ClientRequest"
	ActionReceivePrepare = "ReceivePrepare"
	ActionPrimaryCommit  = "PrimaryCommit"
	ActionReceiveCommit  = "ReceiveCommit"
	// ActionPrimaryStore occurs only in a trace with [Header].EarlyPrepare.
	ActionPrimaryStore = "PrimaryStore"

	// The commit walk, which executes committed ops. PipelineExecute occurs only in Apache Iggy's
	// design, whose primary also executes ops from its pipeline. StallTruncate occurs only with a
	// deliberate defect (a mutant).
	ActionWalkExecute     = "WalkExecute"
	ActionPipelineExecute = "PipelineExecute"
	ActionStallTruncate   = "StallTruncate"

	// Repair.
	ActionRepairPrepare = "RepairPrepare"

	// View change.
	ActionStartViewChange        = "StartViewChange"
	ActionReceiveStartViewChange = "ReceiveStartViewChange"
	ActionSendDoViewChange       = "SendDoViewChange"
	ActionMergeVotes             = "MergeVotes"
	ActionBecomePrimary          = "BecomePrimary"
	ActionReceiveStartView       = "ReceiveStartView"

	// Recovery.
	ActionRestart     = "Restart"
	ActionAnswerProbe = "AnswerProbe"
	ActionRecover     = "Recover"
)

// Events of checkpoints and their transfer. VSR.tla has no
// checkpoints, so a trace marks these events as stutters: events that are not actions of that
// specification. TakeCheckpoint, StartTransfer, ResumeTransfer, AbandonTransfer and Install
// identify the checkpoint by args.op and args.checksum. Of these five, only Install changes the
// replica's state. RaiseHead and RepairHeader change which headers the replica knows.
const (
	EventTakeCheckpoint  = "TakeCheckpoint"
	EventStartTransfer   = "StartTransfer"
	EventResumeTransfer  = "ResumeTransfer"
	EventAbandonTransfer = "AbandonTransfer"
	EventInstall         = "Install"
	EventRaiseHead       = "RaiseHead"
	EventRepairHeader    = "RepairHeader"
)

// Actions lists all actions of the schema: normal operation, commit walk, repair,
// view change, recovery, and later additions. The caller owns the slice.
func Actions() []string {
	return []string{
		ActionClientRequest, ActionReceivePrepare, ActionPrimaryCommit, ActionReceiveCommit,
		ActionWalkExecute, ActionPipelineExecute, ActionStallTruncate,
		ActionRepairPrepare,
		ActionStartViewChange, ActionReceiveStartViewChange, ActionSendDoViewChange,
		ActionMergeVotes, ActionBecomePrimary, ActionReceiveStartView,
		ActionRestart, ActionAnswerProbe, ActionRecover,
		ActionPrimaryStore,
	}
}

var actions = Actions()

// ValidAction reports whether name is one of [Actions]. The comparison is case-sensitive.
func ValidAction(name string) bool {
	return slices.Contains(actions, name)
}
