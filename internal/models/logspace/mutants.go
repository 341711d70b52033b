package logspace

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// Bug is a deliberate defect of a node: a mutant, which a property must catch.
type Bug uint8

// The mutants of LogSpace.tla, in the order of LogSpace!BugNames.
const (
	// DueOnlyWhenExecuted (R17): a tick begins no checkpoint that is due. Breaks Progress.
	DueOnlyWhenExecuted Bug = iota + 1
	// AsksAtFlushesOnly (R17): neither a new file nor a refusal has the log ask. Breaks
	// Progress.
	AsksAtFlushesOnly
	// AsksAtFilesOnly (R17): a refusal does not. Breaks Progress.
	AsksAtFilesOnly
	// StateNotRepeated (R17): a group with nothing new to cover does nothing. Breaks Progress.
	StateNotRepeated
	// NoReserveForState (R17): state records have the files that ops have. Breaks Progress.
	NoReserveForState
	// OpsInReserve (R17): ops go on in a file that state records have begun. Breaks ReserveKept.
	OpsInReserve
	// NothingMoved (R17): what no checkpoint covers stays in the oldest file. Breaks
	// Progress.
	NothingMoved
	// MovesOnlyInReserve (R17): it does until state records fill their file. Breaks Progress.
	MovesOnlyInReserve
	// AsksOldestOnly (R17): who has no op in that file is never asked. Breaks Progress.
	AsksOldestOnly
	// AwaitedStateRefused (R17): the record that lets a file go finds the log full. Breaks
	// Progress.
	AwaitedStateRefused
	// WaitCountsOps (R17): a failed checkpoint waits for the next op. Breaks Progress.
	WaitCountsOps
	// ReleasedBeforeStateRecord (R17): the log goes before a state record above the new base.
	// Breaks LogKnown.
	ReleasedBeforeStateRecord
	// UnhostedAsksNobody (R17): nobody is asked for a group without a host. Breaks Progress.
	UnhostedAsksNobody
	// GoneGroupKept (R17): a group that is gone keeps its files for ever. Breaks Progress.
	GoneGroupKept
	// GoneAsksNobody (R17): its keeper is not asked for a checkpoint. Breaks Progress.
	GoneAsksNobody
	// GoneTooEarly (R17): its files go before that checkpoint. Breaks BodiesStay.
	GoneTooEarly
)

// bugNames are the names in the module, in the order of the constants.
var bugNames = scaffold.Names[Bug]{
	"",
	"due_only_when_executed", "asks_at_flushes_only", "asks_at_files_only", "state_not_repeated",
	"no_reserve_for_state", "ops_in_reserve", "nothing_moved", "moves_only_in_reserve",
	"asks_oldest_only", "awaited_state_refused", "wait_counts_ops", "released_before_state_record",
	"unhosted_asks_nobody", "gone_group_kept", "gone_asks_nobody", "gone_too_early",
}

// String is the mutant's name in the module.
func (b Bug) String() string { return bugNames.Of(b) }

// ParseBug reads what [Bug.String] writes.
func ParseBug(name string) (Bug, error) { return bugNames.ParseBug("LogSpace", name) }

// Bugs returns all mutants, in the order of LogSpace!BugNames.
func Bugs() []Bug { return bugNames.All() }
