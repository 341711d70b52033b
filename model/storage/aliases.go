package storage

import (
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/model/journal"
	"github.com/viewstamp/viewstamp/model/partitionlog"
)

// Types, documented in the packages that define them.
//
//nolint:revive // An alias needs no comment of its own.
type (
	GroupsActionKind    = journal.GroupsActionKind
	GroupsAction        = journal.GroupsAction
	GroupsConfig        = journal.GroupsConfig
	GroupsBodies        = journal.GroupsBodies
	GroupsRecord        = journal.GroupsRecord
	GroupsBatch         = journal.GroupsBatch
	GroupsSuperblock    = journal.GroupsSuperblock
	GroupsState         = journal.GroupsState
	JournalActionKind   = journal.JournalActionKind
	JournalLeft         = journal.JournalLeft
	JournalFate         = journal.JournalFate
	JournalAction       = journal.JournalAction
	ActionCall          = journal.ActionCall
	Bug                 = journal.Bug
	Policy              = journal.Policy
	JournalConfig       = journal.JournalConfig
	JournalLog          = journal.JournalLog
	JournalEntries      = journal.JournalEntries
	JournalObserver     = journal.JournalObserver
	JournalScan         = journal.JournalScan
	JournalStatus       = journal.JournalStatus
	JournalRecordKind   = journal.JournalRecordKind
	JournalRecord       = journal.JournalRecord
	JournalRecords      = journal.JournalRecords
	JournalBatch        = journal.JournalBatch
	JournalSuperblock   = journal.JournalSuperblock
	JournalState        = journal.JournalState
	PartitionActionKind = partitionlog.PartitionActionKind
	PartitionAction     = partitionlog.PartitionAction
	Config              = partitionlog.Config
	PrepareLog          = partitionlog.PrepareLog
	PrepareSet          = partitionlog.PrepareSet
	ReplicaSet          = partitionlog.ReplicaSet
	PartitionPrepare    = partitionlog.PartitionPrepare
	PartitionState      = partitionlog.PartitionState
)

// Constants, documented in the packages that define them.
const (
	GroupsAppendPrepare     = journal.GroupsAppendPrepare
	GroupsAdopt             = journal.GroupsAdopt
	GroupsSayStates         = journal.GroupsSayStates
	GroupsSync              = journal.GroupsSync
	GroupsWriteSuperblock   = journal.GroupsWriteSuperblock
	GroupsTakeSnapshot      = journal.GroupsTakeSnapshot
	GroupsRelease           = journal.GroupsRelease
	GroupsMove              = journal.GroupsMove
	GroupsCrash             = journal.GroupsCrash
	GroupsRot               = journal.GroupsRot
	GroupsBoot              = journal.GroupsBoot
	GroupsMax               = journal.GroupsMax
	GroupsOpMax             = journal.GroupsOpMax
	GroupsViewMax           = journal.GroupsViewMax
	GroupsBatchMax          = journal.GroupsBatchMax
	GroupsSlotsMax          = journal.GroupsSlotsMax
	GroupsCrashMax          = journal.GroupsCrashMax
	JournalAppendPrepare    = journal.JournalAppendPrepare
	JournalRepairPrepare    = journal.JournalRepairPrepare
	JournalAppendOther      = journal.JournalAppendOther
	JournalEnterView        = journal.JournalEnterView
	JournalAdopt            = journal.JournalAdopt
	JournalWriteBatch       = journal.JournalWriteBatch
	JournalSyncWAL          = journal.JournalSyncWAL
	JournalWriteSuperblock  = journal.JournalWriteSuperblock
	JournalMirrorSuperblock = journal.JournalMirrorSuperblock
	JournalSyncSuperblock   = journal.JournalSyncSuperblock
	JournalTakeSnapshot     = journal.JournalTakeSnapshot
	JournalSyncSnapshot     = journal.JournalSyncSnapshot
	JournalRepeatState      = journal.JournalRepeatState
	JournalRelease          = journal.JournalRelease
	JournalKill             = journal.JournalKill
	JournalPowerLoss        = journal.JournalPowerLoss
	JournalRot              = journal.JournalRot
	JournalMisdirect        = journal.JournalMisdirect
	JournalDamageSuperblock = journal.JournalDamageSuperblock
	JournalDamageSnapshot   = journal.JournalDamageSnapshot
	JournalBoot             = journal.JournalBoot
	JournalLeftNothing      = journal.JournalLeftNothing
	JournalLeftTorn         = journal.JournalLeftTorn
	JournalLeftLegible      = journal.JournalLeftLegible
	JournalKept             = journal.JournalKept
	JournalLost             = journal.JournalLost
	JournalTorn             = journal.JournalTorn
	JournalOpMax            = journal.JournalOpMax
	JournalViewMax          = journal.JournalViewMax
	JournalBatchMax         = journal.JournalBatchMax
	JournalSlotsMax         = journal.JournalSlotsMax
	JournalRecordsMax       = journal.JournalRecordsMax
	JournalCrashMax         = journal.JournalCrashMax
	Persisted               = journal.Persisted
	Replicated              = journal.Replicated
	JournalRunning          = journal.JournalRunning
	JournalDown             = journal.JournalDown
	JournalRefused          = journal.JournalRefused
	JournalPrepare          = journal.JournalPrepare
	JournalOther            = journal.JournalOther
	JournalStateRecord      = journal.JournalStateRecord
	AppendPrepare           = partitionlog.AppendPrepare
	Replicate               = partitionlog.Replicate
	WriteLog                = partitionlog.WriteLog
	PublishFrontier         = partitionlog.PublishFrontier
	Kill                    = partitionlog.Kill
	PowerLoss               = partitionlog.PowerLoss
	Restart                 = partitionlog.Restart
	ElectPrimary            = partitionlog.ElectPrimary
	ReplicasMax             = partitionlog.ReplicasMax
	OpMax                   = partitionlog.OpMax
	CrashMax                = partitionlog.CrashMax
	TruncateToFrontier      = partitionlog.TruncateToFrontier
	AdoptTorn               = partitionlog.AdoptTorn
	AdoptPastHole           = partitionlog.AdoptPastHole
	FirstNotLongest         = partitionlog.FirstNotLongest
	OneSurvivorIsEnough     = partitionlog.OneSurvivorIsEnough
	NackAfterRestart        = partitionlog.NackAfterRestart
	AcknowledgedInMemory    = partitionlog.AcknowledgedInMemory
	PolicyOfFirstRecord     = partitionlog.PolicyOfFirstRecord
	FlushSkipsReplicated    = partitionlog.FlushSkipsReplicated
	CutTakesOtherGroups     = partitionlog.CutTakesOtherGroups
)

// JournalGroups calls [journal.JournalGroups].
func JournalGroups(c GroupsConfig) explore.Model[GroupsState, GroupsAction] {
	return journal.JournalGroups(c)
}

// GroupsActionKinds calls [journal.GroupsActionKinds].
func GroupsActionKinds() []GroupsActionKind { return journal.GroupsActionKinds() }

// GroupsActions calls [journal.GroupsActions].
func GroupsActions(c GroupsConfig) []ActionCall { return journal.GroupsActions(c) }

// GroupsBugs calls [journal.GroupsBugs].
func GroupsBugs() []Bug { return journal.GroupsBugs() }

// Journal calls [journal.Journal].
func Journal(c JournalConfig) explore.Model[JournalState, JournalAction] {
	return journal.Journal(c)
}

// JournalActionKinds calls [journal.JournalActionKinds].
func JournalActionKinds() []JournalActionKind { return journal.JournalActionKinds() }

// JournalActions calls [journal.JournalActions].
func JournalActions(c JournalConfig) []ActionCall { return journal.JournalActions(c) }

// ParsePolicy calls [journal.ParsePolicy].
func ParsePolicy(text string) (Policy, error) { return journal.ParsePolicy(text) }

// JournalBugs calls [journal.JournalBugs].
func JournalBugs() []Bug { return journal.JournalBugs() }

// NewJournalObserver calls [journal.NewJournalObserver].
func NewJournalObserver(c JournalConfig) JournalObserver {
	return journal.NewJournalObserver(c)
}

// JournalLogOf calls [journal.JournalLogOf].
func JournalLogOf(views ...uint8) JournalLog { return journal.JournalLogOf(views...) }

// EachJournalLog calls [journal.EachJournalLog].
func EachJournalLog(visit func(JournalLog)) { journal.EachJournalLog(visit) }

// PartitionActionKinds calls [partitionlog.PartitionActionKinds].
func PartitionActionKinds() []PartitionActionKind { return partitionlog.PartitionActionKinds() }

// PartitionLogActions calls [partitionlog.PartitionLogActions].
func PartitionLogActions(c Config) []ActionCall { return partitionlog.PartitionLogActions(c) }

// Bugs calls [partitionlog.Bugs].
func Bugs() []Bug { return partitionlog.Bugs() }

// PartitionLog calls [partitionlog.PartitionLog].
func PartitionLog(c Config) explore.Model[PartitionState, PartitionAction] {
	return partitionlog.PartitionLog(c)
}
