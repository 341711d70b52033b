package logspace

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// Bug is a deliberate defect of a node: a mutant, which a property must catch.
type Bug string

// switches has a field for each mutant of LogSpace.tla, in the order of LogSpace!BugNames.
type switches struct {
	// DueOnlyWhenExecuted (R17): a tick begins no checkpoint that is due. Breaks Progress.
	DueOnlyWhenExecuted bool
	// AsksAtFlushesOnly (R17): neither a new file nor a refusal has the log ask. Breaks
	// Progress.
	AsksAtFlushesOnly bool
	// AsksAtFilesOnly (R17): a refusal does not. Breaks Progress.
	AsksAtFilesOnly bool
	// StateNotRepeated (R17): a group with nothing new to cover does nothing. Breaks Progress.
	StateNotRepeated bool
	// NoReserveForState (R17): state records have the files that ops have. Breaks Progress.
	NoReserveForState bool
	// OpsInReserve (R17): ops go on in a file that state records have begun. Breaks ReserveKept.
	OpsInReserve bool
	// NothingMoved (R17): what no checkpoint covers stays in the oldest file. Breaks
	// Progress.
	NothingMoved bool
	// MovesOnlyInReserve (R17): it does until state records fill their file. Breaks Progress.
	MovesOnlyInReserve bool
	// AsksOldestOnly (R17): who has no op in that file is never asked. Breaks Progress.
	AsksOldestOnly bool
	// AwaitedStateRefused (R17): the record that lets a file go finds the log full. Breaks
	// Progress.
	AwaitedStateRefused bool
	// WaitCountsOps (R17): a failed checkpoint waits for the next op. Breaks Progress.
	WaitCountsOps bool
	// ReleasedBeforeStateRecord (R17): the log goes before a state record above the new base.
	// Breaks LogKnown.
	ReleasedBeforeStateRecord bool
	// UnhostedAsksNobody (R17): nobody is asked for a group without a host. Breaks Progress.
	UnhostedAsksNobody bool
	// GoneGroupKept (R17): a group that is gone keeps its files for ever. Breaks Progress.
	GoneGroupKept bool
	// GoneAsksNobody (R17): its keeper is not asked for a checkpoint. Breaks Progress.
	GoneAsksNobody bool
	// GoneTooEarly (R17): its files go before that checkpoint. Breaks BodiesStay.
	GoneTooEarly bool
}

// Bugs returns all mutants, in the order of LogSpace!BugNames.
func Bugs() []Bug { return scaffold.BugsOf[switches, Bug]() }
