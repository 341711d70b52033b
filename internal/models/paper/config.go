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
type Bug string

// switches has a field for each mutant, in the order of Paper!BugNames, which describes each.
type switches struct {
	CommitWithoutQuorum     bool
	NoClientTable           bool
	ClientTableKeepsDropped bool
	PrepareInViewChange     bool
	PrimaryKeepsOwnLog      bool
	StartViewRepeated       bool
	TransferTruncates       bool
	RecoveringVotes         bool
	RecoveryForgetsView     bool
	RecoveryWithoutNonce    bool
	RestartForgetsVote      bool
}

// Bugs returns all mutants.
func Bugs() []Bug { return scaffold.BugsOf[switches, Bug]() }
