package journal

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// Bounds of [GroupsConfig] that the compact state can hold.
const (
	// GroupsMax is the largest number of groups.
	GroupsMax = 2
	// GroupsOpMax is the highest op of a group.
	GroupsOpMax = 3
	// GroupsViewMax is the highest log view of a group.
	GroupsViewMax = 7
	// GroupsBatchMax is the highest sequence of a batch.
	GroupsBatchMax = 15
	// GroupsSlotsMax is the largest ring of batches.
	GroupsSlotsMax = 6
	// GroupsCrashMax is the largest number of crashes and of rotten batches.
	GroupsCrashMax = 9
)

// GroupsConfig holds the constants of JournalGroups.tla. Bounds are guards of the
// actions.
type GroupsConfig struct {
	// Groups is the number of groups that share the WAL, 1 to GroupsMax.
	Groups int
	// MaxOp and MaxView are the highest op and log view of a group.
	MaxOp, MaxView int
	// MaxBatch is the highest sequence of a batch, Slots the number of batches that the
	// ring holds.
	MaxBatch, Slots int
	// MaxCrash and MaxRot bound the crashes and the batches that rot.
	MaxCrash, MaxRot int
	// Bugs are the mutants switched on, members of [GroupsBugs].
	Bugs []Bug
}

// Validate says in one line what is wrong with the configuration, nil if nothing.
func (c GroupsConfig) Validate() error {
	return scaffold.First("JournalGroups",
		scaffold.In("Groups", c.Groups, 1, GroupsMax),
		scaffold.In("MaxOp", c.MaxOp, 0, GroupsOpMax),
		scaffold.In("MaxView", c.MaxView, 0, GroupsViewMax),
		scaffold.In("MaxBatch", c.MaxBatch, 0, GroupsBatchMax),
		scaffold.In("Slots", c.Slots, 1, GroupsSlotsMax),
		scaffold.In("MaxCrash", c.MaxCrash, 0, GroupsCrashMax),
		scaffold.In("MaxRot", c.MaxRot, 0, GroupsCrashMax),
		scaffold.Known(c.Bugs, GroupsBugs()),
	)
}

// groupsSwitches has a field for each mutant of JournalGroups.tla, in the order of its BugNames,
// where a comment gives the rule that each breaks.
type groupsSwitches struct {
	DoubtForOneGroupOnly      bool
	SuperblockOfOneGroup      bool
	SuperblockBeforeOtherSync bool
	ReleaseByLowestOfOneGroup bool
	CheckpointDropsOtherState bool
	ReleaseUnsyncedCopy       bool
	NoFirstStates             bool
	MoveVerbatim              bool
	FullIsAcknowledged        bool
	NoReservedSlot            bool
	NoSlotForMoving           bool
	NoSlotForBoot             bool
}

// GroupsBugs returns all mutants of JournalGroups.tla, in the order of its BugNames.
func GroupsBugs() []Bug { return scaffold.BugsOf[groupsSwitches, Bug]() }
