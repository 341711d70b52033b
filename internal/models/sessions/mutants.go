package sessions

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// Bug is a deliberate defect of a replica or a client: a mutant, which an invariant
// must catch. The values are the names in Sessions!BugNames.
type Bug string

// switches has a field for each mutant of Sessions.tla.
type switches struct {
	// DedupOnlyInMemory (R17): a restart loses watermarks and replies. Breaks AtMostOnce.
	DedupOnlyInMemory bool
	// TableNotInCheckpoint (R17): a restart begins with an empty table. Breaks OverTrue.
	TableNotInCheckpoint bool
	// SnapshotLosesSlots (R17): rows are packed at a restart. Breaks TablesEqual.
	SnapshotLosesSlots bool
	// SnapshotLosesRing (R17): a snapshot holds the newest reply only. Breaks TablesEqual.
	SnapshotLosesRing bool
	// EvictionOrderByLocalTime (R18): each replica chooses its own victim. Breaks
	// TablesEqual.
	EvictionOrderByLocalTime bool
	// CapacityOfOwnConfig (R18, R33): replicas differ in capacity. Breaks TablesEqual.
	CapacityOfOwnConfig bool
	// SessionFromCounterNotOp (R18): a row counts its sessions: 1, 2, .... Breaks
	// DeadStaysDead.
	SessionFromCounterNotOp bool
	// OldRegisterAccepted (R18): a late Register of a lower number rebinds. Breaks
	// OnlyEviction.
	OldRegisterAccepted bool
	// RegisterNotIdempotent (R18): so does a duplicate. Breaks OnlyEviction.
	RegisterNotIdempotent bool
	// LogoutReplayed (R18): a late Logout ends a newer session. Breaks OnlyEviction.
	LogoutReplayed bool
	// RequestOfOldSessionExecutes (R18): execution compares the client only. Breaks
	// RefusedNever.
	RequestOfOldSessionExecutes bool
	// RequestWithoutSessionExecutes (R18): execution trusts preflight, though the row is
	// gone. Breaks DeadStaysDead.
	RequestWithoutSessionExecutes bool
	// DuplicateInPipeline (R18): execution does not compare the number. Breaks AtMostOnce
	// and NumberOnce.
	DuplicateInPipeline bool
	// RingTooSmallReexecutes (R18): an old number without a reply executes again. Breaks
	// AtMostOnce.
	RingTooSmallReexecutes bool
	// GapsAllowed (R18): any number above the watermark executes. Breaks GoneIsForeign.
	GapsAllowed bool
	// GoneIsSuccess (R18): the client takes "gone" for its own success. Breaks
	// PositiveExecuted.
	GoneIsSuccess bool
	// WindowCountsOpen (R18): the window is a count of open requests, not a span. Breaks
	// GoneIsForeign.
	WindowCountsOpen bool
	// ReplyCachedBeforeCommit (R19): a retry is answered from a prepared request. Breaks
	// PositiveExecuted.
	ReplyCachedBeforeCommit bool
	// PreflightOnStalePrimary (R18): "over" for a session that it has not heard of yet.
	// Breaks OverTrue.
	PreflightOnStalePrimary bool
	// RefusalWhileInFlight (R18): "not accepted" is taken as final. Breaks RefusedNever.
	RefusalWhileInFlight bool
	// OverIsRefusal (R18): "over" is taken for "never executed". Breaks RefusedNever.
	OverIsRefusal bool
	// BirthIgnored (R18): the client trusts a new row's watermark: iggy#3905. Breaks
	// RefusedNever.
	BirthIgnored bool
	// ChecksumIgnored (R18): other bytes get the cached reply. Breaks ReplyRight.
	ChecksumIgnored bool
	// ReplyWithoutChecksum (R18): the client compares no checksum. Breaks
	// PositiveExecuted.
	ReplyWithoutChecksum bool
	// ReplyMatchedByNumber (R18): the client takes a reply of a session before born.
	// Breaks PositiveExecuted.
	ReplyMatchedByNumber bool
	// ClientSkipsNumber (R18): the client gives up a number within its session. Breaks
	// NoStuck.
	ClientSkipsNumber bool
	// DeadSessionUnanswered (R18): no answer to a request of an ended session. Breaks
	// NoStuck.
	DeadSessionUnanswered bool
	// OwnerInPreflightOnly (R18): execution rebinds whoever asks. Breaks OwnerOnly.
	OwnerInPreflightOnly bool
	// SessionToldToAnyone (R18): the answer to Register compares no owner. Breaks
	// OwnerOnly.
	SessionToldToAnyone bool
	// CapacityNotInCheckpoint (R17): a restart goes back to the capacity at the start.
	// Breaks CapacityAgreed.
	CapacityNotInCheckpoint bool
	// TransferPacksSlots (R21): a transfer moves rows to the first slots. Breaks
	// TablesEqual.
	TransferPacksSlots bool
	// NumbersStartAgain (R18): Apache Iggy's client begins at 1 under an id it had. Breaks
	// PositiveExecuted.
	NumbersStartAgain bool
	// MixedTableRefusesGaps (R18): an unnumbered Register gets a numbered row. Breaks NoStuck.
	MixedTableRefusesGaps bool
	// ShapeOfWholeTable (R18): one unnumbered row allows gaps in all. Breaks NumberedHasNoGap.
	ShapeOfWholeTable bool
}

// Bugs returns all mutants, in the order of Sessions!BugNames.
func Bugs() []Bug { return scaffold.BugsOf[switches, Bug]() }
