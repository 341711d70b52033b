package retention

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// Bug is a deliberate defect of a replica: a mutant, which an invariant must catch.
type Bug string

// switches has a field for each mutant of Retention.tla, in the order of Retention!BugNames.
type switches struct {
	// AgeByOwnClock (R5): each replica looks at its own clock. Breaks MachinesEqual and
	// DroppedAsAsked.
	AgeByOwnClock bool
	// RetainsByFiles (R5): retention sees what lies in files only. Breaks MachinesEqual.
	RetainsByFiles bool
	// RetainDropsLast (R5): the last segment may go. Breaks NewestStays.
	RetainDropsLast bool
	// HoldIgnored (R5): what a consumer has not read goes too. Breaks UnreadStays.
	HoldIgnored bool
	// TruncateDropsOldest (R18): a truncation that comes twice drops twice. Breaks
	// DroppedAsAsked.
	TruncateDropsOldest bool
	// PurgeEachTime (R18): a purge is not once in its generation. Breaks DroppedAsAsked.
	PurgeEachTime bool
	// PurgeRestartsOffsets (R5): after a purge offsets begin at 0 again. Breaks OffsetsDense.
	PurgeRestartsOffsets bool
	// PurgeForgetsStored (R5): what consumers stored is gone after a purge. Breaks
	// AdvanceKept.
	PurgeForgetsStored bool
	// StoreUnchecked (R5): an offset is stored that no message has. Breaks StoredReal.
	StoreUnchecked bool
	// AdvanceLowers (R5): the automatic offset goes back. Breaks AdvanceKept.
	AdvanceLowers bool
	// GenerationNotInCheckpoint (R17): a restart forgets how often it was purged. Breaks
	// MachinesEqual.
	GenerationNotInCheckpoint bool
	// StoredNotInCheckpoint (R17): a restart forgets what consumers stored. Breaks
	// MachinesEqual.
	StoredNotInCheckpoint bool
	// TrimBeforePairing (R17): files go when the snapshot is taken. Breaks NoneMissing.
	TrimBeforePairing bool
	// StartInsideSegment (R17): messages behind a purge join a dropped segment. Breaks
	// FilesAsCounted.
	StartInsideSegment bool
	// PollBelowStart (R19): a poll returns what is dropped and still in files. Breaks
	// PollRight.
	PollBelowStart bool
	// PollWaitsBelowStart (R19): a poll below the start returns nothing. Breaks PollRight.
	PollWaitsBelowStart bool
	// DropsIntoShare (R5): a segment goes although the rest is below Size. Breaks DroppedAsAsked.
	DropsIntoShare bool
}

// Bugs returns all mutants, in the order of Retention!BugNames.
func Bugs() []Bug { return scaffold.BugsOf[switches, Bug]() }
