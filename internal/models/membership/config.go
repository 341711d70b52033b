package membership

import (
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// The largest bounds that a [State] can hold.
const (
	NodesMax  = 5
	epochsMax = 3
	ViewsMax  = 16
	OpsMax    = 7
)

// Bug is a mutant, by its name in BugNames of Membership.tla, where each is explained.
type Bug string

// switches has a field for each mutant, in the order of BugNames.
type switches struct {
	LearnerAcknowledges, LearnerVotes, LearnerConfirms, SleepBeforeLearner      bool
	ChangeBeforeLearners, AppendAfterChange, NewPrimaryAppends, ReadAfterChange bool
	CheckpointForgetsChange, ChangeByNewVoters, ChangeNotSynced                 bool
	EnterUncommitted, EnterAgain, ViewLeavesEpoch, CreatedWithCurrentVoters     bool
	RemovedStaysSilent, RemovedKeepsBodies, OldQuorumSizes, StillSolo           bool
	MergeDropsOpening, MergeTakesOldLog, JoinWithoutEntering, LaggardNeverJoins bool
	NumberReused, WipedEntersFresh, WipedRejoinsEnded, WipedLearnerRejoinsEnded bool
	RejoinedNacks, NoOpSkipped, NoOpOverHole, OpeningNotSynced                  bool
	RetireAtCommit, RetireAtStart, FenceOneEpoch                                bool
}

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug { return scaffold.BugsOf[switches, Bug]() }

// anyPlan is the plan that allows all lists of voters.
const anyPlan = "any"

// plans is Membership!Plans.
var plans = []string{
	anyPlan, "0-1", "2-012", "01-012", "012-0", "012-2", "012-123", "012-234", "012-0123",
	"012-01234", "01234-234", "01-12-02", "2-012-01234",
}

// Config holds the constants of Membership.tla.
type Config struct {
	N, MaxEpoch                                              int
	Plan                                                     string
	Span                                                     int
	MaxRequest, MaxTimeout, MaxCheckpoint, MaxPower, MaxWipe int
	Bugs                                                     []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	const stepsMax = 9
	return scaffold.First("Membership",
		scaffold.In("N", c.N, 1, NodesMax),
		scaffold.In("MaxEpoch", c.MaxEpoch, 0, epochsMax-1),
		scaffold.In("Span", c.Span, 2, ViewsMax/max(c.MaxEpoch+1, 1)),
		scaffold.In("MaxRequest", c.MaxRequest, 0, OpsMax-2*c.MaxEpoch),
		scaffold.In("MaxTimeout", c.MaxTimeout, 0, stepsMax),
		scaffold.In("MaxCheckpoint", c.MaxCheckpoint, 0, stepsMax),
		scaffold.In("MaxPower", c.MaxPower, 0, stepsMax),
		scaffold.In("MaxWipe", c.MaxWipe, 0, stepsMax),
		c.checkPlan(), scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) checkPlan() error {
	if !slices.Contains(plans, c.Plan) {
		return scaffold.Refuse(true, "Plan is %q, expected one of %q", c.Plan, plans)
	}
	for e, voters := range c.Listed() {
		needed := slices.Max(scaffold.Members(voters)) + 1
		if e <= c.MaxEpoch && needed > c.N {
			return scaffold.Refuse(true, "N is %d, expected at least %d for Plan %q",
				c.N, needed, c.Plan)
		}
	}
	return nil
}

// Listed is Membership!Listed.
func (c Config) Listed() (all []NodeSet) {
	if c.Plan == anyPlan {
		return nil
	}
	for digits := range strings.SplitSeq(c.Plan, "-") {
		var voters NodeSet
		for _, digit := range digits {
			voters |= 1 << (digit - '0')
		}
		all = append(all, voters)
	}
	return all
}

// Nodes returns the number of nodes.
func (c Config) Nodes() uint8 { return uint8(c.N) }

// Epochs returns the number of epochs.
func (c Config) Epochs() uint8 { return uint8(c.MaxEpoch + 1) }

// Views returns the number of views in all epochs.
func (c Config) Views() uint8 { return c.Epochs() * uint8(c.Span) }
