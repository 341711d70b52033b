package planes

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// nodesMax is the largest cluster. boundMax keeps all numbers to one digit.
const nodesMax, boundMax = 3, 4

// Config holds the constants of Planes.tla.
type Config struct {
	// N is the number of nodes. MaxOp bounds the metadata log, MaxView the partition's view changes
	// and MaxRestart the restarts of nodes.
	N, MaxOp, MaxView, MaxRestart int
	// Deletes lets the metadata delete the partition.
	Deletes bool
	// Polls makes the request a poll that the asked node answers from its own files.
	Polls bool
	// Replicated lets a power loss take a committed purge from the partition.
	Replicated bool
	// Bugs are the mutants that are switched on.
	Bugs []Bug
}

// Validate returns an error that names a constant which is out of range.
func (c Config) Validate() error {
	return scaffold.First("Planes",
		scaffold.In("N", c.N, 2, nodesMax),
		scaffold.In("MaxOp", c.MaxOp, 0, boundMax),
		scaffold.In("MaxView", c.MaxView, 0, boundMax),
		scaffold.In("MaxRestart", c.MaxRestart, 0, boundMax),
		scaffold.Known(c.Bugs, Bugs()),
	)
}

// Bug is the name of a mutant in Planes!BugNames, which describes each.
type Bug string

// Bugs returns all mutants, in the order of Planes!BugNames.
func Bugs() []Bug { return scaffold.BugsOf[switches, Bug]() }

// switches has a field for each mutant.
type switches struct {
	RequestBeforePurge, AcknowledgeAtCommit, FenceByQuorum, StampUnchecked bool
	NewPrimaryUnchecked, FenceUnanchored, DeletionNotDurable               bool
	RangeWithoutRound, PollBeyondRange, LostPurgeUnknown                   bool
}
