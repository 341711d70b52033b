package paper

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// ReplicasMax is the largest group that a state can hold.
const ReplicasMax = 5

// Config holds the constants of Paper.tla.
type Config struct {
	// N is the number of replicas. The other numbers bound requests, views and crashes.
	N, MaxRequest, MaxView, MaxCrash int
	// Durable says that a replica keeps its log on disk.
	Durable bool
	// Bugs are the mutants that are switched on.
	Bugs []Bug
}

// Validate reports a constant that is out of range. Canonical texts need numbers below 10.
func (c Config) Validate() error {
	return scaffold.First("Paper", scaffold.In("N", c.N, 1, ReplicasMax),
		scaffold.In("MaxRequest", c.MaxRequest, 0, 9), scaffold.In("MaxView", c.MaxView, 0, 9),
		scaffold.In("MaxCrash", c.MaxCrash, 0, 9), scaffold.Known(c.Bugs, Bugs()))
}

// Bug is a mutant of Paper.tla.
type Bug uint8

// The mutants, in the order of Paper!BugNames, which describes each.
const (
	CommitWithoutQuorum Bug = iota + 1
	NoClientTable
	ClientTableKeepsDropped
	PrepareInViewChange
	PrimaryKeepsOwnLog
	StartViewRepeated
	TransferTruncates
	RecoveringVotes
	RecoveryForgetsView
	RecoveryWithoutNonce
	RestartForgetsVote
)

var bugNames = scaffold.Names[Bug]{
	"", "commit_without_quorum", "no_client_table", "client_table_keeps_dropped",
	"prepare_in_view_change", "primary_keeps_own_log", "start_view_repeated", "transfer_truncates",
	"recovering_votes", "recovery_forgets_view", "recovery_without_nonce", "restart_forgets_vote",
}

// String is the mutant's name in the module.
func (b Bug) String() string { return bugNames.Of(b) }

// ParseBug reads what [Bug.String] writes.
func ParseBug(name string) (Bug, error) { return bugNames.ParseBug("Paper", name) }

// Bugs returns all mutants.
func Bugs() []Bug { return bugNames.All() }
