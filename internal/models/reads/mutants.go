package reads

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// Bug is a deliberate defect of a replica: a mutant, which an invariant must catch.
type Bug string

// switches has a field for each mutant of Reads.tla, in the order of Reads!BugNames.
type switches struct {
	// ReadWithoutRound (R19): a primary answers for being primary. Breaks ReadFresh and
	// ReadOrder.
	ReadWithoutRound bool
	// RoundBeforeArrival (R19): confirmations of an earlier read count. Breaks ReadFresh.
	RoundBeforeArrival bool
	// PrepareOKConfirms (R19): so does any PrepareOK of the view. Breaks ReadFresh.
	PrepareOKConfirms bool
	// ConfirmAnyView (R19): a replica confirms a view that it is not in. Breaks ReadFresh.
	ConfirmAnyView bool
	// ConfirmByLogView (R19): it confirms the view of its log, after its vote. Breaks
	// ReadFresh where two replication quorums need not meet.
	ConfirmByLogView bool
	// PrimaryCountsTwice (R19): one less than a replication quorum is enough. Breaks
	// ReadFresh.
	PrimaryCountsTwice bool
	// LeaseByClock (R19): until its own clock ticks a primary need not ask. Breaks
	// ReadFresh.
	LeaseByClock bool
	// InheritedNotCommitted (R19): a new primary's index ignores the inherited log. Breaks
	// ReadFresh.
	InheritedNotCommitted bool
	// AnswerBeforeExecute (R19): the index is taken and not waited for. Breaks ReadFresh.
	AnswerBeforeExecute bool
	// ReadPrepared (R19): reads see ops that are prepared only. Breaks ReadReal and
	// SerializablePrefix.
	ReadPrepared bool
	// LocalReadLabelledLinearizable (R19): a local read says that it is more. Breaks
	// ReadFresh and ReadOrder.
	LocalReadLabelledLinearizable bool
	// IndexWithoutRound (R19): a primary tells a backup the index for being primary. Breaks
	// ReadFresh.
	IndexWithoutRound bool
	// OwnCommitIsIndex (R19): a backup takes what it knows as committed for the index. Breaks
	// ReadFresh.
	OwnCommitIsIndex bool
	// AnswerBeforeReached (R19): a backup is told the index and does not wait for it. Breaks
	// ReadFresh.
	AnswerBeforeReached bool
	// CommitOwnViewFirst (R10): inherited ops commit after one of the view only. Breaks
	// NoStall.
	CommitOwnViewFirst bool
	// NewestRoundOnly (R10): a new read takes the place of the one that waits. Breaks
	// NoStall.
	NewestRoundOnly bool
	// RangeNotReached (R19): a backup returns the part of a range that it has. Breaks ReadFresh.
	RangeNotReached bool
	// RangeFromLog (R19): a backup reads a range that it has only prepared. Breaks ReadReal.
	RangeFromLog bool
	// RangeExceeded (R22): a backup returns all that it has executed. Breaks RangeExact.
	RangeExceeded bool
}

// Bugs returns all mutants, in the order of Reads!BugNames.
func Bugs() []Bug { return scaffold.BugsOf[switches, Bug]() }
